public import Bytes

/// What makes a change recognisable when it is sent again: no operation id is ever applied twice.
///
/// `origin` names one coordinator for one life; it numbers its changes in `sequence`. A shard remembers the answers of
/// the changes that it applied until the origin says that nobody waits for them (`answeredBelow`), or for ``windowMs``.
/// A change that is older than that by the shard's logical time (the highest issue time in its log) is refused, and so is one
/// with a number up to which changes of its origin were forgotten: none can be applied again.
public struct OperationStamp: Equatable, Sendable {
  public var origin: UInt64
  public var sequence: UInt64
  /// Every change of the origin below this has its answer, and will not be sent again.
  public var answeredBelow: UInt64
  /// When the change was first sent, by what time it was for the origin then, in milliseconds. In a log it is the region's.
  public var issuedAtMs: UInt64
  /// True if an earlier request for the same change may have arrived.
  public var isRetry: Bool

  public init(origin: UInt64, sequence: UInt64, answeredBelow: UInt64, issuedAtMs: UInt64, isRetry: Bool = false) {
    self.origin = origin
    self.sequence = sequence
    self.answeredBelow = answeredBelow
    self.issuedAtMs = issuedAtMs
    self.isRetry = isRetry
  }

  public static let windowMs: UInt64 = 30_000

  /// ```
  /// origin (u64) | sequence (varint) | sequence - answeredBelow (varint) | issue time (varint)
  /// ```
  @inlinable public func encode(into fields: inout ShortFields) {
    fields.fixed(origin)
    fields.varint(sequence)
    fields.varint(sequence - min(answeredBelow, sequence))
    fields.varint(issuedAtMs)
  }

  @inlinable public func encode(into writer: inout ByteWriter) { writer.fields { encode(into: &$0) } }

  public init(from reader: inout ByteReader, isRetry: Bool = false) throws(MalformedBytes) {
    origin = try reader.u64()
    sequence = try reader.varint()
    let distance = try reader.varint()
    guard distance <= sequence else { throw MalformedBytes("an operation's number lies below those answered") }
    answeredBelow = sequence - distance
    issuedAtMs = try reader.varint()
    self.isRetry = isRetry
  }
}
