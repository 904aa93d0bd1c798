internal import ReportCodes

/// An addendum leaves the earlier text in place, also where it corrects that text.
struct Addenda {
  /// "No new nodule" does not deny the known one.
  private static let narrowing: Set<Substring> = ["new", "other", "additional", "further", "second"]
  private static let leadScalars = 40

  /// Each with the place where its addendum begins.
  private let denials: [(mention: Mention, start: Int)]

  init(in text: String, mentions: [Mention]) {
    let scalars = Array(text.unicodeScalars)
    func words(_ part: ArraySlice<Unicode.Scalar>) -> [Substring] {
      String(String.UnicodeScalarView(part)).lowercased().split { !$0.isLetter }
    }
    let lines = scalars.split { $0 == "\n" || $0 == "\r" }
    let starts = lines.filter { words($0.prefix(Self.leadScalars)).first == "addendum" }.map(\.startIndex)
    denials = mentions.filter { $0.certainty == .absent && !$0.isHistorical && !$0.isOtherPerson }.compactMap {
      mention in
      let begin = mention.span.lowerBound
      guard let start = starts.last(where: { $0 < begin }),
        Self.narrowing.isDisjoint(with: words(scalars[start..<begin].suffix(Self.leadScalars)))
      else { return nil }
      return (mention, start)
    }
  }

  func overrule(_ earlier: Mention) -> Bool {
    earlier.certainty != .absent
      && denials.contains { denial, start in
        earlier.span.lowerBound < start && denial.concept.name == earlier.concept.name
          && [nil, .bilateral, earlier.side].contains(denial.side)
          && [nil, earlier.site?.name].contains(denial.site?.name)
      }
  }
}
