package import OS
internal import Settings

/// Tells where a topology file and the cluster of a folder differ, beside the tables, and what to do.
package struct TopologyDrift {
  /// As the file says it.
  package let topology: Topology
  package let folder: DataFolder

  package init(topology: Topology, folder: DataFolder) {
    self.topology = topology
    self.folder = folder
  }

  /// Nodes that were added to the file or taken out of it since the cluster was made.
  package func nodes(_ state: ClusterState) -> [String] {
    guard state.shape != topology.shape, let made = ClusterShape(state.shape) else { return [] }
    // The nodes of another topology are no reason to drain any.
    guard topology.fitted(to: state).shape == state.shape else { return [] }
    var advice: [String] = []
    for (region, made) in zip(topology.regions, made.regions) {
      let present = state.members(of: region.name)?.nodes.map(\.name) ?? made.nodes
      let flag = region.name == topology.regions[0].name ? "" : " --region \(region.name)"
      advice += region.nodes.filter { !present.contains($0) }.map { name in
        "\(topology.source) has the node \(name), and the cluster does not; to add it: "
          + folder.command("add \(name)\(flag)")
      }
      advice += present.filter { !region.nodes.contains($0) }.map { name in
        "\(topology.source) does not have the node \(name), and the cluster does; to take it out: "
          + folder.command("drain \(name)")
      }
    }
    return advice
  }

  /// Processes of a running cluster that the file has otherwise, or that only one of the two has.
  package func processes(_ state: ClusterState, _ description: ClusterDescription) -> [String] {
    let fitted = topology.fitted(to: state)
    guard fitted.shape == state.shape else {
      return [
        "the cluster that is up was created from another topology (\(state.topology)); \(topology.source) needs a "
          + "folder of its own: --data DIR"
      ]
    }
    do { try topology.checkQuorum(of: state, in: folder) } catch { return [error.message] }
    let grown = fitted.following(state)
    let wanted = grown.processNames
    let running = description.processes.map(\.name)
    var differing = wanted.filter { !running.contains($0) } + running.filter { !wanted.contains($0) }
    if differing.isEmpty {
      differing = ClusterPlan(grown, state, folder).processes.filter { process in
        process.settings.map { !isStarted(process.name, with: $0) } ?? false
      }.map(\.name)
    }
    guard !differing.isEmpty else { return [] }
    return [
      "\(topology.source) has other settings for \(differing.joined(separator: ", ")) than the cluster was started "
        + "with; to apply them: \(folder.command("down")), then up again"
    ]
  }

  /// The running supervisor may be of another release, which writes the same settings of a coordinator in other words.
  private func isStarted(_ name: String, with settings: String) -> Bool {
    let path = folder.settingsPath(of: name)
    return Files.text(path) == settings || (try? CoordinatorSettings.load(path: path))?.yaml() == settings
  }

  /// - Throws: if the file asks for a protection that the running cluster lacks.
  package func requireProtections(_ description: ClusterDescription) throws(CommandError) {
    guard let used: [String] = folder.protections(of: description.processes.map(\.name)) else { return }
    let lacking: [String] = topology.protections(in: folder).filter { !used.contains($0) }
    guard !lacking.isEmpty else { return }
    throw CommandError(
      "the cluster is already up without \(lacking.joined(separator: ", ")), which \(topology.source) asks for; run "
        + "\(folder.command("down")) and then up again, or use another folder: --data DIR")
  }

  /// The topology with the TLS and the mirrored table of the running cluster. The file may say otherwise now.
  package func running(_ topology: Topology, _ description: ClusterDescription) -> Topology {
    var running: Topology = topology
    running.requiresTLS = description.processes.contains { $0.certificates != nil }
    guard let sink = description.processes.first(where: { $0.role == .sink }),
      let settings = try? SinkSettings.load(path: folder.settingsPath(of: sink.name))
    else { return running }
    running.sink?.table = settings.table
    return running
  }
}
