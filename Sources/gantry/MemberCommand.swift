internal import ArgumentParser
internal import Supervisor

struct AddCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add", abstract: "Adds a node and moves its share of the replicas to it.",
    discussion: """
      The cluster keeps serving. The node remains a member after down and up. If the command is interrupted, the next \
      add, drain, replace or up finishes it.
      Example: gantry cluster add n4
      """)

  @Argument(help: "The new node's name.") var name: String
  @Option(
    help: ArgumentHelp("The new node's region. Default: the first region.", valueName: "region"))
  var region: String?
  @OptionGroup var options: ClusterOptions

  func run() throws {
    let (name, region) = (name, region)
    try options.change { (command) async throws(SupervisorError) in try await command.add(name, region: region) }
  }
}

struct DrainCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drain", abstract: "Moves every replica off a node, then stops it and takes it out.",
    discussion: """
      The command is refused if fewer nodes than replicas per shard would remain, if another node is down, or if \
      another change is in progress. It deletes the node's folder. If you interrupt it, replicas keep moving. Run it \
      again to wait for them, or let the next up remove the node.
      Example: gantry cluster drain n2
      """)

  @Argument(help: "A node of the cluster.") var name: String
  @OptionGroup var options: ClusterOptions

  func run() throws {
    let name = name
    try options.change { (command) async throws(SupervisorError) in try await command.drain(name) }
  }
}

struct ReplaceCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replace", abstract: "Replaces a dead or running node with a new one.",
    discussion: """
      Every replica of the old node is rebuilt on the new one. Then the old node's folder is deleted. If the command \
      is interrupted, run it again.
      Examples:
        gantry cluster replace n2
        gantry cluster replace n2 --with n5
      """)

  @Argument(help: "A node of the cluster.") var name: String
  @Option(
    help: ArgumentHelp("The new node's name. Default: the old name with the first free number.", valueName: "node"))
  var with: String?
  @OptionGroup var options: ClusterOptions

  func run() throws {
    let (name, replacement) = (name, with)
    try options.change { (command) async throws(SupervisorError) in
      try await command.replace(name, with: replacement)
    }
  }
}

extension ClusterOptions {
  fileprivate func change(
    _ body: @escaping @Sendable (MemberCommands) async throws(SupervisorError) -> MemberCommands.Report
  ) throws {
    let command = MemberCommands(try folder()) { Terminal.note($0) }
    let report = try blocking { () async throws(SupervisorError) in try await body(command) }
    Terminal.print(json ? report.json : report.text)
  }
}
