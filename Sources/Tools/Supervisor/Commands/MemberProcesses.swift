/// The processes of nodes that come and go. Each step may have been done before, by this command or another one.
struct MemberProcesses: Sendable {
  let folder: DataFolder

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
    try checkFounding(of: node)
    do throws(SupervisorError) {
      _ = try ProcessCommands(folder, node.name).stop()
      try order(.remove, node.name)
    } catch {
      // Another command may have been faster.
      if try isListed(node) { throw error }
    }
  }

  /// Refuses to remove a node that the others have shut out: its directory may be the real one, and theirs the empty ones.
  func checkFounding(of node: DescribedProcess) throws(SupervisorError) {
    let lastLines: [String] = ChildLog.lastLines(folder.logPath(of: node.name), count: 2)
    guard node.holdsReplicas, lastLines.contains(where: { $0.contains("is from another founding") }) else { return }
    throw SupervisorError(
      "\(node.name) holds data from another founding, which would be deleted. Check that the disks of the other nodes are "
        + "mounted. If their data is the right one, move \(node.dataDir) away and repeat the command")
  }

  /// By its number: a new node may have the name.
  private func isListed(_ node: DescribedProcess) throws(SupervisorError) -> Bool {
    try ClusterDescription.ofRunning(folder).process(named: node.name)?.node == node.node
  }
}
