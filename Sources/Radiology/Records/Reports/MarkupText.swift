internal import HL7

/// A report's text in HTML or RTF. With a document store its original becomes an attachment.
struct MarkupText {
  /// Follows the mark of its document, if it was not read.
  static let remark = " It is in HTML or RTF."
  private static let openingLengthMax = 40
  private static let documentTags: Set<Substring> = ["!doctype", "html", "head", "body", "meta", "?xml"]
  /// A text that begins with one of these is HTML only if it also closes a tag.
  private static let fragmentTags: Set<Substring> = [
    "p", "div", "span", "font", "table", "style", "pre", "ul", "ol", "h1", "h2", "h3", "h4", "b", "strong", "u", "br",
  ]

  let enclosure: Enclosure
  /// What the reader gets. It is nil if the lines cannot be joined with certainty.
  let source: [UInt8]?

  var place: HL7Place { enclosure.segments[0][5].place }
  /// Whether it came as a document of the type ED.
  var isEncapsulated: Bool { enclosure.segments[0].isEncapsulated }

  /// Documents count only if the report has no text. Beside one they are copies, or something else.
  static func all(in segments: [HL7Segment]) -> [MarkupText] {
    let lines = segments.filter { $0.name == "OBX" }.map { ObservationSegment(segment: $0) }
    if lines.contains(where: { $0.isText && $0.uid == nil && !$0.segment[5].isEmpty }) { return texts(in: lines) }
    return ((try? Enclosure.all(in: segments)) ?? [])
      .filter { $0.file.format == nil && isMarkup(String(decoding: $0.file.bytes, as: UTF8.self)[...]) }
      .map { MarkupText(enclosure: $0, source: $0.file.bytes) }
  }

  /// Whether an observation shows markup, after its name if it has one.
  static func isShown(in text: String) -> Bool {
    isMarkup(text[...]) || isMarkup(text.drop { $0 != ":" }.dropFirst())
  }

  /// What the report says in the place of each OBX, by its occurrence.
  func marks(text: String?, isFiled: Bool) -> [Int: String] {
    let digest = enclosure.file.sha256
    let mark = text == nil ? DocumentFile.mark(digest) + Self.remark : DocumentFile.markOfOriginal(digest)
    var marks = Dictionary(enclosure.segments.map { ($0.occurrence, "") }) { first, _ in first }
    marks[enclosure.segments[0].occurrence] = [text, isFiled ? mark : nil].compactMap { $0 }.joined(separator: "\n")
    return marks
  }

  /// A text goes on as long as its OBX-3 stays the same.
  private static func texts(in lines: [ObservationSegment]) -> [MarkupText] {
    var runs: [[HL7Segment]] = []
    var isOpen = false
    for line in lines {
      if !line.isText || line.isWithdrawn {
        isOpen = false
      } else if isOpen, runs.last?.last?[3].text == line.segment[3].text {
        runs[runs.count - 1].append(line.segment)
      } else {
        let opening = opening(of: (line.segment[5].text ?? "")[...])
        isOpen = opening.hasPrefix("<") || opening.hasPrefix("{")
        if isOpen { runs.append([line.segment]) }
      }
    }
    return runs.compactMap(text)
  }

  private static func text(of segments: [HL7Segment]) -> MarkupText? {
    // RTF ignores line ends, so a blank beside one is all that parts two words.
    let lines = segments.flatMap { $0[5].repetitions }.map(\.untrimmedText)
    let text = lines.joined(separator: "\n")
    guard isMarkup(text[...]) else { return nil }
    let isCut = opening(of: text[...]).hasPrefix("{") && zip(lines, lines.dropFirst()).contains(where: mayCutControl)
    let bytes = Array(text.utf8)
    return MarkupText(enclosure: Enclosure(segments: segments, bytes: bytes), source: isCut ? nil : bytes)
  }

  /// Some senders cut RTF into pieces of one length. A line end within a control word would turn its rest into text.
  private static func mayCutControl(line: String, next: String) -> Bool {
    let word = line.reversed().prefix { $0.isLetter || $0.isNumber || "-'".contains($0) }.reversed()
    let backslashes = line.dropLast(word.count).reversed().prefix { $0 == "\\" }
    guard backslashes.count % 2 == 1, let first = next.first else { return false }
    guard let last = word.last else { return true }
    if word.first == "'" { return word.count < "'hh".count }
    if ["par", "line", "row", "cell"].contains(String(word)) { return false }
    let continuesName = last.isLetter && first.isLowercase
    return continuesName || first.isNumber || first == "-"
  }

  private static func opening(of text: Substring) -> String {
    text.drop { $0.isWhitespace || $0 == "\u{FEFF}" }.prefix(openingLengthMax).lowercased()
  }

  private static func isMarkup(_ text: Substring) -> Bool {
    let opening = opening(of: text)
    guard opening.hasPrefix("<") else { return opening.hasPrefix("{\\rtf") }
    let tag = opening.dropFirst().prefix { !$0.isWhitespace && $0 != ">" && $0 != "/" }
    return documentTags.contains(tag) || (fragmentTags.contains(tag) && text.contains("</"))
  }
}

extension DocumentFile {
  /// The last line of a text that was read from this document.
  package static func markOfOriginal(_ sha256: String) -> String { mark(sha256) + " It is the original of this text." }
}

extension Enclosure {
  fileprivate init(segments: [HL7Segment], bytes: [UInt8]) {
    self.segments = segments
    file = DocumentFile(bytes)
  }
}
