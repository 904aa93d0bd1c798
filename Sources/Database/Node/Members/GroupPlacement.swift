import Catalog
import Messages
import Raft
import Replicas

/// A group of which a node holds a replica, and the nodes of its first replicas.
struct PlacedGroup {
  var group: GroupID
  var nodes: [NodeID]

  /// The membership that a replica assumes until its store or log has one. A replica that joined later has none until a
  /// leader sends it.
  func membership(of id: ReplicaID) -> Membership {
    id.generation == 0 ? Membership(voters: nodes.map { ReplicaID(node: $0) }) : .none
  }
}

extension NodeConfiguration {
  /// The groups that the cluster places on this node, ascending; the metadata group first.
  var placedGroups: [PlacedGroup] {
    firstPlaces.filter { $0.nodes.contains(node) }.map { PlacedGroup(group: GroupID($0.shard), nodes: $0.nodes) }
  }

  /// Where the cluster's first replicas were placed; the metadata group first.
  var firstPlaces: [ClusterMembers.GroupNodes] {
    let metadata = ShardMap.placement(0, nodes: founders, replication: replication)
    return [.init(shard: .metadata, nodes: metadata)]
      + initialMap.shards.map { ClusterMembers.GroupNodes(shard: $0.id, nodes: $0.nodes) }
  }

  /// Whether the cluster was made with this node.
  var isFounder: Bool { founders.contains(node) }

  /// The group with the nodes of its first replicas; without nodes if it moved to this node later.
  func placed(_ group: GroupID) -> PlacedGroup {
    placedGroups.first { $0.group == group } ?? PlacedGroup(group: group, nodes: [])
  }

  /// The nodes that may know the group's leader.
  func peers(of group: GroupID, _ members: ClusterMembers?) -> [NodeID] {
    let known = members?.holders(of: group.shard) ?? placed(group).nodes
    return known.isEmpty ? nodes : known
  }

  /// The shard map that the first leader of a new cluster proposes.
  var initialMap: ShardMap { ShardMap.initial(shards: shards, nodes: founders, replication: replication) }
}
