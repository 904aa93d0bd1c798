/// These steps settle the roles that depend on the words around a cue.
extension ReportSentence {
  /// A finding further from a slash is no rival of the one before it.
  private static let rivalWordsMax = 3
  private static let abbreviationLettersMax = 3

  /// "?fracture", and "atelectasis or pneumonia".
  mutating func markDoubts() {
    for index in words.indices {
      if stem(index) == "?" { words[index].cues = [.doubts, .doubtsBefore] }
      // A box at the end of a line belongs to the words before it.
      if stem(index) == "☐", index + 1 == words.count || words[index + 1].lead.lineEnds > 0 {
        words[index].cues = [.supposes, .supposesBefore]
      }
      if isMonthOfMay(index) { words[index].cues = [] }
      if self[index].has(.generalizes), namesOnlyDiseases(after: index) { words[index].cues.add([.doubts]) }
      if weighsFindings(at: index) { words[index].cues.add([.alternative]) }
      guard self[index].has(.or), index == 0 || offersChoice(at: index) else { continue }
      words[index].cues.add([.alternative])
    }
  }

  /// "14 May" and "May 14".
  private func isMonthOfMay(_ index: Int) -> Bool {
    guard index > 0, stem(index) == "may", words[index].isCapitalised, !words[index].isInCapitals else { return false }
    return words[index - 1].isNumber || words.dropFirst(index + 1).first?.isNumber == true
  }

  /// "More atelectasis than pneumonia", and "abscess (favored) over hematoma".
  private func weighsFindings(at index: Int) -> Bool {
    guard index > 0, index + 1 < words.count, isFinding[index + 1] else { return false }
    if stem(index) == "than" { return isFinding[index - 1] }
    return stem(index) == "over" && stem(index - 1) == ")" && self[index - 2].has(.doubts)
  }

  /// "This is seen in cirrhosis", but not "fluid is seen in the pelvis" or "a cyst is seen with calcification".
  private func namesOnlyDiseases(after index: Int) -> Bool {
    let next = index + words[index].cueLength
    guard index > 0, next < words.count, !preceding(index, until: []).contains(where: { isFinding[$0] }) else {
      return false
    }
    return !words[next].lead.hasArticle && (isFinding[next] || placeAt[next] == nil && !self[next].has(any: .sides))
  }

  /// The other choice may be a word that no table has. "Two or three" and "left or right" doubt no finding.
  private func offersChoice(at joint: Int) -> Bool {
    if stem(joint) == "/" { return slashOffersChoice(at: joint) }
    let next = joint + words[joint].cueLength
    if isFinding[joint - 1] || next == words.count { return true }
    let joinsAttributes = self[joint - 1].has(any: .sides + [.affirms, .course, .position, .preposition, .modality])
    return !joinsAttributes && !words[joint - 1].isNumber && !(placeAt[joint - 1] != nil && placeAt[next] != nil)
  }

  /// "Fluid in the pleural cavity / atelectasis", but not "L4/5", "T2/FLAIR" or "frontal/parietal".
  private func slashOffersChoice(at slash: Int) -> Bool {
    let after = following(slash + 1, until: .joints)
    if isTerm[slash - 1] { return after.contains { isTerm[$0] } }
    guard let next = after.first, isWholeWord(slash - 1), isWholeWord(next) else { return false }
    let joinsAnatomy = placeAt[slash - 1] != nil && placeAt[next] != nil
    if joinsAnatomy || self[slash - 1].has(any: .sides + [.affirms, .course, .position]) { return false }
    let followsFinding = preceding(slash, until: .joints).contains { isFinding[$0] }
    return isFinding[next] || followsFinding && after.prefix(Self.rivalWordsMax).contains { isFinding[$0] }
  }

  private func isWholeWord(_ index: Int) -> Bool {
    words[index].stem.count > Self.abbreviationLettersMax && words[index].stem.allSatisfy(\.isLetter)
  }

  /// A masked word may have been "no" or "likely", unless it stands where only a noun or a date can.
  mutating func markMasks() {
    for index in words.indices where stem(index) == ReportWord.mask {
      let isObject = words[index].lead.hasArticle || self[index - 1].has(any: [.preposition, .compares])
      let isSubject = index == 1 && placeAt[0] != nil && ["is", "are"].contains(stem(2))
      if isObject && endsSegment(index + 1) || isSubject || isTerm[index] || self[index - 1].has(.denies) { continue }
      if following(index + 1, until: [.comma, .stop]).contains(where: { isFinding[$0] }) || index == 0 {
        words[index].cues.add([.supposes])
      }
      let endsClause = [nil, ".", ",", ";", ")"].contains(stem(index + 1))
      let followsSubject = index > 0 && (isFinding[index - 1] || [",", "(", ":"].contains(stem(index - 1)))
      let isPredicate = self[index - 1].has(.verb) && !self[index - 1].has(.stop) && !self[index].has(.supposes)
      let precedesSeen = self[index + 1].has(.filler) && !self[index - 1].has(any: .joints) && !isObject
      if endsClause && followsSubject || isPredicate || precedesSeen { words[index].cues.add([.supposesBefore]) }
    }
  }

