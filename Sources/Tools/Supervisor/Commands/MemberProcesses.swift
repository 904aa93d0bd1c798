/// The processes of nodes that come and go. Each step may have been done before, by this command or another one.
struct MemberProcesses: Sendable {
  let folder: DataFolder
  var progress: @Sendable (String) -> Void = { _ in }

  func order(_ verb: ControlRequest.Verb, _ name: String) throws(SupervisorError) {
    switch try ControlClient.ask(ControlRequest(verb, name), folder) {
    case .done: return
    case .failed(let reason): throw SupervisorError(reason)
    case nil:
      throw SupervisorError(
        "the supervisor of \(folder.path) is gone; to finish the change, run: "
          + "\(folder.command("down")), then up again")
    }
  }

  /// Stops a node that holds nothing any more, and removes it with its folder.
  func takeOut(_ node: DescribedProcess) throws(SupervisorError) {
    guard try isListed(node) else { return }
    do throws(SupervisorError) {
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
  func checkRemoval(of node: DescribedProcess) throws(SupervisorError) {
    let answer: ControlAnswer? = try ControlClient.ask(ControlRequest(.checkRemoval, node.name), folder)
    if case .failed(let reason)? = answer, answer != .otherVersion { throw SupervisorError(reason) }
  }

  /// By its number: a new node may have the name.
  private func isListed(_ node: DescribedProcess) throws(SupervisorError) -> Bool {
    try ClusterDescription.ofRunning(folder).process(named: node.name)?.node == node.node
  }
}
