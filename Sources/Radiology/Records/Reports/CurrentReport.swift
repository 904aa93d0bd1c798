/// What a report says after all its versions. They count as ``CountingOrder`` says.
struct CurrentReport {
  private static let inheritedMark = "[Earlier text. A correction has replaced or withdrawn part of it:]\n"
  private static let impressionMark = "[Replaced by a corrected impression:] "
  static let outdatedMarks = [inheritedMark, impressionMark]

  private(set) var status: ReportStatus?
  private(set) var finalizedAt: String?
  private(set) var amendedAt: String?
  /// The place of the last version that counts.
  private(set) var latest = 0
  private var observations: [Observation] = []
  /// Unsigned versions that followed a signed one.
  private var waiting: [ReportVersion] = []
  private var correctionNotice: String?
  private var isShortened = false
  /// The last signed version was a copy from before a correction.
  private var ignoresCopy = false
  /// Documents from before a correction of the text. They may show the old text.
  private var outdated: [Observation] = []
  /// The last version that counts took something back, and brought nothing.
  private var endsWithWithdrawal = false
  /// Nothing proves which of two texts is the later one.
  private(set) var isOrderUnsure = false
  private var hasSharedText = false
  /// The last version that counts came beside another examination's text, and did not take it.
  private(set) var mayLackSharedText = false

  /// - Parameter versions: in the order of their arrival, which decides between signed versions of one time.
  init(_ versions: [ReportVersion]) {
    let order = CountingOrder(versions)
    var applied: [ReportVersion] = []
    for place in order.places {
      // After a withdrawal there is no signed text that an unsigned one could hide.
      let beginsAnew = observations.isEmpty && versions[place].observations.text != nil
      if isSigned, !versions[place].status.isSigned, !beginsAnew {
        waiting.append(versions[place])
      } else if undoesCorrection(versions[place], after: applied) {
        ignoresCopy = true
      } else {
        advance(to: versions[place])
        applied.append(versions[place])
        (latest, ignoresCopy) = (place, false)
      }
    }
    let standing = applied.reversed().prefix { !$0.isWithdrawal }
    guard let last = standing.first else { return }
    let correction = standing.first { $0.status == .amended && $0.observations.contains(where: \.isReading) }
    let overrulesCorrection =
      last.isOriginal && last.observations.contains(where: \.isReading) && correction != nil
      && correction?.observations != last.observations
    isOrderUnsure =
      overrulesCorrection || order.restsOnClocks || Self.contradictsClocks(last, after: applied.dropLast())
    hasSharedText = standing.contains { $0.sharing == .taken }
    mayLackSharedText = last.sharing == .withheld
  }

  /// Whether a version came last, although another sender's different text has a later time. A correction follows an original anyway.
  private static func contradictsClocks(_ last: ReportVersion, after applied: ArraySlice<ReportVersion>) -> Bool {
    guard let sentMs = last.sentMs, let rival = applied.last, rival.source != last.source else { return false }
    let followsByStatus = !rival.status.isSigned || (rival.isOriginal && last.revises != nil)
    return rival.sentMs ?? rival.ms > sentMs && !followsByStatus && rival.observations != last.observations
  }

  var isSigned: Bool { status?.isSigned == true }

  /// Whether it is signed, and readers get no text and no document, or only markup.
  var isUnreadable: Bool {
    let isMissing = observations.allSatisfy {
      $0.role == .background || $0.text.hasPrefix(Observation.absentDocument.text)
    }
    return isSigned && !endsWithWithdrawal && (isMissing || hasUnreadMarkup || showsMarkup)
  }

  /// A remark stands in the place of a text.
  private var hasUnreadMarkup: Bool { observations.contains { $0.text.contains(MarkupText.remark) } }
  private var showsMarkup: Bool { observations.contains { MarkupText.isShown(in: $0.text) } }

  var hasInheritedText: Bool { !observations[.inherited].isEmpty }
  var impression: String? { observations[.impression].text }

  /// Whether it says more than why and how the patient was examined.
  var hasText: Bool { observations.contains { $0.role != .background } }

  /// An absent document is named in the findings if it is all that the report has.
  var parts: ReportParts {
    let documents = observations.contains(where: \.isReading) ? [] : observations[.document]
    return ReportParts(
      background: observations[.background].text,
      findings: (observations.filter(\.isFinding) + documents + observations[.comment]).text,
      addenda: observations[.addendum].text)
  }

  /// All parts, as the report's item has them.
  var findings: String? {
    let parts = self.parts
    let texts = [parts.background, parts.findings, parts.addenda].compactMap { $0 }
    return texts.isEmpty ? nil : texts.joined(separator: "\n")
  }

