internal import HL7

/// A text in HTML or RTF. With a document store it becomes an attachment, so that no PDF prints its markup.
struct MarkupText {
  /// Follows the mark of its document.
  static let remark = " It is in HTML or RTF."
  private static let openingLengthMax = 40
  private static let documentTags: Set<Substring> = ["!doctype", "html", "head", "body", "meta", "?xml"]
  /// A text that begins with one of these is HTML only if it also closes a tag.
  private static let fragmentTags: Set<Substring> = [
    "p", "div", "span", "font", "table", "style", "pre", "ul", "ol", "h1", "h2", "h3", "h4", "b", "strong", "u", "br",
  ]

  let segments: [HL7Segment]

  private var text: String { segments.flatMap { $0[5].repetitions }.map { $0.text ?? "" }.joined(separator: "\n") }

  var enclosure: Enclosure { Enclosure(segments: segments, bytes: Array(text.utf8)) }

  /// A text goes on as long as its OBX-3 stays the same.
  static func all(in segments: [HL7Segment]) -> [MarkupText] {
    var runs: [[HL7Segment]] = []
    var isOpen = false
    for segment in segments where segment.name == "OBX" {
      let line = ObservationSegment(segment: segment)
      if !line.isText || line.isWithdrawn {
        isOpen = false
      } else if isOpen, runs.last?.last?[3].text == segment[3].text {
        runs[runs.count - 1].append(segment)
      } else {
        let opening = Self.opening(of: segment)
        isOpen = opening.hasPrefix("<") || opening.hasPrefix("{")
        if isOpen { runs.append([segment]) }
      }
    }
    return runs.map { MarkupText(segments: $0) }.filter(\.isMarkup)
  }

  /// What the report says in the place of each OBX, by its occurrence.
  var marks: [Int: String] {
    var marks = Dictionary(uniqueKeysWithValues: segments.map { ($0.occurrence, "") })
    marks[segments[0].occurrence] = DocumentFile.mark(enclosure.file.sha256) + Self.remark
    return marks
  }

  private static func opening(of segment: HL7Segment) -> String {
    (segment[5].text ?? "").drop(while: \.isWhitespace).prefix(openingLengthMax).lowercased()
  }

  private var isMarkup: Bool {
    let opening = Self.opening(of: segments[0])
    guard opening.hasPrefix("<") else { return opening.hasPrefix("{\\rtf") }
    let tag = opening.dropFirst().prefix { !$0.isWhitespace && $0 != ">" && $0 != "/" }
    return Self.documentTags.contains(tag) || (Self.fragmentTags.contains(tag) && text.contains("</"))
  }
}

extension Enclosure {
  fileprivate init(segments: [HL7Segment], bytes: [UInt8]) {
    self.segments = segments
    file = DocumentFile(bytes)
  }
}
