internal import OS
internal import Supervisor
internal import Topology

/// The processes of nodes that come and go. Each step may have been done before, by this command or another one.
struct MemberProcesses: Sendable {
  let folder: DataFolder
  var progress: @Sendable (String) -> Void = { _ in }

  func order(_ verb: ControlRequest.Verb, _ name: String) throws(CommandError) {
    switch try ControlClient.ask(ControlRequest(verb, name), folder) {
    case .done: return
    case .failed(let reason): throw CommandError(reason)
    case nil:
      throw CommandError(
        "the supervisor of \(folder.path) is gone; to finish the change, run: "
          + "\(folder.command("down")), then up again")
    }
  }

  /// Stops a node that holds nothing any more, and removes it with its folder.
  func takeOut(_ node: DescribedProcess) throws(CommandError) {
    guard try isListed(node) else { return }
    do throws(CommandError) {
      _ = try ProcessCommands(folder, node.name).stop()
      for path: String in try folder.rescueDiscarded(of: node.name) {
        progress("the data of \(node.name) from before a restore is now in \(path)")
      }
      try order(.remove, node.name)
    } catch {
      // Another command may have been faster.
      if try isListed(node) { throw error }
    }
  }

  /// Refuses now what ``takeOut(_:)`` would refuse after the replicas have moved.
  func checkRemoval(of node: DescribedProcess) throws(CommandError) {
    let answer: ControlAnswer? = try ControlClient.ask(ControlRequest(.checkRemoval, node.name), folder)
    if case .failed(let reason)? = answer, answer != .otherVersion { throw CommandError(reason) }
  }

  /// By its number: a new node may have the name.
  private func isListed(_ node: DescribedProcess) throws(CommandError) -> Bool {
    try ClusterDescription.ofRunning(folder).process(named: node.name)?.node == node.node
  }
}