  /// What a reader must know beside the text. None quotes the report.
  var notices: [String] {
    let lacksDocument = observations.contains { $0.text.contains(Observation.absentDocument.text) }
    return [
      showsMarkup ? "Markup shown. HTML or RTF was not read. Some of its words may be hidden or struck out." : nil,
      hasUnreadMarkup
        ? "Text not shown. It came in HTML or RTF. Read its document, or the sending system's report." : nil,
      lacksDocument ? "Document not stored. Read it in the sending system." : nil,
      hasText ? correctionNotice : "No text. The sender gave none, or withdrew it.",
      hasSharedText ? "Shared text. One report covers this and another examination." : nil,
      mayLackSharedText ? "See the other reports. A text for another examination may cover this one too." : nil,
      isOrderUnsure ? "Compare the versions. Nothing proves that this one is the latest." : nil,
      isShortened ? "Shortened. A correction had fewer lines than the text it replaced. Compare the versions." : nil,
      ignoresCopy ? "Earlier version sent again. The corrected text stays." : nil,
      waiting.isEmpty ? nil : "Newer version unsigned. The signed text stays until that version is signed.",
    ].compactMap { $0 }
  }

  /// - Parameter mark: stands for the document in an observation.
  func status(ofDocument mark: String) -> DocumentStatus {
    if observations.contains(where: { $0.text.contains(mark) && !outdated.contains($0) }) {
      return isSigned ? .current : .preliminary
    }
    if waiting.flatMap(\.observations).contains(where: { $0.text.contains(mark) }) { return .preliminary }
    return endsWithWithdrawal ? .withdrawn : .superseded
  }

  /// Interface engines send old messages again with a new time.
  private func undoesCorrection(_ version: ReportVersion, after all: [ReportVersion]) -> Bool {
    // A report that was withdrawn as a whole begins anew.
    let applied = all[(all.lastIndex(where: \.isWithdrawal).map { $0 + 1 } ?? 0)...]
    guard version.status == .final, let last = applied.lastIndex(where: { $0.status == .amended }) else { return false }
    let isCopy = applied[..<last].contains {
      $0.status == .final && version.observations.elementsEqual($0.observations) { new, old in new.repeats(old) }
    }
    // Earlier releases kept no versions. There, only the time of the signature tells.
    let isOlder = applied[last].isInherited && version.at < applied[last].at
    guard isCopy || (isOlder && version.observations[.addendum].isEmpty) else { return false }
    var changed = self
    changed.apply(version)
    return [changed.findings, changed.impression] != [findings, impression]
  }

  private mutating func advance(to version: ReportVersion) {
    let before = [findings, impression]
    let isSignature = version.observations.allSatisfy { $0.role == .comment } && version.scope != .report
    let settled = waiting.filter { $0.document == version.document || version.scope == .report }
    waiting.removeAll { $0.document == version.document || version.scope == .report }
    // Of several drafts of an addendum, only the last is signed.
    if isSignature, let draft = settled.last(where: { !$0.observations.isEmpty }) { apply(draft) }
    apply(version)
    if isSigned, isSignature, version.observations.isEmpty, settled.isEmpty, version.status == .amended {
      correctionNotice = "Correction without text. The text is that of the version before."
    }
    // A signed text never changes unmarked, although some senders call every version final.
    let followsSigned = isSigned ? before != [findings, impression] : finalizedAt != nil
    if version.status == .amended || (version.status.isSigned && followsSigned) { amendedAt = version.at }
    status = amendedAt != nil && version.status.isSigned ? .amended : version.status
    if isSigned { finalizedAt = finalizedAt ?? version.at }
  }

  private mutating func apply(_ version: ReportVersion) {
    var given = version.observations
    let body = observations.filter(\.isBody)
    // Some senders mark an addendum only by its first word.
    let isAddendum = given.first { $0.isReading && !$0.text.isEmpty }?.opensAddendum == true
    if isSigned, version.scope == .unsigned, given[.impression].isEmpty, isAddendum {
      given = given.map { $0.isReading && !$0.text.isEmpty ? Observation(role: .addendum, text: $0.text) : $0 }
    }
    if !isSigned, version.scope != .observations {
      observations = []
    } else if version.scope == .report || isRewrite(given) {
      (observations, correctionNotice, isShortened) = (observations[.addendum], nil, false)
    }
    correct(given.filter { $0.isBody || $0.role == .document })
    addComments(given[.comment])
    for addendum in given[.addendum] { add(addendum) }
    let isExtended = version.status == .amended && body != observations.filter(\.isBody)
    if !observations[.document].isEmpty, isExtended || !body.allSatisfy(observations.contains) {
      outdated = observations[.document]
    }
    outdated.removeAll(where: given.contains)
    endsWithWithdrawal = !given.isEmpty && given.allSatisfy(\.text.isEmpty)
  }

