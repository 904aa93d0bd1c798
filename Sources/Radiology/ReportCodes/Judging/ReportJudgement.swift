/// What a report says as a whole. A missed finding is better than a false one.
package struct ReportJudgement: Sendable {
  /// Why a person should read the report. The raw values are stored.
  package enum Flag: String, Sendable {
    case contradiction
    case unclearAddendum = "unclear-addendum"
    case unclearSections = "unclear-sections"
    case otherLanguage = "other-language"
    case tooLong = "too-long"

    package var explanation: String {
      switch self {
      case .contradiction: "The report contradicts itself about a finding. That finding is left out."
      case .unclearAddendum: "An addendum is not understood. All findings are left out."
      case .unclearSections: "The findings cannot be told from the indication. They are left out."
      case .otherLanguage: "The report is not in English. All findings are left out."
      case .tooLong: "The text has over \(ReportJudgement.mentionsMax) mentions. All findings are left out."
      }
    }
  }

  /// Judging compares mentions in pairs.
  package static let mentionsMax = 2_000

  /// In the order of the text.
  package private(set) var mentions: [Mention]
  package private(set) var flag: Flag?

  init(_ statements: [ReportStatement], text: String, _ vocabulary: ReportVocabulary) {
    mentions = statements.flatMap(\.mentions)
    if mentions.count > Self.mentionsMax {
      withholdAll(.tooLong)
    } else if ReportLanguage.isForeign(statements.map(\.sentence), vocabulary) {
      withholdAll(.otherLanguage)
    } else {
      judge(Self.claims(in: statements, text: text), in: statements)
    }
  }

  private mutating func judge(_ claims: [FindingClaim], in statements: [ReportStatement]) {
    let revisions = Revisions(claims, in: statements)
    guard !revisions.retractAll else { return withholdAll(nil) }
    guard revisions.areUnderstood else { return withholdAll(.unclearAddendum) }
    let takenBack = Set(claims.map(\.statement)).filter { Self.isTakenBack(by: statements.dropFirst($0 + 1).first) }
    let recalled = claims.filter { takenBack.contains($0.statement) }
    let gone = revisions.overruled.union(recalled.filter(\.isAffirmed).map(\.index))
    let conflicts = Conflicts(claims.filter { !gone.contains($0.index) })
    for index in gone.union(conflicts.contradicted).union(conflicts.weakened) {
      mentions[index].isOverruled = true
    }
    if !conflicts.contradicted.isEmpty { flag = .contradiction }
    if Self.endsInRequest(statements) { flag = flag ?? .unclearSections }
  }

  /// The indication runs to the end of the text, and names findings after its heading and its first sentence.
  private static func endsInRequest(_ statements: [ReportStatement]) -> Bool {
    let request = statements.reversed().prefix { $0.section.heading == [.requestHeading] }
    return request.dropLast(2).flatMap(\.mentions).contains { $0.isCurrentFinding && $0.certainty != .absent }
  }

  /// "This has resolved", "It is probably an artifact", and "None" under a line of a template.
  private static func isTakenBack(by next: ReportStatement?) -> Bool {
    guard let next, !next.section.begins else { return false }
    if next.sentence.beginsWithBareNo { return true }
    guard ["thi", "thes", "it", "they"].contains(next.sentence.stem(0)) else { return false }
    return !next.sentence.isFinding.contains(true)
      && CueScopes(next.sentence)[0].has(any: [.deniesBefore, .doubtsBefore, .historyBefore])
  }

  private mutating func withholdAll(_ flag: Flag?) {
    self.flag = flag
    for index in mentions.indices where mentions[index].concept.kind != .anatomy { mentions[index].isOverruled = true }
  }

  private static func claims(in statements: [ReportStatement], text: String) -> [FindingClaim] {
    let impressionRank = Revisions.rankOfImpression(in: text)
    var numbers: [[String]: Int] = [:]
    let all = statements.enumerated().flatMap { number, statement in statement.mentions.map { (number, $0) } }
    return all.enumerated().compactMap { index, found in
      let (number, mention) = found
      let section = statements[number].section
      guard mention.concept.kind == .finding, !mention.isOtherPerson,
        !section.heading.has(any: Cues.silentHeadings.without([.doubtHeading]))
      else { return nil }
      return FindingClaim(mention, index: index, statement: number, section: section, impressionRank: impressionRank) {
        words in
        numbers[words] = numbers[words] ?? numbers.count
        return numbers[words] ?? 0
      }
    }
  }
}
