import Bytes
import Environment

/// What a node tells the nodes that share a group with it. Pulses also measure the link that they take.
///
/// ```
/// mark | number | sent at | echo, optional | gaps | wants pulses (bool) | standing (u8) | figures, each optional
///      | is at its disk's reserve (bool; release 0.4.0 ends before it)
/// ```
/// Numbers are varints, and times are nanoseconds.
struct Pulse: Equatable {
  /// It begins a consensus frame for a group that no node has.
  private static let mark: [UInt8] = [1, 0xFF, 0xFF, 0xFF, 0xFF]

  /// Counts the pulses on this link.
  var number: UInt64
  var sentAt: Instant
  /// The `sentAt` of the receiver's last pulse, plus the time that has passed since it came.
  var echo: Instant?
  /// How often the receiver's recent pulses were lost or held up.
  var gaps: UInt64
  var report: FitnessReport

  static func isOne(_ frame: [UInt8]) -> Bool { frame.starts(with: mark) }

  func encode() -> [UInt8] {
    var writer = ByteWriter(capacity: 64)
    func optional(_ number: UInt64?) { writer.optional(number) { $0.varint($1) } }
    for byte in Self.mark { writer.u8(byte) }
    writer.varint(number)
    writer.varint(sentAt.nanoseconds)
    optional(echo?.nanoseconds)
    writer.varint(gaps)
    writer.bool(report.wantsPulses)
    writer.u8(report.standing.rawValue)
    optional(report.figures.syncTime?.nanoseconds)
    optional(report.figures.losses)
    optional(report.figures.roundTrip?.nanoseconds)
    writer.bool(report.isAtReserve)
    return writer.bytes
  }
}

extension Pulse {
  /// A later release may append to it.
  init(_ frame: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(frame)
    for _ in Self.mark { _ = try reader.u8() }
    number = try reader.varint()
    sentAt = Instant(nanoseconds: try reader.varint())
    echo = try reader.bool() ? Instant(nanoseconds: try reader.varint()) : nil
    gaps = try reader.varint()
    report = FitnessReport()
    report.wantsPulses = try reader.bool()
    report.standing = Fitness.Standing(rawValue: try reader.u8()) ?? .impaired
    report.figures.syncTime = try reader.bool() ? Span(nanoseconds: try reader.varint()) : nil
    report.figures.losses = try reader.bool() ? try reader.varint() : nil
    report.figures.roundTrip = try reader.bool() ? Span(nanoseconds: try reader.varint()) : nil
    if !reader.isAtEnd { report.isAtReserve = try reader.bool() }
  }
}

/// The part of a ``Pulse`` that is the same for every receiver.
struct FitnessReport: Equatable {
  /// False if the sender only pulses for another node's sake.
  var wantsPulses = false
  var standing = Fitness.Standing.fit
  var figures = Fitness.Figures()
  /// As ``DiskReserve/isReached``.
  var isAtReserve = false
}
