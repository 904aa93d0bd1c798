/// The pings of ``Detours``.
extension Request {
  /// No node has this shard, so every release refuses a ping at once.
  private static var pingShard: ShardID { ShardID(UInt32.max) }
  /// More than a packet of Ethernet holds.
  private static var largePingBytes: Int { 2_048 }

  static func ping(id: UInt64, isLarge: Bool) -> Request {
    var key = RowKey(table: .shardState, hash: 0)
    if isLarge { key.bytes += repeatElement(0, count: largePingBytes) }
    return Request(id: id, shard: pingShard, operation: .get(key, consistent: false))
  }

  /// What a node answers if it has no replica of the shard. A large ping gets a large refusal, which tests the way back.
  public var refusalWithoutReplica: Refusal {
    guard shard == Self.pingShard, case .get(let key, _) = operation, key.bytes.count >= Self.largePingBytes else {
      return .notLeader(leader: nil)
    }
    return .failed(String(repeating: " ", count: Self.largePingBytes))
  }
}
