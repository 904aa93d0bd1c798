internal import ArgumentParser
internal import Comparison

struct GrowthCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "growth", abstract: "Processor time, latency and a node's memory as a table grows.",
    discussion: "Example: Benchmarks/growth --sizes 1000,100000 --seconds 5 --results /dev/null")

  @OptionGroup var options: CommonOptions
  @Option(help: "Numbers of items, separated by commas. A million items take about 2 GB in /var/tmp.")
  var sizes: String = "10000,1000000,10000000"
  @Flag(help: "Also put about as many items as each table has. With 10,000,000 items this takes 15 minutes or more.")
  var lasting: Bool = false

  func validate() throws {
    guard options.keys == nil else { throw ValidationError("growth takes --sizes in place of --keys.") }
    _ = try numbers()
  }

  func run() throws { try options.comparisons(keys: 1).growth(sizes: numbers(), isLasting: lasting) }

  private func numbers() throws(ValidationError) -> [Int] {
    let numbers: [Int] = sizes.split(separator: ",", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
    guard numbers.allSatisfy((1...CommonOptions.keysMax).contains), Set(numbers).count == numbers.count else {
      throw ValidationError("--sizes takes different numbers from 1 to \(CommonOptions.keysMax), such as 1000,100000.")
    }
    return numbers
  }
}
