internal import CXML
internal import HL7
internal import Markup

/// The text that a browser would show. Of styles, only a tag's own are applied.
struct ReportHTML {
  /// Words that are struck out are no part of a report.
  private static let hidden: Set = ["title", "script", "style", "template", "del", "s", "strike"]
  private static let hidingStyles = ["display:none", "visibility:hidden", "line-through"]
  private static let invisible: Set<Unicode.Scalar> = ["\u{AD}", "\u{200B}", "\u{2060}", "\u{FEFF}"]
  private static let blocks: Set = [
    "p", "div", "ul", "ol", "tr", "dt", "h1", "h2", "h3", "h4", "h5", "h6", "pre", "section", "article", "blockquote",
    "hr",
    "table", "dl", "header", "footer",
  ]

  private(set) var text = ""
  /// What comes before the next word.
  private var gap = ""
  /// Whether a cell or an item has just begun, so that its first paragraph stays on the line.
  private var isGapFixed = false
  private var isInRow = false
  private var preformattedDepth = 0

  init(_ utf8: [UInt8]) throws {
    guard let document = try? MarkupDocument(html: Self.withoutPrefixes(Self.withoutDeclarations(utf8))) else {
      throw CodingFailure.markup
    }
    defer { withExtendedLifetime(document) {} }
    var next = document.firstNode
    var open: [xmlNodePtr] = []
    while let node = next ?? open.popLast() {
      let isEntering = next != nil
      next = node.pointee.next
      if node.pointee.type == XML_TEXT_NODE, let content = node.pointee.content { add(String(cString: content)) }
      guard node.pointee.type == XML_ELEMENT_NODE else { continue }
      let name = String(cString: node.pointee.name)
      if Self.hidden.contains(name) || Self.hidesItself(node) { continue }
      pass(name, isEntering: isEntering)
      guard isEntering else { continue }
      open.append(node)
      next = node.pointee.children
    }
  }

  /// Browsers skip the like of Word's `<![if !supportLists]>`. libxml2 takes it for text, but skips `<?x…>`.
  private static func withoutDeclarations(_ utf8: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    for place in utf8.indices {
      let opensDeclaration =
        result.last == UInt8(ascii: "<") && utf8[place] == UInt8(ascii: "!") && !utf8[place...].starts(with: "!--".utf8)
      if opensDeclaration { result += "?x ".utf8 } else { result.append(utf8[place]) }
    }
    return result
  }

  /// To a browser, Word's `<o:p>` is an unknown tag within the line. libxml2 drops the prefix, and reads a paragraph.
  private static func withoutPrefixes(_ utf8: [UInt8]) -> [UInt8] {
    /// The letters since the last "<", or nil outside a tag's name.
    var nameLength = Int?.none
    return utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      if let length = nameLength {
        if character == ":", length > 0 { return UInt8(ascii: "-") }
        if character == "/", length == 0 { return byte }
        let isInName = character.isASCII && (character.isLetter || character.isNumber && length > 0)
        nameLength = isInName ? length + 1 : nil
      }
      if character == "<" { nameLength = 0 }
      return byte
    }
  }

  private static func hidesItself(_ element: xmlNodePtr) -> Bool {
    if xmlHasProp(element, "hidden") != nil { return true }
    guard let value = xmlHasProp(element, "style")?.pointee.children?.pointee.content else { return false }
    let style = String(cString: value).lowercased().filter { !$0.isWhitespace }
    return hidingStyles.contains(where: style.contains)
  }

  /// Browsers read `&#146;` and its neighbours as Windows-1252.
  private static func shown(_ scalar: Unicode.Scalar) -> Character {
    guard (0x80..<0xA0).contains(scalar.value) else { return Character(scalar) }
    return String(decoding: HL7CharacterSet.western.decode([UInt8(scalar.value)]).text, as: UTF8.self).first ?? " "
  }

  private mutating func pass(_ tag: String, isEntering: Bool) {
    if tag == "pre" { preformattedDepth += isEntering ? 1 : -1 }
    if tag == "br", isEntering { gap += "\n" }
    if tag == "tr" { (isInRow, isGapFixed) = (false, false) }
    if isEntering, tag == "dd" || isInRow && ["td", "th"].contains(tag) { (gap, isGapFixed) = (" ", true) }
    if isEntering, tag == "li" { (gap, isGapFixed) = ("\n- ", true) }
    if Self.blocks.contains(tag), !isGapFixed { gap = "\n\n" }
  }

  private mutating func add(_ words: String) {
    for character in words.unicodeScalars.lazy.filter({ !Self.invisible.contains($0) }).map(Self.shown) {
      if preformattedDepth > 0 || !character.isWhitespace {
        if !text.isEmpty { text += gap }
        text.append(character)
        (gap, isGapFixed, isInRow) = ("", false, true)
      } else if gap.isEmpty {
        gap = " "
      }
    }
  }
}
