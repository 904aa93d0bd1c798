import Bytes

/// How a node spent its time on a traced request. All times are nanoseconds after the request arrived, so no clocks have to
/// agree. 0 means that the step did not happen before the answer.
///
/// ```
/// request | index | appended | synced | committed | answered (all varint)
/// ```
public struct RequestTiming: Equatable, Sendable {
  public var request: UInt64
  /// The log entry that the request became; 0 if it became none.
  public var index: UInt64 = 0
  public var appendedNs: UInt64 = 0
  /// The entry is on this node's disk.
  public var syncedNs: UInt64 = 0
  /// The entry is on the disks of a majority.
  public var committedNs: UInt64 = 0
  public var answeredNs: UInt64 = 0

  public init(request: UInt64) { self.request = request }

  func encode(into writer: inout ByteWriter) {
    for number: UInt64 in [request, index, appendedNs, syncedNs, committedNs, answeredNs] { writer.varint(number) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    request = try reader.varint()
    index = try reader.varint()
    appendedNs = try reader.varint()
    syncedNs = try reader.varint()
    committedNs = try reader.varint()
    answeredNs = try reader.varint()
  }
}
