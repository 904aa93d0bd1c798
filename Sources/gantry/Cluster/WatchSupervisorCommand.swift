internal import ArgumentParser
internal import Lifecycle
internal import Topology

/// What `up` starts in the foreground; not for people.
struct WatchSupervisorCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: SupervisorWatch.subcommand, abstract: "Ends a cluster's processes when standard input ends.",
    shouldDisplay: false)

  @Option var data: String

  func run() throws { try SupervisorWatch.run(try DataFolder(removed: data) ?? DataFolder(existing: data)) }
}
