extension ReadingPrograms {
  /// A scanned page may have this much text from a stamp or a fax machine.
  private static let stampLettersMax = 400
  /// More than a logo has.
  private static let scanPixelsMin = 200_000.0

  func pages(ofPDF pdf: [UInt8]) throws -> [ReportPage] {
    // With the layout, a table's row stays on one line, as in "Pneumothorax:   none".
    let output = try text(["pdftotext", "-layout", "-l", "\(CodingLimits.pagesMax + 1)", "-", "-"], on: pdf)
    let pages = output.split(separator: "\u{C}", omittingEmptySubsequences: false).dropLast()
    guard pages.count <= CodingLimits.pagesMax else { throw CodingFailure.tooManyPages }
    let pixels = try imagePixels(in: pdf)
    return try zip(1..., pages).map { number, page in
      let letters = page.count(where: \.isLetter)
      guard letters == 0 || letters <= Self.stampLettersMax && pixels[number, default: 0] >= Self.scanPixelsMin else {
        return ReportPage(text: String(page))
      }
      let range = ["-f", "\(number)", "-l", "\(number)"]
      let image = try run(["pdftoppm", "-gray", "-scale-to", "\(CodingLimits.pagePixels)"] + range + ["-"], on: pdf)
      guard image.starts(with: "P5\n".utf8) else { throw CodingFailure.damaged }
      var scanned = try recognise(image, pageCount: 1)[0]
      if scanned.text.count(where: \.isLetter) <= letters { scanned.text = String(page) }
      return scanned
    }
  }

  /// By the page's number.
  private func imagePixels(in pdf: [UInt8]) throws -> [Int: Double] {
    try text(["pdfimages", "-list", "-"], on: pdf).split(separator: "\n").reduce(into: [:]) { pixels, line in
      let cells = line.split(separator: " ")
      guard cells.count > 4, let page = Int(cells[0]), let width = Double(cells[3]), let height = Double(cells[4])
      else { return }
      pixels[page, default: 0] += width * height
    }
  }
}
