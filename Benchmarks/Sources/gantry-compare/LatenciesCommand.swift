internal import ArgumentParser
internal import Comparison

struct LatenciesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "latencies",
    abstract: "Get, query, put, batch write and ris-day at 70 % and 30 % of their peaks, without and with indexes.",
    discussion: "Example: Benchmarks/latencies --seconds 5 --keys 10000 --results /dev/null")

  @OptionGroup var options: CommonOptions

  func validate() throws {
    guard options.rounds == 1 else { throw ValidationError("latencies has one round; use more --seconds instead.") }
  }

  func run() throws { try options.comparisons(keys: 100_000).latencies() }
}
