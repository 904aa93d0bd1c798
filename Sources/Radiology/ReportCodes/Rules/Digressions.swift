/// Finds the words of a sentence that talk about a finding without saying that the images show it.
///
/// Descriptions of images use few everyday words and few predicates. Advice, consent, legends and reasoning use the rest.
struct Digressions {
  /// A predicate or an answer with one of these roles leaves its finding standing.
  private static let standing: Cues =
    .sides + .forward + .backward + [
      .stands, .describes, .observes, .filler, .affirms, .course, .lasts, .verb, .preposition, .position, .narrows,
      .landmark, .projection, .infers,
    ]

  private let sentence: ReportSentence
  private(set) var words: Set<Int> = []

  init(_ sentence: ReportSentence) {
    self.sentence = sentence
    guard sentence.isFinding.contains(true) else { return }
    for index in sentence.words.indices {
      if sentence[index].has(.digresses) || beginsDefinition(index) || callsNormal(index) {
        words.formUnion(objects(from: index))
      }
      if sentence[index].has(any: [.digresses, .condition]) || isUnknownPredicate(index) {
        words.formUnion(subjects(before: index))
      }
      if ranksFindings(index) {
        words.formUnion(sentence.preceding(index, until: .joints) + sentence.following(index, until: .joints))
      }
      if takesBackAcrossAside(index) { words.formUnion(sentence.preceding(index, until: [.stop])) }
    }
    for (term, _) in sentence.terms where !isUnderstood(term) || isRuleBySize(term) { words.formUnion(term) }
    guard let end = sentence.labelEnd else { return }
    if isGrade(0..<end) { words.formUnion(sentence.words.indices) }
    if !isAffirmingAnswer(end + 1) || isCriterion(end + 1) { words.formUnion(0..<end) }
  }

  /// They end where the sentence turns to the images: "on review, the scan shows", "as expected, mild atelectasis".
  private func objects(from start: Int) -> Range<Int> {
    (start..<sentence.following(start + 1, until: []).upperBound).prefix { index in
      let cues = sentence[index]
      let last = sentence[index - 1]
      let isEmbedded = last.has(.preposition) || ["that", "which", "when", "where"].contains(sentence.stem(index - 1))
      let turns =
        cues.has(.stop) && !cues.has(any: [.weak, .comma, .and]) && sentence.stem(index) != "who"
        || cues.has(.verb) && (cues.has(.observes) || cues.has(.infers))
        || beginsItem(index)
      return index == start || !turns || isEmbedded
    }
  }

  /// A finding that was measured or seen stands, whatever is then said about it.
  private func subjects(before end: Int) -> [Int] {
    let isCondition =
      sentence[end - 1].has(.comma) && (sentence[end].has(.condition) || [nil, "."].contains(sentence.stem(end + 1)))
    let clause = sentence.preceding(isCondition ? end - 1 : end, until: [.stop])
    let isSeen = clause.contains { sentence[$0].has(.observes) || isMeasurement($0) }
    let opening = sentence[(clause.last ?? end) - 1]
    guard !isSeen, !opening.has(.verb) else { return [] }
    let near = clause.prefix {
      !sentence[$0].has(any: [.comma, .with]) && !["which", "that"].contains(sentence.stem($0))
    }
    // "Fracture, bleeding and infection were explained".
    let isList = sentence[end - 1].has(.verb) && near.contains { sentence[$0].has(any: [.and, .or]) }
    return isList ? clause.dropFirst().prefix { !sentence[$0].has(any: [.with, .verb]) } : Array(near)
  }

  /// Nothing says that the finding in "beware of hemorrhage" was seen. So all words that may govern it must be known.
  private func isUnderstood(_ term: Range<Int>) -> Bool {
    let before = sentence.preceding(term.lowerBound, until: []).prefix {
      (!sentence[$0].has(.stop) || sentence[$0].has(.weak)) && !endsHeading($0)
    }
    let after = sentence.following(term.upperBound, until: .joints + [.preposition, .verb, .landmark, .projection])
    let predicate = sentence.following(term.upperBound, until: [.stop, .comma, .with]).filter {
      sentence[$0 - 1].has(.verb)
    }
    let isSeen =
      sentence[(before.last ?? term.lowerBound) - 1].has(.verb) || predicate.contains(where: saysSeen)
      || before.contains { sentence[$0].has(any: [.observes, .infers]) || isMeasurement($0) }
    // What stands before "mild" in "tortuous aorta, mild emphysema" has no hold on it.
    let start = before.first { beginsItem($0) }
    // Nor have the words between "mild" and its noun.
    let phrase = before.prefix { !sentence[$0].has(any: .joints + [.preposition, .verb]) }
    let attributesStart = phrase.last { isGrading($0) } ?? term.lowerBound
    let governing = before.prefix { $0 >= start ?? 0 }.filter { $0 < attributesStart }
    return isSeen || !(governing + after.prefix(1)).contains { sentence.isStrange[$0] }
  }

  /// The colon of "Final impression:", "Liver and biliary tree:" or "Ultrasound of the back of the left eye:".
  private func endsHeading(_ index: Int) -> Bool {
    if sentence.stem(index) == ":", sentence[0].has(.modality) { return true }
    return index == sentence.labelEnd
      && (0..<index).contains {
        sentence.placeAt[$0] != nil || sentence[$0].has(any: [.findingsHeading, .impressionHeading, .modality])
      }
  }

