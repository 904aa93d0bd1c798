internal import Encodings
internal import Markup
internal import Records

/// The bytes of a report. They decide whether a program reads them, whatever the sender calls them.
package struct ReportFile: Sendable {
  /// The forms that are more exact to read come first.
  enum Form: Comparable {
    case plain, html, pdf, image, unknown
  }

  let bytes: [UInt8]
  let contentType: String
  private let charsetAdvice: String

  /// - Parameter charsetAdvice: how the user names an encoding.
  package init(_ bytes: [UInt8], contentType: String? = nil, charsetAdvice: String = "charset=NAME in the content type")
  {
    self.bytes = bytes
    self.contentType = contentType?.lowercased() ?? ""
    self.charsetAdvice = charsetAdvice
  }

  var form: Form {
    if let format = DocumentFormat(of: bytes) { return format == .pdf ? .pdf : .image }
    switch parameters.first ?? "" {
    case "", "text/plain", "text/markdown", "application/octet-stream": return .plain
    case "text/html", "application/xhtml+xml": return .html
    default: return .unknown
    }
  }

  private var parameters: [Substring] { contentType.filter { !" \t\"".contains($0) }.split(separator: ";") }

  /// It blocks while programs run.
  func pages(with programs: ReadingPrograms) throws -> [ReportPage] {
    guard bytes.count <= CodingLimits.fileBytesMax else {
      throw CodingFailure.tooLarge("file", bytesMax: CodingLimits.fileBytesMax)
    }
    guard let format = DocumentFormat(of: bytes) else { return [ReportPage(text: try text())] }
    guard format.hasEnd(bytes) else { throw CodingFailure.damaged }
    return try format == .pdf ? programs.pages(ofPDF: bytes) : programs.pages(ofScan: bytes, format)
  }

  private func text() throws -> String {
    guard form != .unknown else { throw CodingFailure.unknownFormat }
    guard bytes.count <= CodingLimits.markupBytesMax else {
      throw CodingFailure.tooLarge("file of text", bytesMax: CodingLimits.markupBytesMax)
    }
    let charset = parameters.first { $0.hasPrefix("charset=") }.map { String($0.trimmingPrefix("charset=")) }
    var decoder = TextDecoder(EncodingChoice(charset, namedWith: charsetAdvice))
    let decoded = decoder.decode(bytes, isLast: true)
    let text = String(decoding: decoded, as: UTF8.self)
    let opening = text.drop { $0.isWhitespace || $0 == "\u{FEFF}" }.prefix(200).lowercased()
    guard !decoded.contains(where: { $0 < 9 }), !opening.hasPrefix("{\\rtf"), !opening.hasPrefix("%pdf-") else {
      throw CodingFailure.unknownFormat
    }
    if let fault = decoder.fault {
      // The decoder's own words for a fault without a line are about tables, or quote the sender's charset.
      guard let line = fault.line else { throw CodingFailure.lasting("The file's format or charset is unknown.") }
      throw CodingFailure.lasting("Line \(line): \(fault.message).")
    }
    let isHTML = opening.hasPrefix("<") && ["html", "<body", "<div", "<p>"].contains { opening.contains($0) }
    guard form == .html || isHTML else { return text }
    guard let page = try? ReportHTML(decoded) else { throw CodingFailure.markup }
    return page.text
  }
}
