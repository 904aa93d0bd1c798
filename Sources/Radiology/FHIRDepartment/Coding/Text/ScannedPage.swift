/// What Tesseract has read on one page.
struct ScannedPage {
  /// The first column of its table.
  private enum Level: Substring {
    case page = "1"
    case paragraph = "3"
    case line = "4"
    case word = "5"
  }

  /// The mean of a page's words, of 100. Clean print has over 90, and a page that is upside down under 50.
  private static let confidenceMin = 65.0

  private var paragraphs = [""]
  private var confidences: [Double] = []

  /// It has no text if the words are mostly guesses.
  var page: ReportPage {
    let isLegible = confidences.reduce(0, +) >= Self.confidenceMin * Double(confidences.count)
    return isLegible ? ReportPage(text: ReportText.joined(paragraphs)) : ReportPage(isLegible: false)
  }

  /// - Parameter table: Tesseract's TSV. The last two of its 12 columns are a word's confidence and the word.
  static func all(in table: String) -> [Self] {
    table.split(separator: "\n").reduce(into: []) { pages, row in
      let cells = row.split(separator: "\t", omittingEmptySubsequences: false)
      guard cells.count == 12, let level = Level(rawValue: cells[0]) else { return }
      if level == .page || pages.isEmpty { pages.append(Self()) }
      pages[pages.count - 1].add(level, word: cells[11], confidence: Double(cells[10]) ?? 0)
    }
  }

  private mutating func add(_ level: Level, word: Substring, confidence: Double) {
    let last = paragraphs.count - 1
    switch level {
    case .page, .paragraph: paragraphs.append("")
    case .line: paragraphs[last] += "\n"
    case .word:
      if word.allSatisfy(\.isWhitespace) { return }
      paragraphs[last] += (paragraphs[last].last == "\n" ? "" : " ") + word
      confidences.append(confidence)
    }
  }
}
