internal import Admin
internal import ArgumentParser

struct TargetsCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "targets", abstract: "Prints the admin ports as a JSON file of targets for Prometheus.",
    discussion: """
      Run it again after a node was added or removed. Prometheus notices the new file by itself.
      Example: gantry cluster targets > deploy/prometheus/targets.json
      """)

  @OptionGroup var options: ClusterOptions

  func run() throws { Terminal.print(try ScrapeTargets.json(of: options.folder())) }
}