  /// "Pneumothorax: no".
  mutating func markAnswers() {
    for index in words.indices.dropFirst() where self[index].has(.answersNo) {
      let end = index + words[index].cueLength
      let isAnswer = [":", "?"].contains(stem(index - 1)) || words[index].lead.hasBullet || isTerm[index - 1]
      let beginsLabel =
        following(end, until: .joints).prefix(3).contains { stem($0) == ":" }
        || stem(index) == "none" && end < words.count && words[end].isCapitalised && words[index].cueLength == 1
      guard isAnswer, [nil, ".", ",", ";"].contains(stem(end)) || beginsLabel else { continue }
      words[index - 1].cues = []
      words[index].cues = [.deniesBefore]
      if end < words.count { words[end].cues.add([.stop]) }
    }
  }

  /// "Resolved effusion" looks forward, and "effusion resolved" looks back. If in doubt, a cue does both.
  mutating func chooseDirections() {
    for index in words.indices where self[index].has(any: .forward) && self[index].has(any: .backward) {
      if self[index].has(.attaches) { continue }
      let next = index + words[index].cueLength
      let isDoubt = self[index].has(any: [.doubts, .supposes])
      let ends: Cues = isDoubt ? [.comma, .stop, .denies] : .joints + [.preposition, .verb]
      let hasTerm = following(next, until: ends).contains { isTerm[$0] || isFinding[$0] }
      // In "granuloma, likely benign", the doubt is not about the granuloma.
      let goesOn = self[next].has(.describes) || !endsSegment(next) || self[next].has(.verb) && hasTerm
      let hasObject = self[index].has(.denies) ? hasTerm : goesOn
      let hasSubject =
        self[index].has(.verb) || !isDoubt && index > 0 && (self[index - 1].has(.verb) || isTerm[index - 1])
      let isExistential = stem(index - 2) == "ther"
      let isAttribute = !isDoubt && (isExistential || ["a", "an", "of"].contains(stem(index - 1)))
      if hasObject && (!hasSubject || isExistential) || isAttribute { words[index].cues.remove(.backward) }
    }
  }

  /// "Pneumonia is possible, as is edema".
  mutating func markLikewise() {
    for index in words.indices where self[index].has(.likewise) {
      let said = cues(at: preceding(index, until: []).prefix { !isFinding[$0] }.filter { !self[$0].has(.attaches) })
      if said.has(.doubtsBefore) { words[index].cues.add([.doubts]) }
      if said.has(any: [.deniesBefore, .supposesBefore, .historyBefore]) { words[index].cues.add([.supposes]) }
    }
  }

  /// No list has all ways to say "is not redemonstrated" or "could look like this". So the subject of a denial or a
  /// modal verb is unsettled, unless the predicate is known to leave it standing.
  mutating func markUnsettledSubjects() {
    for index in words.indices.dropFirst() where self[index].has(.modal) && !self[index].has(any: .backward) {
      let predicate = following(index + 1, until: .joints)
      if cues(at: predicate.prefix(4)).has(.describes) { continue }
      let isDenial = self[index].has(.denies) || self[index + 1].has(.denies)
      let isAuxiliary = self[index - 1].has(.verb)
      if self[index].has(.denies), !isAuxiliary, predicate.contains(where: { isFinding[$0] }) { continue }
      let subject = index - (isAuxiliary ? 2 : 1)
      let isRelative = ["which", "that", "ther"].contains(stem(subject)) || self[subject].has(any: .joints)
      if isRelative && !isDenial || self[index - 1].has(.modal) { continue }
      words[index].cues.add([isDenial || !self[index].has(.doubts) ? .supposesBefore : .doubtsBefore])
    }
  }

  /// In the same way, "has involuted" and "was extracted" put their subject in the past, unlike "has grown".
  mutating func markPastSubjects() {
    for index in words.indices.dropFirst() where ["has", "have", "was", "were"].contains(stem(index)) {
      let predicate = following(index + 1, until: .joints + [.preposition]).prefix(3).prefix { !isFinding[$0] }
      guard words[index].cueLength == 1, !cues(at: predicate).has(any: .forward + .backward + [.lasts]),
        let participle = predicate.first(where: { words[$0].stem.hasSuffix("ed") }), endsSegment(participle + 1),
        !self[participle].has(any: [.describes, .observes, .filler, .verb, .formality, .affirms, .course])
      else { continue }
      words[index].cues.add([.historyBefore])
    }
  }
}
