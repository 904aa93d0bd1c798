public import Bytes

/// One message on an operations connection: everything that one loop turn has for one process.
///
/// ```
/// kind (u8: 1 requests, 2 responses, 3 timed, 4 timings, 5 merging, 6 abandoned) | count (varint) | that many elements
/// ```
public enum OperationFrame: Sendable {
  case requests([Request])
  case responses([Response])
  /// Asks for the timings of these requests, which follow.
  case timed([UInt64])
  /// Comes before the responses to these requests.
  case timings([RequestTiming])
  /// The node is merging sorted files while it answers these timed requests.
  case merging([UInt64])
  /// The sender no longer waits for these requests. Only for peers of protocol 19.
  case abandoned([UInt64])

  private static let requestsKind: UInt8 = 1
  private static let responsesKind: UInt8 = 2
  private static let timedKind: UInt8 = 3
  private static let timingsKind: UInt8 = 4
  private static let mergingKind: UInt8 = 5
  private static let abandonedKind: UInt8 = 6

  /// As many frames as it takes, usually one (``BoundedFrames``).
  public static func encode(_ requests: [Request]) -> [[UInt8]] {
    let bytes: Int = requests.reduce(0) { $0 + 128 + $1.operation.bytesCarried }
    return BoundedFrames.encode(header: [requestsKind], requests, bytesExpected: bytes) { $1.encode(into: &$0) }
  }

  public static func encode(_ responses: [Response]) -> [[UInt8]] {
    BoundedFrames.encode(header: [responsesKind], responses) { $1.encode(into: &$0) }
  }

  public static func encode(timed requests: [UInt64]) -> [[UInt8]] {
    BoundedFrames.encode(header: [timedKind], requests) { $0.varint($1) }
  }

  public static func encode(timings: [RequestTiming]) -> [[UInt8]] {
    BoundedFrames.encode(header: [timingsKind], timings) { $1.encode(into: &$0) }
  }

  public static func encode(merging requests: [UInt64]) -> [[UInt8]] {
    BoundedFrames.encode(header: [mergingKind], requests) { $0.varint($1) }
  }

  public static func encode(abandoned requests: [UInt64]) -> [[UInt8]] {
    BoundedFrames.encode(header: [abandonedKind], requests) { $0.varint($1) }
  }

  public init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(bytes)
    switch try reader.u8() {
    case Self.requestsKind:
      self = .requests(try reader.array { (input) throws(MalformedBytes) in try Request(from: &input) })
    case Self.responsesKind:
      self = .responses(try reader.array { (input) throws(MalformedBytes) in try Response(from: &input) })
    case Self.timedKind: self = .timed(try reader.array { (input) throws(MalformedBytes) in try input.varint() })
    case Self.timingsKind:
      self = .timings(try reader.array { (input) throws(MalformedBytes) in try RequestTiming(from: &input) })
    case Self.mergingKind: self = .merging(try reader.array { (input) throws(MalformedBytes) in try input.varint() })
    case Self.abandonedKind:
      self = .abandoned(try reader.array { (input) throws(MalformedBytes) in try input.varint() })
    default: throw MalformedBytes("an unknown kind of operation frame")
    }
    try reader.finish()
  }
}
