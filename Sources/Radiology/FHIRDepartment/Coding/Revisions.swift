internal import ReportCodes

/// An addendum or a partial correction leaves the earlier text in place, also where it contradicts that text.
struct Revisions {
  /// The notice of a partly corrected report says which section has stayed.
  static let olderFindings = "The findings are older than the impression."
  static let olderImpression = "The impression is older than the findings."

  /// "No new nodule" does not deny the known one.
  private static let narrowing: Set<Substring> = ["new", "other", "additional", "further", "second"]
  private static let correcting: Set<Substring> = [
    "correction", "corrected", "error", "instead", "rather", "incorrectly",
  ]
  private static let adding: Set<Substring> = ["also", "addition", "additional", "additionally", "too", "well"]
  private static let retractions = [
    "wrong patient", "incorrect patient", "disregard this report",
    "disregard the above report", "disregard the report",
  ]
  private static let leadScalars = 40

  /// Text that was written at one time.
  private struct Part {
    let start: Int
    /// Higher for later text.
    let rank: Int
    var words: [Substring] = []
  }

  private var parts = [Part(start: 0, rank: 0)]
  private var denials: [(mention: Mention, rank: Int)] = []
  /// Statements that name the right side of a finding.
  private var corrections: [(mention: Mention, rank: Int)] = []
  /// All text of a lower rank is retracted.
  private var firstValidRank = Int.min

  init(in text: String, mentions: [Mention]) {
    let scalars = Array(text.unicodeScalars)
    let impressionRank = text.contains(Self.olderFindings) ? 1 : text.contains(Self.olderImpression) ? -1 : 0
    for line in scalars.split(whereSeparator: { $0 == "\n" || $0 == "\r" }) {
      add(line, impressionRank: impressionRank)
    }
    for (part, end) in zip(parts, parts.dropFirst().map(\.start) + [scalars.count]) {
      note(mentions.filter { (part.start..<end).contains($0.span.lowerBound) }, of: part, in: scalars)
    }
  }

  func overrule(_ earlier: Mention) -> Bool {
    guard earlier.certainty != .absent else { return false }
    let rank = parts.last { $0.start <= earlier.span.lowerBound }?.rank ?? 0
    func later(_ all: [(mention: Mention, rank: Int)]) -> [Mention] {
      all.filter { $0.rank > rank && $0.mention.concept.name == earlier.concept.name }.map(\.mention)
        .filter { [nil, earlier.site?.name].contains($0.site?.name) }
    }
    return rank < firstValidRank || later(denials).contains { [nil, .bilateral, earlier.side].contains($0.side) }
      || later(corrections).contains { $0.side != earlier.side }
  }

  private mutating func add(_ line: ArraySlice<Unicode.Scalar>, impressionRank: Int) {
    let (words, rank) = (Self.words(line), parts[parts.count - 1].rank)
    if words.first == "addendum" {
      parts.append(Part(start: line.startIndex, rank: max(rank, 1) + 1))
    } else if words == ["impression"], rank == 0 {
      parts.append(Part(start: line.startIndex, rank: impressionRank))
    }
    parts[parts.count - 1].words += words
  }

  private mutating func note(_ mentions: [Mention], of part: Part, in scalars: [Unicode.Scalar]) {
    let (isAddendum, wording) = (part.rank > 1, part.words.joined(separator: " "))
    if isAddendum, Self.retractions.contains(where: wording.contains) { firstValidRank = part.rank }
    let corrects =
      Self.adding.isDisjoint(with: part.words) && !(isAddendum && Self.correcting.isDisjoint(with: part.words))
    for mention in mentions where !mention.isHistorical && !mention.isOtherPerson {
      let lead = scalars[part.start..<mention.span.lowerBound].suffix(Self.leadScalars)
      guard Self.narrowing.isDisjoint(with: Self.words(lead)) else { continue }
      if mention.certainty == .absent { denials.append((mention, part.rank)) }
      if mention.certainty == .present, mention.side != nil, corrects { corrections.append((mention, part.rank)) }
    }
  }

  private static func words(_ text: ArraySlice<Unicode.Scalar>) -> [Substring] {
    String(String.UnicodeScalarView(text)).lowercased().split { !$0.isLetter }
  }
}
