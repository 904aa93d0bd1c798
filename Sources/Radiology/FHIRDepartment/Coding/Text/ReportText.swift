struct ReportPage {
  var text = ""
  /// If not, the text lacks what the page's image shows.
  var isLegible = true
}

/// The words of one report. The spans of mentions count its Unicode scalars.
package struct ReportText: Sendable {
  package let text: String
  /// False if the document's own bytes are this text.
  package let isConverted: Bool
  /// Says which pages are missing from the text.
  package let gap: String?
}

extension ReportText {
  /// It blocks while programs run.
  package init(reading files: [ReportFile]) throws {
    let programs = ReadingPrograms()
    let pages = try files.flatMap { try $0.pages(with: programs) }
    let whole = Self.joined(pages.map(\.text))
    guard whole.utf8.count <= CodingLimits.textBytesMax else {
      throw CodingFailure.tooLarge("text", bytesMax: CodingLimits.textBytesMax)
    }
    guard whole.contains(where: \.isLetter) else { throw CodingFailure.lasting("The document has no legible text.") }
    // FHIR's strings allow no other control characters.
    text = String(decoding: whole.utf8.map { $0 < 32 && $0 != 9 && $0 != 13 ? 10 : $0 }, as: UTF8.self)
    isConverted = !text.utf8.elementsEqual(files[0].bytes)
    let illegible = pages.indices.filter { !pages[$0].isLegible }.map { "\($0 + 1)" }
    gap = illegible.isEmpty ? nil : "These pages are not legible: \(illegible.joined(separator: ", "))."
  }

  /// Joins pages or paragraphs. An empty line would cut a negation off from the rest of its sentence.
  static func joined(_ parts: [String]) -> String {
    parts.dropFirst().reduce(into: parts.first ?? "") { text, part in
      while text.last?.isWhitespace == true { text.removeLast() }
      let part = part.drop(while: \.isWhitespace)
      if let last = text.last { text += last == "." && part.first?.isLowercase != true ? "\n\n" : "\n" }
      text += part
    }
  }
}
