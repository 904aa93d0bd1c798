package enum CodingLimits {
  package static let fileBytesMax = 48 << 20
  /// Of a file of text or HTML.
  static let markupBytesMax = 4 << 20
  /// FHIR allows no longer string.
  static let textBytesMax = 1 << 20
  /// Of a document's type and description.
  static let procedureCharactersMax = 500
  /// Of one file, and also the files of one document.
  static let pagesMax = 50
  /// The longer side of a PDF's page, as Tesseract gets it. That is 300 dpi for US Letter.
  static let pagePixels = 3_300
  /// For all programs that read one document.
  static let readingSecondsMax = 600
  static let retrySecondsMax = 600
}
