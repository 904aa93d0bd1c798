internal import HL7

/// A document that a message carries in one or more OBX segments.
struct Enclosure {
  let segments: [HL7Segment]
  let file: DocumentFile

  var title: String? { segments[0][3][2].or(segments[0][3][1]).text }

  /// Throws if one is damaged.
  static func all(in segments: [HL7Segment]) throws -> [Enclosure] {
    var runs: [[EnclosurePiece]] = []
    for segment in segments where segment.isEncapsulated && !ObservationSegment(segment: segment).isWithdrawn {
      for value in segment[5].repetitions {
        let piece = try EnclosurePiece(value, of: segment)
        if piece.data.isEmpty { continue }
        if let first = runs.last?.first, let previous = runs.last?.last, piece.continues(first) {
          try piece.checkPlace(after: previous)
          runs[runs.count - 1].append(piece)
        } else {
          runs.append([piece])
        }
      }
    }
    return try runs.map(Enclosure.init)
  }

  private init(_ pieces: [EnclosurePiece]) throws {
    segments = pieces.map(\.segment)
    file = DocumentFile(try Self.decode(pieces))
    if let declared = pieces[0].declaredFormat, file.format == nil {
      throw segments[0][5].fault(.dataType, "the document does not begin as a \(declared.rawValue.uppercased()) does")
    }
    if let format = file.format, !format.hasEnd(file.bytes) {
      throw segments[0][5].fault(.dataType, "the \(format.rawValue.uppercased()) is cut short")
    }
  }

  /// Senders cut the encoded text anywhere, or encode and pad each part by itself.
  private static func decode(_ pieces: [EnclosurePiece]) throws -> [UInt8] {
    guard let encoding = pieces[0].encoding else {
      throw pieces[0].segment[5].fault(.missingField, "the document names no encoding: Base64, Hex or A")
    }
    if encoding == .text { return Array(pieces.map(\.data).joined(separator: [0x0A])) }
    var (bytes, rest) = ([UInt8](), [UInt8]())
    for (place, piece) in pieces.enumerated() {
      rest += piece.data
      guard rest.count % 4 == 0 || place == pieces.count - 1 else { continue }
      guard let decoded = encoding.decode(rest) else {
        throw piece.segment[5].fault(.dataType, "the \(encoding.rawValue) data has a wrong character or is cut short")
      }
      bytes += decoded
      rest = []
    }
    return bytes
  }
}

extension [Enclosure] {
  /// What a text says in the place of each OBX, by its occurrence. It says nothing for a later part.
  var marks: [Int: String] {
    var marks: [Int: String] = [:]
    for enclosure in self {
      for (place, segment) in enclosure.segments.enumerated() {
        marks[segment.occurrence, default: ""] += place == 0 ? DocumentFile.mark(enclosure.file.sha256) : ""
      }
    }
    return marks
  }
}

extension HL7Segment {
  var isEncapsulated: Bool { name == "OBX" && self[2].text == "ED" }
}
