internal import Telemetry
internal import Topology
internal import Transport

extension ClusterStatus {
  /// Nil for other processes than nodes, and for a node that did not say it.
  func protocolVersion(of process: Process) -> Int? {
    reports.first { $0.name == process.described.name }?.protocolVersion
  }

  /// The versions of the processes that answer on their admin ports. It names the processes only if they differ.
  var versionsText: String? {
    let answering = processes.filter { $0.isReady != nil && !$0.described.admin.isEmpty }
    let groups = Dictionary(grouping: answering) { $0.version ?? "unknown" }.sorted { $0.key < $1.key }
    guard groups.count > 1 else { return groups.first.map { "Version: \($0.key)" } }
    let parts = groups.map { "\($0.key) (\($0.value.map(\.described.name).joined(separator: ", ")))" }
    return "Versions: " + parts.joined(separator: "; ")
  }

  /// Names the nodes that an upgrade has not reached yet. Nil if all answering nodes speak the same protocol.
  var releasesText: String? {
    guard let newest: Int = reports.compactMap(\.protocolVersion).max() else { return nil }
    let earlier = reports.filter { $0.protocolVersion != newest }
    guard !earlier.isEmpty else { return nil }
    let text = "Nodes with an earlier release than the others: \(earlier.map(\.name).joined(separator: ", "))"
    let areTooOld = earlier.contains { $0.protocolVersion ?? 0 < TransportLimits.oldestProtocolVersion }
    return areTooOld ? "\(text); \(Release.upgradeAdvice)" : text
  }
}
