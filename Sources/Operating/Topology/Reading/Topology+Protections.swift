package import OS
internal import Settings

extension Topology {
  /// The keys of the protections that this topology switches on.
  func protections(in folder: DataFolder) -> [String] {
    protectionKeys(
      authentication: authentication.isRequired, tls: requiresTLS, encryption: withKeys(in: folder).encryption != nil,
      audit: audits)
  }

  /// A missing key switches its protection off, and the user may have taken the wrong file.
  ///
  /// - Parameter archived: those that the archive remembers. The folder's last start counts too.
  /// - Parameter waived: the names that `--without` gives.
  package func requireKeptProtections(in folder: DataFolder, archived: [Protection] = [], without waived: [String])
    throws(CommandError)
  {
    // The start refuses the topology of another cluster, and says so.
    if let state = try? ClusterState.load(folder), fitted(to: state).shape != state.shape, archived.isEmpty { return }
    let kept = Protection.all(keys: protections(in: folder), backsUp: backsUp, residency: residency)
    let dropped = Set(archived + folder.lastProtections).subtracting(kept).filter { !waived.contains($0.kind.rawValue) }
    guard !dropped.isEmpty else { return }
    let titles = dropped.map(\.title).sorted().joined(separator: ", ")
    let flags = Set(dropped.map { "--without \($0.kind)" }).sorted().joined(separator: " ")
    throw CommandError(
      """
      \(source) lacks what has protected this cluster: \(titles); nothing was changed.
        Use the cluster's own topology. To give that protection up, add: \(flags)
      """)
  }
}

extension DataFolder {
  /// Those of the last start.
  package var lastProtections: [Protection] {
    var keys = protections(of: (try? ClusterState.load(self))?.processes ?? []) ?? []
    if KeyFolder(of: self).requiresAuthentication, !keys.contains("authentication") { keys.append("authentication") }
    return Protection.all(keys: keys, backsUp: backsUp, residency: lastSettings.first?.settings.residency ?? [])
  }

  /// The protections in the settings files of these processes. Nil unless a node's and a coordinator's can be read.
  package func protections(of processes: [String]) -> [String]? {
    let paths: [String] = processes.map(settingsPath(of:))
    guard let coordinator: CoordinatorSettings = paths.compactMap({ try? CoordinatorSettings.load(path: $0) }).first,
      let node: NodeSettings = paths.compactMap({ try? NodeSettings.load(path: $0) }).first
    else { return nil }
    return protectionKeys(
      authentication: coordinator.authentication.isRequired, tls: coordinator.tls != nil,
      encryption: node.encryption != nil, audit: coordinator.audit != nil)
  }
}

private func protectionKeys(authentication: Bool, tls: Bool, encryption: Bool, audit: Bool) -> [String] {
  [("authentication", authentication), ("tls", tls), ("encryption", encryption), ("audit", audit)].filter(\.1).map(\.0)
}
