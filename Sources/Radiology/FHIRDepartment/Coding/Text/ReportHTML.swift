internal import CXML

/// The text that a browser would show. libxml2 reads the page, and loads nothing that it links to.
struct ReportHTML {
  private static let startsLibrary: Void = xmlInitParser()
  /// Words that are struck out are no part of a report.
  private static let hidden: Set = ["title", "script", "style", "template", "del", "s", "strike"]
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

  init(_ utf8: [UInt8]) {
    Self.startsLibrary
    let options = [
      HTML_PARSE_RECOVER, HTML_PARSE_NONET, HTML_PARSE_NOERROR, HTML_PARSE_NOWARNING, HTML_PARSE_IGNORE_ENC,
    ]
    // Without HUGE, the parser drops all that follows 256 unclosed tags.
    let flags = Int32(options.reduce(XML_PARSE_HUGE.rawValue) { $0 | $1.rawValue })
    let document = htmlReadDoc(utf8 + [0], nil, "UTF-8", flags)
    defer { xmlFreeDoc(document) }
    var (next, open) = (document?.pointee.children, [xmlNodePtr]())
    while let node = next ?? open.popLast() {
      let isEntering = next != nil
      next = node.pointee.next
      if node.pointee.type == XML_TEXT_NODE, let content = node.pointee.content { add(String(cString: content)) }
      guard node.pointee.type == XML_ELEMENT_NODE else { continue }
      let name = String(cString: node.pointee.name)
      pass(name, isEntering: isEntering)
      guard isEntering, !Self.hidden.contains(name) else { continue }
      open.append(node)
      next = node.pointee.children
    }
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
    for character in words {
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