  /// "Nodules over 8 mm are biopsied".
  private func isRuleBySize(_ term: Range<Int>) -> Bool {
    let rest = sentence.following(term.upperBound, until: .joints + [.verb, .modal])
    return sentence[rest.upperBound].has(any: [.verb, .modal]) && !sentence.allCues.has(.observes)
      && rest.dropFirst().contains { sentence.words[$0].isNumber && sentence[$0 - 1].has(.threshold) }
      && !sentence.preceding(term.lowerBound, until: []).contains(where: isGrading)
  }

  private func saysSeen(_ index: Int) -> Bool {
    sentence[index].has(.observes) || sentence[index].has(.filler) && sentence.words[index].stem.hasSuffix("ed")
  }

  private func isGrading(_ index: Int) -> Bool { sentence[index].has(.affirms) && !sentence[index].has(.filler) }

  private func beginsItem(_ index: Int) -> Bool { sentence[index - 1].has(any: .joints) && isGrading(index) }

  private func isMeasurement(_ index: Int) -> Bool {
    let isLimit = sentence.cues(at: index - 2..<index).has(.threshold)
    guard sentence.words[index].isNumber, !isLimit else { return false }
    return [sentence.stem(index), sentence.stem(index + 1)].contains { unit in
      ["mm", "cm", "%"].contains { unit?.hasSuffix($0) == true }
    }
  }

  /// "Signs of colitis, such as wall thickening, are absent".
  private func takesBackAcrossAside(_ verb: Int) -> Bool {
    sentence.stem(verb - 1) == "," && sentence[verb].has(.verb) && !sentence[verb].has(.stop)
      && sentence.cues(at: verb..<verb + 2).has(any: [.deniesBefore, .doubtsBefore])
      && !sentence.cues(at: sentence.preceding(verb, until: [.stop])).has(.verb)
  }

  /// "Abscess > hematoma".
  private func ranksFindings(_ index: Int) -> Bool {
    index > 0 && sentence.words[index].lead.hasComparison && !sentence.words[index].isNumber
      && sentence.following(index, until: .joints).contains { sentence.isFinding[$0] }
      && sentence.preceding(index, until: .joints + .sides).prefix(1).contains { sentence.isFinding[$0] }
  }

  /// "Polyhydramnios: AFI > 24", but not "Stenosis: > 70%".
  private func isCriterion(_ start: Int) -> Bool {
    sentence.following(start, until: .joints + [.affirms]).dropFirst().contains {
      sentence.words[$0].lead.hasComparison && sentence.words[$0].isNumber
    }
  }

  /// "2 = occlusion".
  private func beginsDefinition(_ index: Int) -> Bool {
    sentence.words[index].lead.hasEqualSign && !sentence.words[index].isNumber
  }

  /// "The kidney is normal in terms of stones" has lost its "no".
  private func callsNormal(_ index: Int) -> Bool {
    let next = index + sentence.words[index].cueLength
    return sentence[index].has(.normal) && sentence[next].has(.preposition)
      && sentence.following(next, until: .joints + [.verb]).contains { sentence.isTerm[$0] }
  }

  /// "Appendicitis is improbable".
  private func isUnknownPredicate(_ index: Int) -> Bool {
    guard ["is", "are", "was", "were"].contains(sentence.stem(index - 1)), sentence.words[index - 1].cueLength == 1,
      sentence[index - 1].has(.verb)
    else { return false }
    let first = sentence.following(index, until: []).first {
      stands($0) || !sentence.words[$0].stem.hasSuffix("ly") && !sentence[$0].has(any: .joints)
    }
    return first.map { !stands($0) || sentence.stem($0) == "0" } ?? false
  }

  private func stands(_ index: Int) -> Bool {
    sentence[index].has(any: Self.standing) || sentence.words[index].isNumber || sentence.isTerm[index]
      || sentence.isAdjective[index] || sentence.placeAt[index] != nil
      || sentence[index].isEmpty && !sentence.isStrange[index] && sentence.words[index].stem.count > 4
        && !sentence.words[index].stem.hasSuffix("ly")
  }

  /// "Effusion: small", but not "Effusion: see below", "Effusion: 0" or "Effusion: yes/no".
  private func isAffirmingAnswer(_ start: Int) -> Bool {
    guard start < sentence.words.count else { return true }
    let isChoice = sentence[start + 1].has(.or) && (sentence[start + 2].has(.answersNo) || sentence[start + 3].has(.or))
    let opening = sentence.following(start, until: [.digresses, .modality]).prefix(3)
    return !isChoice && !["0", "indeterminat"].contains(sentence.stem(start))
      && opening.contains { stands($0) && !sentence[$0].has(.attaches) }
  }

  /// "Grade II:" begins a line of a legend.
  private func isGrade(_ label: Range<Int>) -> Bool {
    sentence[0].has(.scale) && label.count <= 3
      && !label.contains { sentence.isFinding[$0] || sentence.placeAt[$0] != nil }
  }
}
