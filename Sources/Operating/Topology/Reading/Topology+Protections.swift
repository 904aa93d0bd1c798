internal import Settings

extension Topology {
  /// The keys of the protections that this topology switches on.
  func protections(in folder: DataFolder) -> [String] {
    protectionKeys(
      authentication: authentication.isRequired, tls: requiresTLS, encryption: withKeys(in: folder).encryption != nil,
      audit: audits)
  }

  /// A missing key switches its protection off, and the user may have started the wrong file.
  package func warningOfDroppedProtections(in folder: DataFolder) -> String? {
    guard let state: ClusterState = try? ClusterState.load(folder),
      fitted(to: state).shape == state.shape, let used: [String] = folder.protections(of: state.processes)
    else { return nil }
    // Encrypted nodes stay encrypted.
    let kept: [String] = protections(in: folder) + ["encryption"]
    let dropped: [String] = used.filter { !kept.contains($0) }
    guard !dropped.isEmpty, !folder.isLocked() else { return nil }
    return "warning: \(source) switches off what the last start used: \(dropped.joined(separator: ", "))"
  }
}

extension DataFolder {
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
