/// The cues that act on a term through the build of its sentence, whatever stands between them.
struct CueFrames {
  private static let attributesMax = 4

  private let sentence: ReportSentence
  /// For each word.
  private(set) var acting: [Cues]

  init(_ sentence: ReportSentence) {
    self.sentence = sentence
    acting = Array(repeating: sentence.allCues.has(.narrates) ? [.requestHeading] : [], count: sentence.words.count)
    markEarlierStudies()
    markAttachedWords()
    markLabel()
    markMimics()
    add([.digresses], to: Digressions(sentence).words)
  }

  private mutating func add(_ cues: Cues, to indices: some Sequence<Int>) {
    for index in indices { acting[index].add(cues) }
  }

  /// "The prior CT showed a nodule" says nothing of today.
  private mutating func markEarlierStudies() {
    let beginsClause = { [sentence] (index: Int) in
      sentence[index].has(.stop) && !sentence[index].has(any: [.weak, .pastTense])
    }
    for clause in sentence.words.indices.split(whereSeparator: beginsClause) {
      let cues = sentence.cues(at: clause)
      let isPast = cues.has(.pastTense)
      let isQuote = isPast || clause.contains { sentence.stem($0) == ":" }
      guard let first = clause.first(where: { sentence[$0].has(.earlier) || isQuote && isDatedStudy($0) }),
        !cues.has(any: [.compares, .deniesBefore])
      else { continue }
      let isToday = { [sentence] (index: Int) in sentence[index].has(.verb) && !sentence[index].has(.pastTense) }
      if cues.has(.lasts), !isPast || clause.contains(where: isToday) { continue }
      // In "a nodule of 8 mm, previously 6 mm" and "there is a nodule that was seen before", the finding comes first.
      let opening = clause.lowerBound - 1..<first
      let stands =
        opening.contains { isToday($0) || sentence[$0].has(.comma) && $0 > clause.lowerBound } || cues.has(.lasts)
      add([.historyBefore], to: clause.filter { sentence.isFinding[$0] && ($0 > first || !stands) })
    }
  }

  /// "CT of 3/4/2005".
  private func isDatedStudy(_ index: Int) -> Bool {
    sentence[index].has(.modality)
      && sentence.following(index, until: [.verb]).contains {
        isYear($0)
          || sentence.words[$0].isNumber && sentence.stem($0 + 1) == "/" && sentence.stem($0 + 3) == "/"
      }
  }

  private func isYear(_ index: Int) -> Bool { (1950...2099).contains(sentence.stem(index).flatMap { Int($0) } ?? 0) }

  /// "Non-dilated", "normal kyphosis" and "stroke protocol".
  private mutating func markAttachedWords() {
    for (term, _) in sentence.terms {
      if ["non", "pseudo"].contains(sentence.stem(term.lowerBound - 1)) { add([.denies], to: term) }
      guard sentence.isFinding[term.lowerBound] else { continue }
      if isCalledNormal(term) { add([.supposes], to: term) }
      if sentence.stem(term.lowerBound - 1) == "post" { add([.historyBefore], to: term) }
      if sentence[term.upperBound].has(.attaches) {
        add(sentence[term.upperBound].only(.backward + [.purpose]), to: term)
      }
      let attributes = sentence.preceding(term.lowerBound, until: .joints + [.verb]).prefix { !sentence.isTerm[$0] }
      let next = term.upperBound + (sentence[term.upperBound].has(any: [.verb, .comma]) ? 1 : 0)
      let predicate = sentence.endsSegment(min(next + 1, sentence.words.count)) ? [next] : []
      if (attributes + predicate).contains(where: { sentence.stem($0) == "borderlin" }) { add([.doubts], to: term) }
      let isOver = isOldInfarct(term) || isHealedFracture(term) || predicate.contains(where: isYear)
      if isOver { add([.historyBefore], to: term) }
      if isRiskOfFracture(term) || isWeight(term) { add([.supposes], to: term) }
    }
  }

