public import Bytes
import Messages

/// ```
/// members: version (varint) | members (array of: node u32, name, address, flags u8, zone) |
///   places (array of: shard u32, nodes) | highest node (u32) | plan (optional) | move (optional) |
///   [highest child (u32) | splits (array) | replication (u8) | further moves (array)]
/// plan: kind (u8) | node (u32) | replacement (optional u32) | moved (u32)
/// move: shard (u32) | from (u32) | to (u32); 0 stands for no node
/// flags: 1 = it leaves, 2 = a zone follows (from protocol 10 on), 4 = it is dead (from protocol 18 on)
/// ```
extension ClusterMembers {
  public func encode() -> [UInt8] {
    var writer = ByteWriter(capacity: 512)
    encode(into: &writer)
    return writer.bytes
  }

  public init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(bytes)
    try self.init(from: &reader)
    try reader.finish()
  }

  func encode(into writer: inout ByteWriter) {
    writer.varint(version)
    writer.array(members) { $1.encode(into: &$0) }
    writer.array(places) {
      $0.shard($1.shard)
      $0.array($1.nodes) { $0.node($1) }
    }
    writer.node(nodeMax)
    writer.optional(plan) {
      $0.u8($1.kind.rawValue)
      $0.node($1.node)
      $0.optional($1.replacement) { $0.node($1) }
      $0.u32($1.moved)
    }
    writer.optional(move) { $1.encode(into: &$0) }
    guard isExtended else { return }
    writer.shard(childMax)
    writer.array(splits) { $1.encode(into: &$0) }
    writer.u8(UInt8(replication))
    writer.array(Array(moves.dropFirst())) { $1.encode(into: &$0) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    version = try reader.varint()
    members = try reader.array { (input) throws(MalformedBytes) in try Member(from: &input) }
    places = try reader.array { (input) throws(MalformedBytes) in
      let shard = try input.shard()
      return GroupNodes(shard: shard, nodes: try input.array { (input) throws(MalformedBytes) in try input.node() })
    }
    nodeMax = try reader.node()
    plan = try reader.optional { (input) throws(MalformedBytes) in
      guard let kind = Plan.Kind(rawValue: try input.u8()) else { throw MalformedBytes("an unknown kind of plan") }
      var plan = Plan(kind: kind, node: try input.node())
      plan.replacement = try input.optional { (input) throws(MalformedBytes) in try input.node() }
      plan.moved = try input.u32()
      return plan
    }
    moves = try reader.optional { (input) throws(MalformedBytes) in [try Move(from: &input)] } ?? []
    replication = places.first?.nodes.count ?? 0
    guard !reader.isAtEnd else { return }
    isExtended = true
    childMax = try reader.shard()
    splits = try reader.array { (input) throws(MalformedBytes) in try ShardSplit(from: &input) }
    replication = Int(try reader.u8())
    moves += try reader.array { (input) throws(MalformedBytes) in try Move(from: &input) }
  }
}

extension ClusterMembers.Move {
  fileprivate func encode(into writer: inout ByteWriter) {
    writer.shard(shard)
    writer.node(from ?? NodeID(0))
    writer.node(to ?? NodeID(0))
  }

  fileprivate init(from reader: inout ByteReader) throws(MalformedBytes) {
    let (shard, from, to) = try (reader.shard(), reader.node(), reader.node())
    self.init(shard: shard, from: from.rawValue == 0 ? nil : from, to: to.rawValue == 0 ? nil : to)
  }
}

extension Member {
  private var flags: UInt8 { (isLeaving ? 1 : 0) | (zone.isEmpty ? 0 : 2) | (isDead ? 4 : 0) }

  func encode(into writer: inout ByteWriter) {
    writer.node(node)
    writer.string(name)
    writer.string(address)
    writer.u8(flags)
    if !zone.isEmpty { writer.string(zone) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    node = try reader.node()
    name = try reader.string()
    address = try reader.string()
    let flags: UInt8 = try reader.u8()
    isLeaving = flags & 1 != 0
    isDead = flags & 4 != 0
    zone = flags & 2 == 0 ? "" : try reader.string()
    guard flags == self.flags else { throw MalformedBytes("a member's flags") }
  }
}

extension MemberRequest {
  private enum Code {
    static let add: UInt8 = 1, drain: UInt8 = 2, replace: UInt8 = 3, split: UInt8 = 4, splitWithin: UInt8 = 5
    static let replicate: UInt8 = 6
  }

  public func encode() -> [UInt8] {
    var writer = ByteWriter()
    switch self {
    case .add(let member):
      writer.u8(Code.add)
      member.encode(into: &writer)
    case .split(let shard):
      writer.u8(Code.split)
      writer.shard(shard)
    case .splitWithin(let shard, let shardsMax):
      writer.u8(Code.splitWithin)
      writer.shard(shard)
      writer.u32(UInt32(clamping: shardsMax))
    case .replicate(let count):
      writer.u8(Code.replicate)
      writer.u8(UInt8(clamping: count))
    case .drain(let node):
      writer.u8(Code.drain)
      writer.node(node)
    case .replace(let node, let member):
      writer.u8(Code.replace)
      writer.node(node)
      member.encode(into: &writer)
    }
    return writer.bytes
  }

  public init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(bytes)
    switch try reader.u8() {
    case Code.add: self = .add(try Member(from: &reader))
    case Code.split: self = .split(try reader.shard())
    case Code.splitWithin: self = try .splitWithin(reader.shard(), shardsMax: Int(reader.u32()))
    case Code.replicate: self = .replicate(Int(try reader.u8()))
    case Code.drain: self = .drain(try reader.node())
    case Code.replace:
      let node = try reader.node()
      self = .replace(node, by: try Member(from: &reader))
    default: throw MalformedBytes("an unknown change of members")
    }
    try reader.finish()
  }
}
