internal import Items

/// What the nodes of a region say of its members, as far as they were told.
struct MembersView: Sendable, Decodable {
  struct Member: Sendable, Decodable {
    var node: Int
    var name: String
    var leaving: Bool
    var address: String
    var zone: String?
    var dead = false
    /// Of a dead member: what becomes of its replicas, and what to do.
    var repair: String?
  }

  struct Plan: Sendable, Decodable {
    /// `add`, `drain`, `replace`, `spread` or `replication`.
    var kind: String
    /// The node that comes or leaves.
    var node: Int
    var moved: Int
  }

  struct Move: Sendable, Decodable {
    var shard: Int
    /// Nil if the group gains a replica.
    var from: Int?
    /// Nil if it loses one.
    var to: Int?
  }

  struct OpenShard: Sendable, Decodable {
    var id: Int
    /// Hexadecimal hashes.
    var first: String
    var last: String

    var width: UInt64 { (UInt64(last, radix: 16) ?? 0) &- (UInt64(first, radix: 16) ?? 0) }
  }

  struct Group: Sendable, Decodable {
    var id: Int
    var nodes: [Int]
  }

  struct Split: Sendable, Decodable {
    var parent: Int
    var children: [Int]
    /// `preparing`, `closed`, `released` or `retired`.
    var phase: String

    var isUnderWay: Bool { phase == "preparing" || phase == "closed" }
    var childrenText: String { children.map(String.init).joined(separator: " and ") }
    var json: JSONValue {
      .members(["parent": .integer(parent), "children": .array(children.map { .integer($0) }), "phase": .text(phase)])
    }
  }

  var version: Int
  var members: [Member]
  /// Nil unless a command or the zones asked for a change.
  var plan: Plan?
  var move: Move?
  var movesLeft: Int
  /// The highest number that a node ever had; 0 before the first change.
  var nodeMax = 0
  /// Without one of these some group has no majority.
  var criticalZones: [String] = []
  var moves: [Move] = []
  var replication: Int?
  var shards: [OpenShard] = []
  var splits: [Split] = []
  /// With the metadata group, closed parents and unborn children. Empty before the first change.
  var groups: [Group] = []
  /// Replicas move because a node died or came back.
  var repairing = false

  var splitsUnderWay: [Split] { splits.filter(\.isUnderWay) }

  var bornGroups: [Group] {
    let unborn = splitsUnderWay.filter { $0.phase == "preparing" }.flatMap(\.children)
    return groups.filter { !unborn.contains($0.id) }
  }

  /// Whether that replica comes or goes without a command. Its group is whole without it.
  func isSpreading(_ shard: Int, on node: Int?) -> Bool {
    plan == nil && node != nil && moves.contains { $0.shard == shard && [$0.from, $0.to].contains(node) }
  }

  func split(of parent: Int) -> Split? { splits.first { $0.parent == parent } }

  func isDead(_ node: Int?) -> Bool { members.contains { $0.node == node && $0.dead } }

  /// Whether the node is dead and no group counts on it any more.
  func isRebuiltElsewhere(_ node: Int?) -> Bool {
    guard let node, isDead(node) else { return false }
    return !groups.contains { $0.nodes.contains(node) }
  }

  var moved: Int { plan?.moved ?? 0 }

  func name(_ node: Int) -> String { members.first { $0.node == node }?.name ?? "node \(node)" }

  /// Who comes in the place of that node: the newest member.
  func replacement(of node: Int?) -> String? {
    guard plan?.kind == "replace", plan?.node == node else { return nil }
    return members.last.map(\.name)
  }

  /// One line: what changes, and how far it is. Nil where nothing does.
  var text: String? {
    let splitting = splitsUnderWay.map { "shard \($0.parent) splits into \($0.childrenText)" }
    let parts = [movesText, deadDestinationText].compactMap { $0 } + splitting
    return parts.isEmpty ? nil : parts.joined(separator: "; ")
  }

  private var deadDestinationText: String? {
    guard let node = moves.compactMap(\.to).first(where: { isDead($0) }) else { return nil }
    return "a replica waits for \(name(node)), which counts as dead: start or replace it"
  }

  var movesText: String? {
    guard let move = moves.first else { return plan.map(text) }
    let what = plan.map(text) ?? reason(for: move)
    let others = moves.count > 1 ? " (\(moves.count) at once)" : ""
    let left = plan == nil ? "\(movesLeft)" : "\(movesLeft) of \(moved + movesLeft)"
    return "\(what): \(text(of: move)), \(left) left\(others)"
  }

  private func reason(for move: Move) -> String {
    guard repairing else { return "new shards are being spread over the nodes" }
    return isDead(move.from) ? "replicas of a dead node are being rebuilt" : "replicas are being spread over the nodes"
  }

  private func text(of plan: Plan) -> String {
    switch plan.kind {
    case "add": "\(name(plan.node)) is being added"
    case "drain": "\(name(plan.node)) is being drained"
    case "spread": "replicas are being spread over the zones"
    case "replication": "the number of replicas is changing to \(replication ?? 0)"
    default: "\(name(plan.node)) is being replaced by \(members.last?.name ?? "another node")"
    }
  }

  private func text(of move: Move) -> String {
    let group = move.shard == 0 ? "the metadata group" : "shard \(move.shard)"
    guard let from = move.from else { return "\(group) gets a replica on \(name(move.to ?? 0))" }
    return move.to.map { "\(group) moves from \(name(from)) to \(name($0))" } ?? "\(group) leaves \(name(from))"
  }
}

extension MembersView {
  /// For `status --json`.
  var json: JSONValue {
    .members([
      "version": .integer(version),
      "nodes": .array(
        members.map {
          .members([
            "node": .integer($0.node), "name": .text($0.name), "leaving": .bool($0.leaving), "zone": .text($0.zone),
            "dead": .bool($0.dead),
          ])
        }),
      "change": .text(plan?.kind), "node": .text(plan.flatMap { $0.kind == "replication" ? nil : name($0.node) }),
      "moved": .integer(moved),
      "movesLeft": .integer(movesLeft), "criticalZones": .array(criticalZones.map { .text($0) }),
      "move": move.map(json) ?? .null, "moves": .array(moves.map(json)), "replication": .integer(replication),
      "splits": .array(splits.map(\.json)),
    ])
  }

  private func json(of move: Move) -> JSONValue {
    .members(["shard": .integer(move.shard), "from": .text(move.from.map(name)), "to": .text(move.to.map(name))])
  }
}
