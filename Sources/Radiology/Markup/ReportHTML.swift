internal import CXML
internal import HL7

/// The text that a browser would show. Of styles, only a tag's own are applied.
package struct ReportHTML {
  /// Words that are struck out are no part of a report.
  private static let hidden: Set = ["title", "script", "style", "template", "del", "s", "strike"]
  private static let hidingStyles = ["display:none", "visibility:hidden", "line-through"]
  private static let invisible: Set<Unicode.Scalar> = ["\u{AD}", "\u{200B}", "\u{2060}", "\u{FEFF}"]
  private static let blocks: Set = [
    "p", "div", "ul", "ol", "tr", "dt", "h1", "h2", "h3", "h4", "h5", "h6", "pre", "section", "article", "blockquote",
    "hr", "table", "dl", "header", "footer", "center", "address", "caption", "fieldset", "legend", "main", "aside",
  ]
  /// These show something that is not in their text.
  private static let embedded: Set = [
    "img", "svg", "canvas", "video", "object", "embed", "iframe", "frame", "input", "select", "math", "v-shape",
  ]
  /// In these fonts an "m" is a "µ", or a box with a tick.
  private static let symbolFonts = ["symbol", "wingdings", "webdings"]
  /// Word's bullets, in those fonts.
  private static let bullets: Set<Character> = ["·", "§"]

  package private(set) var text = ""
  /// Why a browser may show more or less than the text.
  private(set) var doubt: UnreadMarkup?
  /// What comes before the next word.
  private var gap = ""
  /// Whether a cell or an item has just begun, so that its first paragraph stays on the line.
  private var isGapFixed = false
  /// For each open row, whether it has had a cell.
  private var rows: [Bool] = []
  /// For each open list, the number of its next item. It is nil in a list with bullets.
  private var lists: [Int?] = []
  private var preformattedDepth = 0
  private var superscriptDepth = 0
  private var symbolDepth = 0
  private var endsWithBaseDigit = false

  package init(_ utf8: [UInt8]) throws(MarkupDocument.Fault) {
    let document = try MarkupDocument(html: Self.withoutPrefixes(Self.withoutDeclarations(utf8)))
    defer { withExtendedLifetime(document) {} }
    var next = document.firstNode
    var open: [xmlNodePtr] = []
    while let node = next ?? open.popLast() {
      let isEntering = next != nil
      next = node.pointee.next
      if node.pointee.type == XML_TEXT_NODE, let content = node.pointee.content { add(String(cString: content)) }
      guard node.pointee.type == XML_ELEMENT_NODE else { continue }
      let name = String(cString: node.pointee.name)
      if name == "style", Self.hidesOrChangesText(sheet: node) { doubt = .styleSheet }
      if Self.hidden.contains(name) || Self.hidesItself(node) { continue }
      pass(name, node, isEntering: isEntering)
      guard isEntering else { continue }
      enter(name, node)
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

  /// In small letters and without blanks or quotes.
  private static func squeezed(_ textNode: xmlNodePtr?) -> String {
    guard let content = textNode?.pointee.content else { return "" }
    return String(cString: content).lowercased().filter { !$0.isWhitespace && $0 != "\"" && $0 != "'" }
  }

  private static func attribute(_ name: String, of element: xmlNodePtr) -> String? {
    xmlHasProp(element, name).map { squeezed($0.pointee.children) }
  }

  private static func hidesItself(_ element: xmlNodePtr) -> Bool {
    if attribute("hidden", of: element) != nil { return true }
    return attribute("style", of: element).map { hidingStyles.contains(where: $0.contains) } ?? false
  }

  private static func hidesOrChangesText(sheet: xmlNodePtr) -> Bool {
    let rules = squeezed(sheet.pointee.children)
    return (hidingStyles + ["{content:", ";content:"]).contains(where: rules.contains)
  }

  private static func hasSymbolFont(_ element: xmlNodePtr) -> Bool {
    let face = attribute("face", of: element) ?? ""
    let style = attribute("style", of: element) ?? ""
    return symbolFonts.contains { face.hasPrefix($0) || style.contains("font-family:\($0)") }
  }

  /// Browsers read `&#146;` and its neighbours as Windows-1252.
  private static func shown(_ scalar: Unicode.Scalar) -> Character {
    guard (0x80..<0xA0).contains(scalar.value) else { return Character(scalar) }
    return String(decoding: HL7CharacterSet.western.decode([UInt8(scalar.value)]).text, as: UTF8.self).first ?? " "
  }

  private mutating func pass(_ tag: String, _ element: xmlNodePtr, isEntering: Bool) {
    let step = isEntering ? 1 : -1
    if Self.hasSymbolFont(element) { symbolDepth += step }
    switch tag {
    case "pre": preformattedDepth += step
    case "sup": superscriptDepth += step
    case "ol" where !isEntering, "ul" where !isEntering: lists.removeLast()
    case "tr":
      if isEntering { rows.append(false) } else { rows.removeLast() }
      isGapFixed = false
    default: break
    }
    if Self.blocks.contains(tag), !isGapFixed { gap = "\n\n" }
  }

  private mutating func enter(_ tag: String, _ element: xmlNodePtr) {
    let isDecoration = tag == "img" && Self.attribute("alt", of: element) == ""
    if Self.embedded.contains(tag), !isDecoration { doubt = .picture }
    switch tag {
    case "br" where !isGapFixed: gap += "\n"
    case "ul": lists.append(nil)
    case "ol": lists.append(Self.number("start", of: element) ?? 1)
    case "li": beginItem(element)
    case "dd": fixGap(" ")
    case "td", "th": beginCell()
    default: break
    }
  }

  private static func number(_ name: String, of element: xmlNodePtr) -> Int? {
    attribute(name, of: element).flatMap { Int32($0) }.map { Int($0) }
  }

  private mutating func beginItem(_ element: xmlNodePtr) {
    guard let next = lists.last ?? nil else { return fixGap("\n- ") }
    let number = Self.number("value", of: element) ?? next
    lists[lists.count - 1] = number + 1
    fixGap("\n\(number). ")
  }

  /// An empty cell keeps its bar, since the column may be all that tells left from right.
  private mutating func beginCell() {
    let isFirst = rows.last == false
    if !rows.isEmpty { rows[rows.count - 1] = true }
    if isFirst {
      isGapFixed = true
    } else if isGapFixed {
      gap += "| "
    } else {
      fixGap(text.last == ":" ? " " : " | ")
    }
  }

  private mutating func fixGap(_ separator: String) {
    gap = separator
    isGapFixed = true
  }

  private mutating func add(_ words: String) {
    for character in words.unicodeScalars.lazy.filter({ !Self.invisible.contains($0) }).map(Self.shown) {
      if preformattedDepth > 0 || !character.isWhitespace {
        append(character)
      } else if gap.isEmpty {
        gap = " "
      }
    }
  }

  private mutating func append(_ character: Character) {
    if symbolDepth > 0, !Self.bullets.contains(character) { doubt = .symbols }
    // Ten to the third must not read as 103.
    let beginsExponent = superscriptDepth > 0 && endsWithBaseDigit && gap.isEmpty && !character.isLetter
    if beginsExponent { gap = "^" }
    text += text.isEmpty ? gap.drop(while: \.isWhitespace) : gap[...]
    text.append(character)
    gap = ""
    isGapFixed = false
    endsWithBaseDigit = superscriptDepth == 0 && character.isNumber
  }
}
