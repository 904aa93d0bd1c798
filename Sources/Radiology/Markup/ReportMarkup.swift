internal import HL7

/// Why a report's text is not certain. The raw values reach the sender and the log.
package enum UnreadMarkup: String, Error {
  case broken = "it is broken or cut short"
  case empty = "it shows no text"
  case picture = "it has a picture, a drawing, a formula or a form field"
  case footnote = "it has a footnote"
  case styleSheet = "its style sheet may hide or add words"
  case symbols = "it has characters of a symbol font"
  case characterSet = "its character set is unknown"
  case tooIntricate = "it is too intricate"
}

/// Reads a report in HTML or RTF, but only if its text is certain.
package enum ReportMarkup {
  package static let unrtf = ["unrtf", "--html", "--nopict"]
  /// This follows the markup. If the text lacks it, an open tag or comment has swallowed the report's end. Digits are
  /// the same in every font.
  static let endMark = "31415926535897932384"

  /// - Parameter runUnrtf: gives the output of ``unrtf`` for an input.
  package static func text(of bytes: [UInt8], runUnrtf: ([UInt8]) throws -> [UInt8]) throws -> String {
    let content = Array(bytes.trimmingPrefix("\u{FEFF}".utf8).drop { $0 <= 0x20 })
    guard content.first == UInt8(ascii: "{") else { return try text(ofHTML: content) }
    let texts = try PlainRTF(content).documents.map { document in
      // The head may end within the first word.
      let html = try runUnrtf(document.bytes).replacing("</head>\n<body>".utf8, with: [])
      let text = try withoutEndMark(page(html)).unicodeScalars
      guard text.count(where: { $0 == PlainRTF.runMark }) == document.runCount else { throw UnreadMarkup.characterSet }
      return String(text.filter { $0 != PlainRTF.runMark })
    }
    return try certain(texts.joined(separator: "\n"))
  }

  private static func text(ofHTML bytes: [UInt8]) throws -> String {
    let html = try decoded(bytes)
    let lowercased = html.lowercased()
    let isOtherXML = lowercased.hasPrefix("<?xml") && !lowercased.contains("<html")
    if isOtherXML { throw UnreadMarkup.broken }
    // Plain lines with a few tags for emphasis stay lines.
    let hasLayout = ["<p", "<br", "<div", "<li", "<tr", "<h"].contains(where: lowercased.contains)
    let page = try page(Array(((hasLayout ? "" : "<pre>") + html + "\n<p>" + endMark).utf8))
    if let doubt = page.doubt { throw doubt }
    return try certain(withoutEndMark(page))
  }

  private static func decoded(_ html: [UInt8]) throws -> String {
    if let text = String(validating: html, as: UTF8.self) { return text }
    let declaration = String(decoding: html, as: UTF8.self).firstMatch(of: #/(?i)<meta[^<>]*charset=["']?([\w-]+)/#)
    guard let (utf8, isWhole) = declaration.flatMap({ HL7CharacterSet(String($0.1)) })?.decode(html), isWhole else {
      throw UnreadMarkup.characterSet
    }
    return String(decoding: utf8, as: UTF8.self)
  }

  private static func page(_ html: [UInt8]) throws -> ReportHTML {
    do { return try ReportHTML(html) } catch { throw error == .malformed ? UnreadMarkup.broken : .tooIntricate }
  }

  private static func withoutEndMark(_ page: ReportHTML) throws -> String {
    guard page.text.hasSuffix(endMark) else { throw UnreadMarkup.broken }
    return String(page.text.dropLast(endMark.count))
  }

  /// The text with at most one empty line in a row.
  private static func certain(_ text: String) throws -> String {
    for scalar in text.unicodeScalars where !scalar.properties.isWhitespace {
      let category = scalar.properties.generalCategory
      if category == .privateUse { throw UnreadMarkup.symbols }
      if category == .control || scalar == "\u{FFFD}" { throw UnreadMarkup.characterSet }
    }
    var lines: [String] = []
    for line in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
      let words = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
      if !words.isEmpty || lines.last?.isEmpty == false { lines.append(words) }
    }
    if lines.last == "" { lines.removeLast() }
    guard !lines.isEmpty else { throw UnreadMarkup.empty }
    return lines.joined(separator: "\n")
  }
}