  /// Whether this is the whole report, under a code that the report did not have.
  private func isRewrite(_ given: [Observation]) -> Bool {
    // Beside these, a text without a name may be no more than a signature.
    let isAside = given.contains { [.addendum, .named, .background, .findings].contains($0.role) }
    return given.contains { new in
      !new.text.isEmpty && ((new.role == .report && !isAside) || new.impressionStart != nil)
        && !observations.contains { new.hasCode(of: $0) || ($0.role == .inherited && new.impressionStart == nil) }
    }
  }

  /// Each observation takes the place of the one that it replaces.
  private mutating func correct(_ given: [Observation]) {
    let hasInnerImpression = given.contains { $0.impressionStart != nil }
    let splitsReport = given[.findings].text != nil && observations[.findings].isEmpty
    // A sender that repeats an unchanged line of a text sends all its lines.
    let repeated = given.filter { !$0.isNamed && observations.contains($0) }
    var (result, unplaced, keepsText) = ([Observation](), given, false)
    for old in observations {
      let isResent = repeated.contains { $0.hasCode(of: old) }
      func succeeds(_ new: Observation) -> Bool { isResent ? new.hasCode(of: old) : new.replaces(old) }
      if given.contains(where: succeeds) {
        result += unplaced.filter(succeeds)
        unplaced.removeAll(where: succeeds)
      } else if !(old.role == .impression && hasInnerImpression), !(old.role == .report && splitsReport) {
        result.append(marked(old, after: given))
        keepsText = keepsText || old.isReading
      }
    }
    let before = observations.filter(\.isBody)
    observations = (result + unplaced).filter { !$0.text.isEmpty }
    if isSigned, omitsLines(of: before, given) { isShortened = true }
    if !keepsText {
      correctionNotice = nil
    } else if isSigned, before != observations.filter(\.isBody) {
      correctionNotice = "Partly corrected. The rest of the text was written before the correction."
    }
  }

  /// The sender may have deleted those lines, or sent only the changed ones.
  private func omitsLines(of before: [Observation], _ given: [Observation]) -> Bool {
    var seen: Set<[String]> = []
    return given.filter { $0.isBody && seen.insert([$0.role.rawValue, $0.code]).inserted }.contains { new in
      func lines(_ all: [Observation]) -> Int { all.filter(new.hasCode).text?.split(separator: "\n").count ?? 0 }
      return lines(observations) < lines(before) && !given.contains { new.hasCode(of: $0) && $0.text.isEmpty }
    }
  }

  /// A correction may concern a part of a text that cannot be cut out safely.
  private func marked(_ old: Observation, after given: [Observation]) -> Observation {
    var kept = old
    if !given[.impression].allSatisfy(observations.contains), !old.text.contains(Self.impressionMark),
      let start = old.impressionStart
    {
      kept.text.insert(contentsOf: Self.impressionMark, at: start)
    }
    if old.role == .inherited, given.contains(where: \.isFinding), !old.text.hasPrefix(Self.inheritedMark) {
      kept.text = "\(Self.inheritedMark)\(kept.text)\n[End of the earlier text.]"
    }
    return kept
  }

  /// Comments have no identity. A new one may correct an old one or add to it, so the old one stays, marked.
  private mutating func addComments(_ comments: [Observation]) {
    guard !comments.isEmpty else { return }
    observations.removeAll(where: comments.contains)
    for place in observations.indices where observations[place].role == .comment {
      if observations[place].text.hasPrefix("Comment") {
        observations[place].text = "Earlier c\(observations[place].text.dropFirst())"
      }
    }
    observations += comments
  }

  private mutating func add(_ addendum: Observation) {
    guard !addendum.text.isEmpty else {
      let isKnown = observations.contains(where: addendum.replaces)
      let withdrawal = isKnown ? addendum : Observation(role: .addendum, part: addendum.part)
      return observations.removeAll(where: withdrawal.replaces)
    }
    // Many senders repeat the earlier addenda with each new one.
    if observations[.addendum].contains(where: { $0.text == addendum.text }) { return }
    observations.removeAll { $0.role == .addendum && "\n\(addendum.text)\n".contains("\n\($0.text)\n") }
    observations.append(addendum)
  }
}
