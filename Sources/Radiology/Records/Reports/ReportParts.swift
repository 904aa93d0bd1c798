/// The stored findings of a report begin with its background, and end with its addenda.
package struct ReportParts {
  /// Indication, history, technique and the like, each under its heading.
  package let background: String?
  package let findings: String?
  package let addenda: String?
}

extension ReportParts {
  /// A length counts the line break that sets its part off. It is ignored if it does not fit, since another
  /// application may have written the text.
  package init(_ report: Report) {
    let lineFeed = UInt8(ascii: "\n")
    func text(_ bytes: ArraySlice<UInt8>) -> String? { bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self) }
    var rest = ArraySlice("\n\(report.findingsText ?? "")".utf8)
    let end = rest.suffix(max(0, report.addendumBytes))
    let hasAddenda = end.count == report.addendumBytes && end.first == lineFeed
    if hasAddenda { rest = rest.dropLast(end.count) }
    let start = rest.prefix(max(0, report.backgroundBytes))
    let endsWithLine = (rest.dropFirst(start.count).first ?? lineFeed) == lineFeed
    let hasBackground = start.count == report.backgroundBytes && endsWithLine
    if hasBackground { rest = rest.dropFirst(start.count) }
    self.init(
      background: hasBackground ? text(start.dropFirst()) : nil, findings: text(rest.dropFirst()),
      addenda: hasAddenda ? text(end.dropFirst()) : nil)
  }
}
