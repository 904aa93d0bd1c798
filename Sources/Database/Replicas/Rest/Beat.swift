public import Bytes
public import Environment
public import Raft

/// One heartbeat for all resting groups that a node leads and another one follows, or the answer to it.
///
/// ```
/// 0 | process (u64) | sent at | follower's clock | promise, optional | groups (blob)      times: varint, ns
/// groups: count | per group: number (u32), last index, its term (varint)
/// ```
/// A ``ConsensusFrame`` is never empty, so the first byte tells the two apart.
public struct Beat: Equatable, Sendable {
  public typealias Group = (group: GroupID, last: LogPosition)

  /// Names the leader's process, because `sentAt` means nothing to another one. An answer repeats both.
  public var process: UInt64
  public var sentAt: Instant
  /// As in ``ConsensusFrame/Part``.
  public var followerClock: Instant
  /// Only an answer has one. It holds for each group of the beat that is not refused.
  public var promise: Span?
  /// The resting groups; in an answer, the refused ones. They stay encoded, because they seldom change.
  public var groups: [UInt8]

  public init(process: UInt64, sentAt: Instant, followerClock: Instant, promise: Span? = nil, groups: [UInt8]) {
    self.process = process
    self.sentAt = sentAt
    self.followerClock = followerClock
    self.promise = promise
    self.groups = groups
  }

  public static func isOne(_ frame: [UInt8]) -> Bool { frame.first == 0 }

  public init(_ frame: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(frame)
    guard try reader.u8() == 0 else { throw MalformedBytes("a frame is no beat") }
    process = try reader.u64()
    sentAt = Instant(nanoseconds: try reader.varint())
    followerClock = Instant(nanoseconds: try reader.varint())
    promise = try reader.bool() ? Span(nanoseconds: try reader.varint()) : nil
    groups = try reader.blob()
    try reader.finish()
  }

  public func encode() -> [UInt8] {
    var writer = ByteWriter(capacity: 48 + groups.count)
    writer.u8(0)
    writer.u64(process)
    writer.varint(sentAt.nanoseconds)
    writer.varint(followerClock.nanoseconds)
    writer.bool(promise != nil)
    if let promise { writer.varint(promise.nanoseconds) }
    writer.blob(groups)
    return writer.bytes
  }

  public static func encode(_ groups: [Group]) -> [UInt8] {
    var writer = ByteWriter()
    writer.array(groups) { writer, listed in
      writer.u32(listed.group.rawValue)
      writer.varint(listed.last.index)
      writer.varint(listed.last.term)
    }
    return writer.bytes
  }

  public func decodeGroups() throws(MalformedBytes) -> [Group] {
    var reader = ByteReader(groups)
    return try reader.array { (input) throws(MalformedBytes) -> Group in
      (GroupID(try input.u32()), LogPosition(index: try input.varint(), term: try input.varint()))
    }
  }
}
