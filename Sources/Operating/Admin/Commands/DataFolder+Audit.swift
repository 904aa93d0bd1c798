package import OS
internal import Settings
internal import Topology

extension DataFolder {

  /// Also those of coordinators that have left the topology.
  package var auditPaths: [String] { Files.names(in: path).sorted().map(auditPath).filter { Files.exists($0) } }

  package func runningRegions() throws(CommandError) -> [String] {
    try ClusterDescription.ofRunning(self).regions.map(\.name)
  }

  /// Restarts the coordinators whose audit files are not sealed, one at a time. Each seals them as it starts.
  func sealAuditTrails(with source: MasterKeySource, _ progress: (String) -> Void) async throws(CommandError) {
    for name: String in try ClusterDescription.ofRunning(self).processes.map(\.name)
    where Files.exists("\(auditPath(of: name))/\(AuditSettings.clearKeyName)") {
      var settings: CoordinatorSettings
      do { settings = try .load(path: settingsPath(of: name)) } catch { throw CommandError("\(error)") }
      guard settings.audit != nil else { continue }
      progress("encrypting the audit trail of \(name)")
      settings.audit?.encryption = source
      try Files.replace(settingsPath(of: name), with: settings.yaml())
      let process: ProcessCommands = try ProcessCommands(self, name)
      _ = try process.stop()
      _ = try await process.start()
    }
    for path: String in auditPaths where Files.exists("\(path)/\(AuditSettings.clearKeyName)") {
      progress("\(path) stays unencrypted: no coordinator writes there any more")
    }
  }
}