  /// "Normal dorsal kyphosis" and "a physiological amount of fluid", but not "normal liver, small cyst".
  private func isCalledNormal(_ term: Range<Int>) -> Bool {
    let attributes = sentence.preceding(term.lowerBound, until: .joints + [.verb, .affirms]).prefix(Self.attributesMax)
    return attributes.prefix { !sentence.isTerm[$0] && sentence.words[$0 + 1].lead.lineEnds == 0 }.contains {
      ["normal", "physiologic", "physiological"].contains(sentence.stem($0))
    }
  }

  /// A chronic infarct is a scar, in any organ.
  private func isOldInfarct(_ term: Range<Int>) -> Bool {
    let noun = sentence.words[term.upperBound - 1].stem
    let isIschemicSpot =
      sentence.stem(term.upperBound - 2) == "ischemic" && ["lesion", "focus", "foci", "area"].contains(noun)
    guard noun.hasPrefix("infarct") || isIschemicSpot else { return false }
    let course = sentence.description(of: term).map { sentence.words[$0].stem }
    return course.contains("chronic") && !course.contains { $0.hasSuffix("acut") }
  }

  /// "Consolidated" is a finding in the lung, but a consolidated fracture has healed.
  private func isHealedFracture(_ term: Range<Int>) -> Bool {
    guard sentence.stem(term.upperBound - 1) == "fractur" else { return false }
    let around =
      sentence.preceding(term.lowerBound, until: .joints) + sentence.following(term.upperBound, until: [.stop])
    return around.contains { sentence.stem($0) == "consolidated" }
  }

  /// "Mass: 180 g" is the weight of the heart's muscle.
  private func isWeight(_ term: Range<Int>) -> Bool {
    sentence.stem(term.upperBound - 1) == "mass"
      && sentence.following(term.upperBound, until: []).prefix(Self.attributesMax).contains { sentence.stem($0) == "g" }
  }

  /// "Hip fracture: 1.2%".
  private func isRiskOfFracture(_ term: Range<Int>) -> Bool {
    let rest = sentence.following(term.upperBound, until: .joints).prefix(3)
    return sentence.stem(term.upperBound - 1) == "fractur"
      && rest.contains {
        sentence.stem($0) == "%" && (sentence.endsSegment($0 + 1) || sentence.words[$0 + 1].isCapitalised)
      }
  }

  /// "A defect, which is mostly due to breast attenuation artifact".
  private mutating func markMimics() {
    for index in sentence.words.indices where sentence[index].has(.mimic) {
      let before = sentence.preceding(index, until: [.denies, .digresses])
      let link = before.prefix { !sentence.isFinding[$0] }
      let cues = sentence.cues(at: link)
      guard cues.has(any: [.verb, .doubts, .describes]), !cues.has(.observes) || cues.has(any: [.doubts, .describes]),
        !link.contains(where: { sentence.words[$0].stem.hasPrefix("limit") })
      else { continue }
      add([.doubts], to: before.dropFirst(link.count).prefix { !sentence[$0].has(any: .joints) })
    }
  }

  /// In a template, the answer decides: "Effusion: not significant", "Fracture: possible", and "Mass:" alone.
  private mutating func markLabel() {
    guard let end = sentence.labelEnd else { return }
    let answer = sentence.following(end + 1, until: [.comma, .stop]).prefix { sentence.stem($0) != "." }
    var opening = sentence.cues(at: answer.prefix(2))
    if sentence[end + 1].has(.verb) { opening.add(sentence[end + 3]) }
    let label = (0..<end).filter { sentence.isFinding[$0] }
    if answer.isEmpty && !opening.has(.verb) && end + 1 == sentence.words.count { add([.supposes], to: label) }
    if opening.has(any: .sides), sentence.allCues.side == .bilateral { return }
    if opening.has(any: [.denies, .deniesBefore, .answersNo, .normal]) { add([.denies], to: label) }
    add(opening.only([.doubts, .supposes, .historyNear, .history]), to: label)
  }
}
