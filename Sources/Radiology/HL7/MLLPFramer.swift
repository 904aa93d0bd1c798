/// Finds the frames of the Minimal Lower Layer Protocol in the bytes of a connection, however they are split.
public struct MLLPFramer: Sendable {
  public enum Event: Sendable, Equatable {
    /// A frame that is too long is cut one byte beyond ``HL7Limits/frameBytesMax``.
    case frame([UInt8])
    /// The connection begins with another protocol. Nothing follows this event.
    case foreign(reason: String)
  }

  private static let start: UInt8 = 0x0B
  private static let end: UInt8 = 0x1C

  private static let openingBytes: Int = 3
  /// Room for blanks and a byte-order mark between a start mark and its header.
  private static let leadBytesMax: Int = 16
  /// Any web page can make a browser post a frame to a port of its own machine.
  private static let foreignOpenings: [[UInt8]: String] = [
    Array("POS".utf8): "HTTP", Array("GET".utf8): "HTTP", Array("OPT".utf8): "HTTP", Array("PUT".utf8): "HTTP",
    Array("MSH".utf8): "a message without an MLLP frame", [0x16, 3, 1]: "TLS", [0x16, 3, 3]: "TLS",
  ]

  private var opening: [UInt8] = []
  /// Nil between frames.
  private var content: [UInt8]?
  private var isForeign: Bool = false
  /// The last byte was an end mark within a line. The next byte tells whether it is text.
  private var mayHaveEnded: Bool = false

  public init() {}

  public static func isMark(_ byte: UInt8) -> Bool { byte == start || byte == end }

  public static func framed(_ message: [UInt8]) -> [UInt8] { [start] + message + [end, 0x0D] }

  /// Skips bytes between frames. A frame that the next one interrupts is dropped. Marks within a text stay text.
  public mutating func take(_ bytes: [UInt8]) -> [Event] {
    if isForeign { return [] }
    opening += bytes.prefix(Self.openingBytes - opening.count)
    if let name: String = Self.foreignOpenings[opening] {
      isForeign = true
      return [.foreign(reason: "the connection begins with \(name)")]
    }
    var events: [Event] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while let next: UInt8 = rest.first {
      if mayHaveEnded {
        if [0x0D, 0x0A, Self.start].contains(next) { events += close() } else { append([Self.end]) }
        mayHaveEnded = false
      }
      let text: ArraySlice<UInt8> = rest.prefix { !Self.isMark($0) }
      if text.isEmpty { events += take(mark: next) } else { append(text) }
      rest = rest.dropFirst(max(1, text.count))
    }
    return events
  }

  private mutating func take(mark: UInt8) -> [Event] {
    if mark == Self.start {
      if content == nil { content = [] } else { append([mark]) }
      return []
    }
    mayHaveEnded = content?.last != 0x0D
    return mayHaveEnded ? [] : close()
  }

  /// A start mark before a header has begun the frame anew. A frame that was cut stays too long.
  private mutating func close() -> [Event] {
    guard let bytes: [UInt8] = content.take() else { return [] }
    guard bytes.count <= HL7Limits.frameBytesMax, bytes.contains(Self.start) else { return [.frame(bytes)] }
    let restart: Int? = bytes.indices.last { (index: Int) in
      guard bytes[index] == Self.start else { return false }
      let line: ArraySlice<UInt8> = bytes[index...].prefix(Self.leadBytesMax).drop { $0 <= 0x20 || $0 >= 0x80 }
      return ["MSH", "FHS", "BHS"].contains(HL7Segment.name(of: line))
    }
    return [.frame(Array(bytes[((restart ?? -1) + 1)...]))]
  }

  private mutating func append(_ bytes: ArraySlice<UInt8>) {
    let room: Int = HL7Limits.frameBytesMax + 1 - (content?.count ?? 0)
    content?.append(contentsOf: bytes.prefix(room))
  }
}
