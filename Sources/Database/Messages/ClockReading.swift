import Bytes

/// What a process tells a node of its wall clock (``Operation/tellTime(_:)``).
public struct ClockReading: Equatable, Sendable {
  public enum Teller: Hashable, Sendable {
    case node(NodeID)
    /// By its name in the topology: all its loops have one clock, and so has its next process.
    case coordinator(String)
  }

  public var teller: Teller
  public var wallTimeMs: UInt64
  /// The node's own steady clock (nanoseconds), as its last answer gave it; 0 if there was none. It shows the node that
  /// the reading was not under way for long.
  public var takenAfter: UInt64

  public init(teller: Teller, wallTimeMs: UInt64, takenAfter: UInt64) {
    self.teller = teller
    self.wallTimeMs = wallTimeMs
    self.takenAfter = takenAfter
  }

  /// ```
  /// node (u32; 0: a coordinator, whose name (string) follows) | wall time (varint, ms) | taken after (varint, ns)
  /// ```
  func encode(into writer: inout ByteWriter) {
    switch teller {
    case .node(let node): writer.node(node)
    case .coordinator(let name):
      writer.node(NodeID(0))
      writer.string(name)
    }
    writer.varint(wallTimeMs)
    writer.varint(takenAfter)
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    let node = try reader.node()
    teller = node == NodeID(0) ? .coordinator(try reader.string()) : .node(node)
    wallTimeMs = try reader.varint()
    takenAfter = try reader.varint()
  }
}

/// A node's answer to a ``ClockReading``.
public struct ClockAnswer: Equatable, Sendable {
  /// The node's steady clock when it answered, in nanoseconds.
  public var answeredAt: UInt64
  /// Between which times (milliseconds since 1970) it is by the clocks of the region; nil while the node knows too few.
  public var earliestMs: UInt64?
  public var latestMs: UInt64?

  public init(answeredAt: UInt64, earliestMs: UInt64? = nil, latestMs: UInt64? = nil) {
    self.answeredAt = answeredAt
    self.earliestMs = earliestMs
    self.latestMs = latestMs
  }

  /// ```
  /// answered at (varint, ns) | earliest? (varint, ms) | latest? (varint, ms)
  /// ```
  func encode(into writer: inout ByteWriter) {
    writer.varint(answeredAt)
    writer.optional(earliestMs) { $0.varint($1) }
    writer.optional(latestMs) { $0.varint($1) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    answeredAt = try reader.varint()
    earliestMs = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
    latestMs = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
  }
}
