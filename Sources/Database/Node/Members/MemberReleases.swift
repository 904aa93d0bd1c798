import Catalog
public import Messages
import Replicas

/// Which releases the other nodes run. That decides what may be written for them (``EntryVersions``).
extension Node {
  /// The newest process of that node speaks the protocol between processes up to that version.
  public func heard(_ node: NodeID, speaks version: UInt16) { maker.heard[node] = version }

  /// Whether every node of the region was heard to speak that version of the protocol.
  func allNodesRead(_ version: UInt16) -> Bool { nodes.allSatisfy { maker.heard.reads(version, $0) } }
}

extension MemberService {
  private var heard: HeardVersions { node.maker.heard }

  /// Whether every node of the region can read the entries of that protocol version.
  func allRead(_ version: UInt16, in catalog: Catalog) -> Bool {
    let nodes = catalog.members?.members.map(\.node) ?? catalog.shardMap?.shards.flatMap(\.nodes) ?? []
    return nodes.allSatisfy { heard.reads(version, $0) }
  }

  /// Whether every node can read members with zones. If there are such members, they were let in on that condition.
  func readsZones(_ catalog: Catalog) -> Bool {
    if let members: ClusterMembers = catalog.members {
      return members.hasZones || allRead(EntryVersions.zones, in: catalog)
    }
    // Also a founder without a replica is told the members.
    return node.configuration.founders.allSatisfy { heard.speaks(EntryVersions.zones, $0) }
  }

  /// Why the members of the region cannot be changed yet; nil if they can. The release of a leaving node does not
  /// matter.
  func obstacle(to request: MemberRequest, among members: [Member], in catalog: Catalog) -> String? {
    let staying: [Member] = members.filter { !$0.isLeaving && !request.leaves($0.node) }
    for member in staying where !heard.reads(EntryVersions.members, member.node) {
      // Every node spoke the protocol when the catalog got a release or members, also a node that is down now.
      if heard[member.node] == nil, catalog.release > 0 || catalog.members != nil { continue }
      return heard[member.node] == nil
        ? "\(member.name) has not connected since this node started: start it first, or replace it"
        : "\(member.name) runs an earlier release, which cannot read such a change: upgrade every node first"
    }
    return nil
  }
}

extension MemberRequest {
  fileprivate func leaves(_ node: NodeID) -> Bool {
    switch self {
    case .add, .split, .splitWithin, .replicate: false
    case .drain(let leaver), .replace(let leaver, by: _): leaver == node
    }
  }
}
