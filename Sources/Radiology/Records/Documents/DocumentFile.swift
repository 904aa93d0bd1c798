internal import Bytes
internal import Digests
internal import HL7

/// The raw values are stored.
package enum DocumentStatus: String, SingleContent, Sendable {
  case current = "CURRENT"
  case preliminary = "PRELIMINARY"
  case superseded = "SUPERSEDED"
  case withdrawn = "WITHDRAWN"

  package var isValid: Bool { self == .current || self == .preliminary }
}

/// The formats that browsers may be told. The bytes decide, so a sender cannot have a page served as one.
package enum DocumentFormat: String, CaseIterable, Sendable {
  case pdf, png, jpeg, tiff

  /// Writers pad files, and readers look so far for the end mark.
  private static let trailerBytesMax = 1_024

  package init?(of bytes: [UInt8]) {
    guard let format = Self.allCases.first(where: { $0.openings.contains { bytes.starts(with: $0) } }) else {
      return nil
    }
    self = format
  }

  private var openings: [[UInt8]] {
    switch self {
    case .pdf: [Array("%PDF-".utf8)]
    case .png: [[0x89, 0x50, 0x4E, 0x47]]
    case .jpeg: [[0xFF, 0xD8, 0xFF]]
    case .tiff: [[0x49, 0x49, 0x2A, 0], [0x4D, 0x4D, 0, 0x2A]]
    }
  }

  /// TIFF has no end mark. Cameras append data to a JPEG, so there the mark must only follow the last scan.
  package func hasEnd(_ bytes: [UInt8]) -> Bool {
    switch self {
    case .pdf: bytes.suffix(Self.trailerBytesMax).firstRange(of: Array("%%EOF".utf8)) != nil
    case .png: bytes.suffix(Self.trailerBytesMax).firstRange(of: Array("IEND".utf8)) != nil
    case .jpeg:
      bytes.indices.dropFirst().last { bytes[$0 - 1] == 0xFF && [0xD9, 0xDA].contains(bytes[$0]) }.map { bytes[$0] }
        == 0xD9
    case .tiff: true
    }
  }
}

/// The bytes of one document.
package struct DocumentFile: Sendable {
  package let bytes: [UInt8]
  package let format: DocumentFormat?
  package let sha256: String

  package init(_ bytes: [UInt8]) {
    (self.bytes, format, sha256) = (bytes, DocumentFormat(of: bytes), Array(SHA256.hash(bytes)).hexadecimal)
  }

  var contentType: String {
    format.map { $0 == .pdf ? "application/pdf" : "image/\($0.rawValue)" } ?? "application/octet-stream"
  }

  /// Stands for the document in the text of a report or a note.
  package static func mark(_ sha256: String) -> String { "[Document \(sha256.prefix(12)) is filed in the chart.]" }

  /// Whether a line only stands for a document, filed or not.
  package static func isMark(_ line: Substring) -> Bool {
    line.hasPrefix(mark(String(line.dropFirst("[Document ".count)))) || line.hasPrefix(Observation.absentDocument.text)
  }

  static func objectKey(for item: RecordKey, kind: String, format: DocumentFormat?) -> String {
    "\(kind.lowercased())s/\(RecordKey.digest([item.partition, item.sort])).\(format?.rawValue ?? "bin")"
  }

  /// Makes an item point to these bytes. Returns the object's key, which stays the same through merges.
  ///
  /// - Parameter kind: as it is stored, since a form inherits even a kind that Gantry does not know.
  func describe(in document: ChartDocument, kind: String, bucket: DocumentBucket) -> String {
    let key = document.objectKey ?? Self.objectKey(for: document.key, kind: kind, format: format)
    document.documentId = document.id
    document.item.attributes[ChartDocument.name(\.documentKind)] = kind.value
    document.bucket = bucket.name
    document.objectKey = key
    document.contentType = contentType
    document.sha256 = sha256
    document.sizeBytes = bytes.count
    document.filedAt = HL7Time.now.preciseISO
    return key
  }
}
