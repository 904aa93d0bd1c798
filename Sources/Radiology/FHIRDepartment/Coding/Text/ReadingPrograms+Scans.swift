internal import Records

extension ReadingPrograms {
  func pages(ofScan image: [UInt8], _ format: DocumentFormat) throws -> [ReportPage] {
    // Tesseract takes what it does not recognise for a list of paths and URLs. It checks all of PNG's signature.
    guard image.count > 12, format != .png || image[4..<8] == [13, 10, 26, 10] else { throw CodingFailure.damaged }
    return try recognise(image, pageCount: format == .tiff ? Self.pageCount(ofTIFF: image) : 1)
  }

  func recognise(_ image: [UInt8], pageCount: Int) throws -> [ReportPage] {
    func read(_ options: [String]) throws -> [ReportPage] {
      let table = try text(["tesseract", "stdin", "stdout", "-c", "tessedit_create_tsv=1"] + options, on: image)
      let pages = ScannedPage.all(in: table)
      // Tesseract stops at a damaged page, and reports success.
      guard pages.count == pageCount else { throw CodingFailure.damaged }
      return pages.map(\.page)
    }
    guard try text(["tesseract", "--list-langs"]).contains("\neng\n") else {
      throw CodingFailure.passing("Tesseract's English data is missing. Install the package tesseract-ocr-eng.")
    }
    // As one column, so that a table's row stays on one line.
    let upright = try read(["--psm", "4"])
    guard upright.contains(where: \.text.isEmpty) else { return upright }
    let turned = try read(["--psm", "1", "-c", "min_orientation_margin=1"])
    return zip(upright, turned).map { $0.text.isEmpty && !$1.text.isEmpty ? $1 : $0 }
  }

  /// Each page has a directory: a count, entries of 12 bytes, and the place of the next one.
  private static func pageCount(ofTIFF bytes: [UInt8]) throws -> Int {
    func number(at start: Int, size: Int) throws -> Int {
      guard start + size <= bytes.count else { throw CodingFailure.damaged }
      let digits = Array(bytes[start..<start + size])
      return (bytes[0] == UInt8(ascii: "M") ? digits : digits.reversed()).reduce(0) { $0 << 8 | Int($1) }
    }
    var directory = try number(at: 4, size: 4)
    for count in 1...CodingLimits.pagesMax {
      directory = try number(at: directory + 2 + 12 * number(at: directory, size: 2), size: 4)
      if directory == 0 { return count }
    }
    throw CodingFailure.tooManyPages
  }
}
