internal import CHaru
internal import OS

/// Sets lines of text on A4 pages. Lengths are in points.
final class PDFWriter {
  struct Line {
    let text: String
    let size: Float
    let isAlert: Bool

    var height: Float { size * 1.4 }
  }

  private static let page: (width: Float, height: Float) = (595, 842)
  private static let margin: Float = 56

  private let document: HPDF_Doc
  private let font: PDFFont
  /// Whether a character was written as its number.
  private(set) var hasStandIns = false

  init(fontPath: String, fontFile: [UInt8]) throws {
    guard let document = HPDF_New(nil, nil) else { throw CommandError("there is no memory for a PDF") }
    HPDF_SetCompressionMode(document, HPDF_UINT(HPDF_COMP_ALL))
    do { font = try PDFFont(path: fontPath, file: fontFile, in: document) } catch {
      HPDF_Free(document)
      throw error
    }
    self.document = document
  }

  deinit { HPDF_Free(document) }

  func lines(_ text: String, size: Float = 10, isAlert: Bool = false) -> [Line] {
    text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      .flatMap { wrap($0.unicodeScalars.map(shown).joined(), within: (Self.page.width - 2 * Self.margin) / size) }
      .map { Line(text: $0, size: size, isAlert: isAlert) }
  }

  private func shown(_ scalar: Unicode.Scalar) -> String {
    if scalar == "\t" { return "    " }
    if font.canShow(scalar) { return String(scalar) }
    hasStandIns = true
    let digits = String(scalar.value, radix: 16, uppercase: true)
    return "[U+\("000".dropFirst(digits.count - 1))\(digits)]"
  }

  /// Breaks after a blank, and within a word only if that fills a line.
  private func wrap(_ text: String, within widthMax: Float) -> [String] {
    var (lines, line, width) = ([String](), "", Float(0))
    for character in text {
      let added = font.width(of: String(character))
      if width + added > widthMax, character != " " {
        let cut = line.lastIndex(of: " ").map(line.index(after:)) ?? line.endIndex
        lines.append(String(line[..<cut]))
        line = String(line[cut...])
        width = font.width(of: line)
      }
      line.append(character)
      width += added
    }
    return lines + [line]
  }

  /// The file. Each page gets the head and its number.
  func finish(head: [Line], body: [Line], foot: String) throws -> [UInt8] {
    let room = Self.page.height - 2 * Self.margin - head.map(\.height).reduce(0, +)
    var (pages, left) = ([head], room)
    for line in body {
      if line.height > left {
        pages.append(head)
        left = room
      }
      pages[pages.count - 1].append(line)
      left -= line.height
    }
    for (place, content) in pages.enumerated() {
      let page = HPDF_AddPage(document)
      HPDF_Page_SetSize(page, HPDF_PAGE_SIZE_A4, HPDF_PAGE_PORTRAIT)
      draw(content, on: page, below: Self.page.height - Self.margin)
      draw(lines("Page \(place + 1) of \(pages.count). \(foot)", size: 8), on: page, below: Self.margin - 10)
    }
    return try save()
  }

  private func draw(_ lines: [Line], on page: HPDF_Page?, below top: Float) {
    var y = top
    for line in lines {
      y -= line.height
      HPDF_Page_SetRGBFill(page, line.isAlert ? 0.7 : 0, 0, 0)
      HPDF_Page_SetFontAndSize(page, font.handle, line.size)
      HPDF_Page_BeginText(page)
      HPDF_Page_TextOut(page, Self.margin, y, line.text)
      HPDF_Page_EndText(page)
    }
  }

  /// libharu keeps an error until it is reset, so one check covers all calls.
  private func save() throws -> [UInt8] {
    font.complete()
    if HPDF_GetError(document) == 0, HPDF_SaveToStream(document) == 0 {
      var count = HPDF_GetStreamSize(document)
      var bytes = [UInt8](repeating: 0, count: Int(count))
      HPDF_ReadFromStream(document, &bytes, &count)
      if count == bytes.count { return bytes }
    }
    throw CommandError("libharu failed with the error 0x\(String(HPDF_GetError(document), radix: 16))")
  }
}
