/// Why a message is refused, and where. It never quotes the message, so it may be logged.
public struct HL7Fault: Error, Sendable, Equatable, CustomStringConvertible {
  /// The raw values are those of HL7 table 0357.
  public enum Code: Int, Sendable {
    case segmentSequence = 100
    case missingField = 101
    case dataType = 102
    case unknownValue = 103
    case unsupportedType = 200
    case unsupportedEvent = 201
    case unsupportedProcessing = 202
    case unsupportedVersion = 203
    case unknownKey = 204
    case duplicateKey = 205
    case application = 207
  }

  public let code: Code
  public let place: HL7Place
  public let reason: String
  /// The same message may be accepted later.
  package var isTemporary = false

  public init(_ code: Code, at place: HL7Place, _ reason: String) {
    self.code = code
    self.place = place
    self.reason = reason
  }

  /// AR if no message of this kind or sender is taken, or not now; else AE.
  public var answer: String {
    isTemporary || ((200...204).contains(code.rawValue) && place.segment == "MSH") ? "AR" : "AE"
  }

  public var description: String { "\(place): \(reason)" }
}

/// A segment or a field of a message.
public struct HL7Place: Sendable, Equatable, CustomStringConvertible {
  public let segment: String
  /// Counts the segments of this name from 1.
  public let occurrence: Int
  public let field: Int?

  public init(_ segment: String, occurrence: Int = 1, field: Int? = nil) {
    self.segment = segment
    self.occurrence = occurrence
    self.field = field
  }

  /// `PID-7`, or `OBX(2)-5`.
  public var description: String {
    let name: String = occurrence > 1 ? "\(segment)(\(occurrence))" : segment
    return field.map { "\(name)-\($0)" } ?? name
  }
}
