internal import Admin
internal import ArgumentParser

struct ProbeCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "probe", abstract: "Says whether a node or coordinator of this host serves.",
    discussion: """
      Asks the admin port that the settings name, with the process's own certificate. Exit status 99: it does not serve.
      Examples:
        gantry probe node --config /etc/gantry/node.yaml --wait 60
        gantry probe coordinator --config /etc/gantry/coordinator.yaml --alive
      """)

  @Argument(help: "node or coordinator.") var role: String
  @Option(help: ArgumentHelp("The process's settings.", valueName: "file")) var config: String
  @Flag(help: "Ask only whether it answers, even if its shards have no leaders.") var alive: Bool = false
  @Option(help: ArgumentHelp("Ask again for this long.", valueName: "seconds")) var wait: Int = 0
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func validate() throws {
    guard role == "node" || role == "coordinator" else {
      throw ValidationError("The role is node or coordinator, and not '\(role)'.")
    }
    guard (0...86_400).contains(wait) else { throw ValidationError("--wait takes 0 to 86400 seconds.") }
  }

  func run() async throws {
    let probe: ProcessProbe = try ProcessProbe(config: config, isNode: role == "node")
    let (alive, wait): (Bool, Int) = (alive, wait)
    let finding: ProcessProbe.Finding = await probe.ask(onlyAlive: alive, seconds: wait) {
      Terminal.note("waiting: \($0)")
    }
    Terminal.print(json ? finding.json : finding.text)
    if !finding.isGood { throw ExitCode(99) }
  }
}
