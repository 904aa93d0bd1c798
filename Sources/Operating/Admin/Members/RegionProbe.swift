package import Client
internal import Items
package import OS
package import Topology

/// Asks the nodes of a local region what a restore must know about it.
package struct RegionProbe: Sendable {
  private let region: ClusterDescription.Region
  private let contact: AdminContact

  package init(_ region: ClusterDescription.Region, in folder: DataFolder) throws(CommandError) {
    self.region = region
    contact = try AdminContact(folder, region: region.name) { _ in }
  }

  /// The nodes, shards and replicas that the region has, or is changing to. Nil if it has no leader.
  ///
  /// - Parameter known: the last result. The leader is asked only about a change.
  package func shape(known: ClusterState.Members?, _ http: HTTPClient) async -> ClusterState.Members? {
    if let known, await contact.members(http).map(shape(in:)) == known { return known }
    return await contact.confirmedMembers(http, within: .seconds(1)).map(shape(in:))
  }

  /// Whether a table has recovery or a backup. Nil if no node answers.
  package func usesArchive(_ http: HTTPClient) async -> Bool? {
    var answer: Bool?
    for endpoint in contact.endpoints where answer != true {
      guard let response = try? await http.get("/status", from: endpoint, timeoutMs: 2_000),
        let tables = (try? JSONValue(parsing: response.body))?["backups"]?.elements
      else { continue }
      answer = tables.contains { $0["recovery"]?.text != "off" || $0["backupAgeMs"]?.integer != nil }
    }
    return answer
  }

  private func shape(in view: MembersView) -> ClusterState.Members {
    let nodes = region.nodes.compactMap { process -> ClusterState.Members.Node? in
      let member = view.members.first { $0.node == process.node }
      guard let number = process.node, view.version == 0 || member?.leaving == false else { return nil }
      return .init(name: process.name, number: UInt32(number), zone: member?.zone ?? process.zone)
    }
    let numberMax = max(UInt32(clamping: view.nodeMax), nodes.map(\.number).max() ?? 0)
    var shape = ClusterState.Members(region: region.name, nodes: nodes, numberMax: numberMax)
    shape.shards = view.shards.count
    shape.replication = view.replication
    return shape
  }
}
