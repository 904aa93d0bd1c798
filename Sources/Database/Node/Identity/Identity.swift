import Bytes
import Catalog
import Environment
import Messages
import Raft
import Replicas

/// Who a data directory belongs to, and as which replicas its node takes part. Its first version is written after
/// everything else of a new node is durable; a node without it has no data.
///
/// ```
/// "gantry\n" | format (u32) | cluster (string) | node (u32) | nodes (array of u32) | shards (u32) |
/// replication (u32) | incarnation (u64) | replicas (array of: group u32, state u8, id u64, 0: unknown) |
/// seen (array of: node u32, incarnation u64) | members (blob; format 3) | CRC-32C of all before (u32)
/// ```
/// Among `seen`, the node's own number stands for its former incarnations: earlier releases pass them on unread.
///
/// Format 1 goes from the replication to the checksum: incarnation 0, and the first members' replicas. Format 2 knows
/// of no members: it is written until nodes were added or taken away. Format 4 is written only with encryption. Its
/// members are optional (u8, then the blob), and followed by: conversion complete (u8) | key check (blob). Format 5 is
/// written only when members have zones. It is format 4 with a byte before the encryption that says whether there is any.
/// Format 6 has the same fields, and is written only with members that earlier releases cannot read.
/// Format 7 ends each replica with a byte that says whether it is superseded. It is written only while one is.
struct Identity: Equatable {
  static let format: UInt32 = 7

  /// What the node holds of one group.
  struct Holding: Equatable {
    /// Stored: never renumber.
    enum State: UInt8 {
      case normal = 0
      /// Log or store lost something: the id never acts again.
      case lost = 1
      /// The id was handed out anew and has not acted yet; log and store may still be the lost replica's.
      case rebuilding = 2
      /// It moved to another node; log and store go. The id never acts again.
      case removed = 3
    }

    var group: GroupID
    /// The newest id that the node may have acted under, or may act under next. Nil: it was lost with everything else.
    var id: ReplicaID?
    var state: State
    /// The group replaced this replica although it was intact. The members do not always show that.
    var isSuperseded = false
  }

  struct Seen: Equatable {
    var node: NodeID
    var incarnation: UInt64
  }

  var cluster: String
  var node: NodeID
  /// Every node that the cluster was made with, ascending.
  var nodes: [NodeID]
  var shards: UInt32
  var replication: UInt32
  /// Raised and synced at each start, before anything is sent.
  var incarnation: UInt64 = 0
  /// The incarnations of the last starts, ascending. They prove to a peer that this directory went through the start
  /// that the peer saw.
  private(set) var formerIncarnations: [UInt64] = []
  /// Ascending by group.
  var holdings: [Holding]
  /// The highest incarnation seen of each other node, ascending by node.
  var seen: [Seen] = []
  /// The newest list of members that this node received; nil until nodes were added or removed.
  var members: ClusterMembers?
  /// Nil if nothing in the directory is encrypted.
  var encryption: DataEncryption?

  /// The identity of a new node.
  init(_ configuration: NodeConfiguration) {
    cluster = configuration.cluster
    node = configuration.node
    nodes = configuration.founders
    shards = UInt32(configuration.shards)
    replication = UInt32(configuration.replication)
    holdings = configuration.placedGroups.map {
      Holding(group: $0.group, id: ReplicaID(node: configuration.node), state: .normal)
    }
    encryption = configuration.cipher.map { DataEncryption($0, isComplete: true) }
  }

  func holding(_ group: GroupID) -> Holding? { holdings.first { $0.group == group } }

  /// Whether the replica is missing because it is new here, and not because something was lost.
  func isComing(_ holding: Holding) -> Bool {
    if holding.isSuperseded { return true }
    guard holding.state != .normal, let members else { return false }
    let shard = holding.group.shard
    let isNewChild = members.splits.origin(of: shard) != nil && (holding.state == .rebuilding || holding.id == nil)
    // A move that is taken back names the node as its source, although the replica never arrived.
    let isTakenBack = holding.state != .removed && !members.nodes(of: shard).contains(node)
    return isNewChild || isTakenBack || members.isComing(shard, to: node)
  }

  mutating func set(_ holding: Holding) {
    holdings.removeAll { $0.group == holding.group }
    holdings.append(holding)
    holdings = holdings.ordered { $0.group < $1.group }
  }

  // MARK: Incarnations

  private static let formerMax = 16
  /// Earlier releases raise the incarnation by one and keep no list. Up to this many such starts count as part of a
  /// listed one.
  private static let plainStartsMax: UInt64 = 16

  /// A process starts on this directory. Two starts on copies of one directory get different incarnations.
  mutating func start(_ random: UInt64) {
    if incarnation > 0 { formerIncarnations = (formerIncarnations + [incarnation]).suffix(Self.formerMax) }
    incarnation += Self.plainStartsMax + random % (1 << 20 - Self.plainStartsMax)
  }

  /// The others refuse this process: its start does not count, however often it is tried again.
  mutating func undoStart() {
    guard let last = formerIncarnations.popLast() else { return }
    incarnation = last
  }

  /// Whether a directory with these former incarnations went through the start `seen`, as far as it remembers.
  static func hasPassed(_ seen: UInt64, former: [UInt64]) -> Bool {
    guard let oldest = former.first, seen >= oldest else { return true }
    return former.contains { max($0, seen) - min($0, seen) < plainStartsMax }
  }

  mutating func sawIncarnation(_ incarnation: UInt64, of node: NodeID) {
    seen.removeAll { $0.node == node }
    seen.append(Seen(node: node, incarnation: incarnation))
    seen = seen.ordered { $0.node < $1.node }
  }

  /// What the file holds under `seen`. The present incarnation is listed too: an earlier release would overwrite it.
  var allSeen: [Seen] {
    get { seen + (formerIncarnations + [incarnation]).map { Seen(node: node, incarnation: $0) } }
    set {
      seen = newValue.filter { $0.node != node }
      formerIncarnations = newValue.filter { $0.node == node && $0.incarnation != incarnation }.map(\.incarnation)
        .ordered()
    }
  }

  /// Refuses a directory of another cluster, node or layout.
  func check(_ expected: Identity, directory: String) throws(NodeFailure) {
    guard cluster == expected.cluster else {
      throw NodeFailure(
        "\(directory) belongs to cluster \(cluster), not \(expected.cluster): use its own data directory or an empty one."
      )
    }
    guard node == expected.node else {
      throw NodeFailure("\(directory) belongs to node \(node.rawValue), not node \(expected.node.rawValue).")
    }
    guard nodes == expected.nodes, shards == expected.shards, replication == expected.replication else {
      throw NodeFailure(
        """
        \(directory) was made for \(layout), the topology now says \(expected.layout): \
        keep the layout, or start with an empty data directory.
        """)
    }
  }

  private var layout: String {
    let numbers = nodes.map { String($0.rawValue) }.joined(separator: ", ")
    return "\(shards) shards of \(replication) replicas on nodes \(numbers)"
  }
}
