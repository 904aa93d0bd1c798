/// A heading within a report that came as one text.
struct ReportHeading {
  private static let impressions: Set = ["IMPRESSION", "IMPRESSIONS", "CONCLUSION", "CONCLUSIONS"]
  private static let requests: Set = ["HISTORY", "CLINICAL", "INDICATION", "INDICATIONS", "REASON"]
  /// These end an impression where they begin a line.
  private static let others = requests.union([
    "FINDINGS", "TECHNIQUE", "COMPARISON", "EXAM", "EXAMINATION", "PROCEDURE", "EARLIER",
  ])
  /// Only these may follow in the same heading. "Findings of concern:" is part of an impression.
  private static let followers = others.union([
    "FOR", "AND", "STUDY", "STUDIES", "INFORMATION", "DATA", "DETAILS", "QUESTION", "REPORT", "COMMENT", "IMPRESSION",
  ])
  private static let addenda: Set = ["ADDENDUM", "ADDENDA", "CORRECTION", "AMENDMENT"]
  /// These may stand before "impression". Others, as in "Clinical impression:", make it somebody else's.
  private static let qualifiers: Set = ["FINAL", "OVERALL", "RADIOLOGIC", "RADIOLOGICAL", "DIAGNOSTIC", "SUMMARY"]
  private static let signatures: Set = ["SIGNED", "ELECTRONICALLY", "DICTATED", "TRANSCRIBED"]
  private static let lengthMax = 40

  let word: Substring
  let isImpression: Bool

  var isAddendum: Bool { Self.addenda.contains(word.uppercased()) }
  var beginsReading: Bool { isImpression || word.uppercased() == "FINDINGS" }

  /// Whether the first word of the text is a heading.
  static func opens(_ text: String) -> Bool {
    all(in: text).first.map { $0.word.startIndex == text.firstIndex(where: \.isLetter) } ?? false
  }

  static func all(in text: String) -> [ReportHeading] {
    text.split { !$0.isLetter }.compactMap { word in
      let name = word.uppercased()
      if addenda.contains(name) {
        let isHeading = !lineBefore(word).contains(where: \.isLetter) || word == name
        return isHeading ? ReportHeading(word: word, isImpression: false) : nil
      }
      guard impressions.contains(name) || others.contains(name) || signatures.contains(name) else { return nil }
      let before = text[..<word.startIndex].last { $0 != " " } ?? "\n"
      let after = text[word.endIndex...].first { $0 != " " } ?? " "
      let isAlone = before.isNewline && after.isNewline
      guard impressions.contains(name) else {
        let line = text[word.endIndex...].prefix(lengthMax).prefix { $0.isLetter || $0 == " " || $0 == ":" }
        let label = line.prefix { $0 != ":" }.split(separator: " ")
        let isLabel = line.contains(":") && label.allSatisfy { followers.contains($0.uppercased()) }
        let isHeading = before.isNewline && (isAlone || isLabel || signatures.contains(name))
        return isHeading ? ReportHeading(word: word, isImpression: false) : nil
      }
      if isReferrers(word) { return nil }
      let lead = text[..<word.startIndex].suffix(lengthMax).split { !$0.isLetter }.last
      if before.isLetter, after == ":", let lead, qualifiers.contains(lead.uppercased()) {
        return ReportHeading(word: text[lead.startIndex..<word.endIndex], isImpression: true)
      }
      let isQualified = before.isLetter && (before.isUppercase || word.contains(where: \.isLowercase))
      return (after == ":" ? !isQualified : isAlone) ? ReportHeading(word: word, isImpression: true) : nil
    }
  }

  private static func lineBefore(_ word: Substring) -> Substring {
    let lead = word.base[..<word.startIndex].suffix(4 * lengthMax)
    return lead.lastIndex(where: \.isNewline).map { lead[$0...] } ?? lead
  }

  /// "History: pain. Impression: appendicitis" gives the referrer's suspicion.
  private static func isReferrers(_ word: Substring) -> Bool {
    let words = lineBefore(word).split { !$0.isLetter }.map { $0.uppercased() }
    return words.first.map(requests.contains) == true && !words.contains("FINDINGS")
  }

  /// Whether the words just before it bring in another report, as in "The outside report reads:".
  var isQuoted: Bool {
    let lead = word.base[..<word.startIndex].suffix(2 * Self.lengthMax).uppercased()
    guard let last = lead.last(where: { !$0.isWhitespace }), ":\"“".contains(last) else { return false }
    return ["OUTSIDE", "PRIOR", "PREVIOUS", "REPORT", "READ"].contains(where: lead.contains)
      && !lead.contains("FINAL REPORT")
  }
}

extension Report {
  /// The impressions within these findings, and all that follows from the first addendum on. Nil if there is none, or if one
  /// may be outdated or another report's.
  package static func impression(within findings: String) -> String? {
    guard !CurrentReport.outdatedMarks.contains(where: findings.contains) else { return nil }
    let all = ReportHeading.all(in: findings)
    guard !all.contains(where: { $0.isImpression && $0.isQuoted }) else { return nil }
    let headings = all.prefix { !$0.isAddendum }
    let addendum = all.first(where: \.isAddendum)?.word.startIndex ?? findings.endIndex
    let ends = headings.dropFirst().map(\.word.startIndex) + [addendum]
    let lines = zip(headings, ends).filter { $0.0.isImpression }.flatMap { heading, end in
      findings[heading.word.endIndex..<end].drop { $0 == ":" || $0.isWhitespace }.split(separator: "\n")
    }
    guard lines.contains(where: { !DocumentFile.isMark($0) }) else { return nil }
    let own = (lines + findings[addendum...].split(separator: "\n")).filter { !DocumentFile.isMark($0) }
    return own.joined(separator: "\n")
  }
}
