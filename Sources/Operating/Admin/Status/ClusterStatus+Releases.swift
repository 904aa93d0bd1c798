internal import Topology

extension ClusterStatus {
  /// Nil for other processes than nodes, and for a node that did not say it.
  func protocolVersion(of process: Process) -> Int? {
    reports.first { $0.name == process.described.name }?.protocolVersion
  }

  /// Names the nodes that an upgrade has not reached yet. Nil if all answering nodes speak the same protocol.
  var releasesText: String? {
    guard let newest: Int = reports.compactMap(\.protocolVersion).max() else { return nil }
    let earlier: [String] = reports.filter { $0.protocolVersion != newest }.map(\.name)
    return earlier.isEmpty ? nil : "Nodes with an earlier release than the others: \(earlier.joined(separator: ", "))"
  }
}
