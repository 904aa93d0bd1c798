internal import HL7

/// What a reader made of HTML or RTF.
package enum MarkupReading: Sendable {
  /// What a browser or a word processor shows.
  case text(String)
  /// The reason quotes nothing of the report.
  case unread(reason: String)
}

/// Gives the same reading for the same bytes. Throws only if the task is cancelled.
package typealias MarkupReader = @Sendable ([UInt8]) async throws -> MarkupReading

/// The readings of one message. They are made before its first attempt, so that all attempts store the same text.
struct MarkupReadings: Sendable {
  private static let reportTypes = ["ORU", "MDM"]
  /// Each starts a program.
  private static let textsMax = 50

  private var readings: [[UInt8]: MarkupReading] = [:]

  init() {}

  init(of message: HL7Message?, event: String, by read: MarkupReader) async throws {
    guard let message, Self.reportTypes.contains(where: event.hasPrefix) else { return }
    let reports = message.segments.split { ["PID", "ORC", "OBR", "TXA"].contains($0.name) }
    for markup in reports.flatMap({ MarkupText.all(in: Array($0)) }) {
      guard let source = markup.source, readings[source] == nil, readings.count < Self.textsMax else { continue }
      readings[source] = try await read(source)
    }
  }

  subscript(markup: MarkupText) -> MarkupReading {
    guard let source = markup.source else { return .unread(reason: "a line ends within a control word") }
    guard let reading = readings[source] else { return .unread(reason: "the message has too many such texts") }
    if case .text(let text) = reading, text.utf8.count > RecordLimits.reportBytesMax {
      return .unread(reason: "its text has over \(RecordLimits.reportBytesMax) bytes")
    }
    return reading
  }
}
