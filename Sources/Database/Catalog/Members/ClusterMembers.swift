import Bytes
public import Messages

/// One node of the region as others find it.
public struct Member: Equatable, Sendable {
  public var node: NodeID
  /// Of its process.
  public var name: String
  /// `host:port` of its internal listener.
  public var address: String
  /// Its replicas go to other nodes, and then so does it.
  public var isLeaving: Bool
  /// It has answered no node for a set time. Its replicas go to other nodes, but it stays a member.
  public var isDead = false
  /// Nodes of one zone may fail together. Empty: the node shares a zone with no other.
  public var zone: String

  public init(node: NodeID, name: String, address: String, isLeaving: Bool = false, zone: String = "") {
    self.node = node
    self.name = name
    self.address = address
    self.isLeaving = isLeaving
    self.zone = zone
  }
}

/// The nodes of a region and where replicas are, once its nodes, shards or number of replicas have changed. The metadata group
/// agrees on them, and tells every node.
///
/// The entry that ends a move also says which moves are next, so a new leader goes on where the last one stood.
public struct ClusterMembers: Equatable, Sendable {
  /// Where the replicas of one group are; the metadata group is shard 0.
  public struct GroupNodes: Equatable, Sendable {
    public var shard: ShardID
    /// Ascending.
    public var nodes: [NodeID]

    public init(shard: ShardID, nodes: [NodeID]) {
      self.shard = shard
      self.nodes = nodes.ordered()
    }
  }

  /// What was asked for and is not done yet.
  public struct Plan: Equatable, Sendable {
    /// Stored: never renumber.
    public enum Kind: UInt8, Sendable {
      case add = 1
      case drain = 2
      case replace = 3
      /// Nodes got zones, and replicas move apart. The plan's node is the first of these nodes.
      case spread = 4
      /// Groups get another number of replicas. Another plan may take this work over. The plan's node means nothing.
      case replicate = 5
      /// Nodes died or came back. Another plan may take this work over. The plan's node means nothing.
      case repair = 6
    }

    public var kind: Kind
    /// The node that comes or leaves.
    public var node: NodeID
    /// The node that comes in its place.
    public var replacement: NodeID?
    /// Replicas that have moved for it.
    public var moved: UInt32 = 0

    public init(kind: Kind, node: NodeID, replacement: NodeID? = nil) {
      self.kind = kind
      self.node = node
      self.replacement = replacement
    }
  }

  /// A replica on its way from one node to another. On its way back, where the other one has been given up, the node that it
  /// goes to counts as its place already.
  public struct Move: Equatable, Sendable {
    public var shard: ShardID
    /// Nil if the group gains a replica.
    public var from: NodeID?
    /// Nil if the group loses a replica.
    public var to: NodeID?

    public init(shard: ShardID, from: NodeID?, to: NodeID?) {
      self.shard = shard
      self.from = from
      self.to = to
    }

    var reversed: Move { Move(shard: shard, from: to, to: from) }

    /// The group's nodes after this move, ascending.
    func applied(to nodes: [NodeID]) -> [NodeID] {
      (nodes.filter { $0 != from && $0 != to } + [to].compactMap { $0 }).ordered()
    }
  }

  /// Raised by every change, from 1.
  public var version: UInt64
  /// Ascending by node.
  public var members: [Member]
  /// Ascending by shard.
  public var places: [GroupNodes]
  /// The highest number that a node ever had: none is used again.
  public var nodeMax: NodeID
  public var plan: Plan?
  /// Oldest first, at most one for each group. The children of splits spread without a plan.
  public var moves: [Move] = []
  /// How many replicas each group is to have.
  public var replication: Int
  /// Every split that was not abandoned, ascending by child.
  public var splits: [ShardSplit] = []
  /// The highest id that a child ever had: none is used again.
  public var childMax = ShardID(0)

  /// False in members that were stored before shards could split. Under them, one replica moves at a time.
  public var isExtended = false

  /// The oldest move.
  public var move: Move? { moves.first }

  /// Before the first change; its version is 0, and no catalog holds it.
  public init(first members: [Member], metadata: [NodeID], map: ShardMap) {
    version = 0
    replication = metadata.count
    self.members = members.ordered { $0.node < $1.node }
    places =
      [GroupNodes(shard: .metadata, nodes: metadata)]
      + map.shards.map { GroupNodes(shard: $0.id, nodes: $0.nodes) }.ordered { $0.shard < $1.shard }
    nodeMax = self.members.last?.node ?? NodeID(0)
  }

  public func member(_ node: NodeID) -> Member? { members.first { $0.node == node } }

  /// The nodes that hold a replica of the group, without one that is still on its way.
  public func nodes(of shard: ShardID) -> [NodeID] { position(of: shard).map { places[$0].nodes } ?? [] }

  func position(of shard: ShardID) -> Int? {
    var (low, high) = (0, places.count)
    while low < high {
      let middle = (low + high) / 2
      if places[middle].shard < shard { low = middle + 1 } else { high = middle }
    }
    return low < places.count && places[low].shard == shard ? low : nil
  }

  public func move(of shard: ShardID) -> Move? { moves.first { $0.shard == shard } }

  /// The nodes that are to hold a replica of the group once its move has ended.
  public func target(of shard: ShardID) -> [NodeID] {
    move(of: shard)?.applied(to: nodes(of: shard)) ?? nodes(of: shard)
  }

  /// The nodes that have a replica of the group or are to have one, those that stay first: where its only copy moves, just
  /// the node that it leaves knows anything of it.
  public func holders(of shard: ShardID) -> [NodeID] {
    target(of: shard) + [move(of: shard)?.from].compactMap { $0 }
  }

  /// Whether a replica of the group moves to that node now.
  public func isComing(_ shard: ShardID, to node: NodeID) -> Bool { move(of: shard)?.to == node }

  /// The groups of which that node is to have a replica now: those that are on their way to it, and from it, included.
  public func groups(on node: NodeID) -> [ShardID] {
    let moving = moves.filter { $0.from == node || $0.to == node }.map(\.shard)
    return places.filter { $0.nodes.contains(node) || moving.contains($0.shard) }.map(\.shard)
  }
}
