/// Finds where the statements of a sentence begin.
extension ReportSentence {
  /// Tells the joints of a list from those that begin a new statement.
  mutating func markClauses() {
    var seen: Cues = []
    for index in words.indices {
      if self[index].has(any: [.comma, .and, .with]), beginsClause(index, after: seen) {
        words[index].cues.add([.stop])
      }
      if words[index].lead.hasBullet, self[index].has(.affirms), !seen.has(any: [.doubts, .supposes]) {
        words[index].cues.add([.stop])
      }
      if beginsAdvice(index) { words[index].cues.add([.stop]) }
      if seen.has(.denies), namesKnownTerm(after: index) { words[index].cues.add([.stop, .weak]) }
      if self[index].has(.stop), !self[index].has(.weak) { seen = [] }
      if self[index].has(.denies) { seen.remove([.or, .comma]) }
      if stem(index) == ":", seen.has(.deniesBefore) { seen = [.denies] }
      // "Negative" has not ended the statement in "negative study for fracture and dislocation".
      if isFinding[index] && seen.has(any: .forward) || self[index].has(any: .forward) { seen.remove(.backward) }
      if !self[index].has(.attaches) { seen.add(self[index].has(.stop) ? self[index].without([.comma]) : self[index]) }
    }
  }

  /// "Aneurysm - further evaluation is recommended". In "aneurysm - should be excluded", the advice has no subject.
  private func beginsAdvice(_ index: Int) -> Bool {
    let isSetOff = words[index].lead.hasBullet || [",", ":"].contains(stem(index - 1))
    guard index > 0, isSetOff, !self[index].has(any: .backward + .joints + [.modal, .verb]) else { return false }
    let rest = following(index, until: [.stop])
    let isAdvised = rest.contains { ["recommended", "advised"].contains(words[$0].stem) }
    let doubtsFinding = rest.contains { isFinding[$0] || ["exclud", "confirm", "rul"].contains(words[$0].stem) }
    return isAdvised && !doubtsFinding
  }

  /// "No calcification within the nodule" takes the nodule for granted.
  private func namesKnownTerm(after index: Int) -> Bool {
    guard self[index].has(.preposition), !["of", "for"].contains(stem(index)) || self[index - 1].has(.complication),
      index + 1 < words.count, words[index + 1].lead.hasArticle
    else { return false }
    let noun = following(index + 1, until: .joints).first {
      isTerm[$0] || placeAt[$0] == nil && !self[$0].has(any: .sides + [.affirms])
    }
    return noun.map { isTerm[$0] } ?? false
  }

  private func beginsClause(_ joint: Int, after seen: Cues) -> Bool {
    let next = joint + words[joint].cueLength
    guard next < words.count, joint > 0, !self[joint - 1].has(any: .forward) else { return false }
    if seen.has(.deniesBefore) || seen.has(any: .backward) && !seen.has(any: [.denies, .doubts]) { return true }
    let subject = following(next, until: .joints + [.verb])
    if self[subject.upperBound].has(.verb), !subject.isEmpty, !["which", "that"].contains(words[next].stem),
      !self[joint].has(.with) || !seen.has(any: .forward)
    {
      let stands =
        placeAt[subject.upperBound - 1] != nil && !subject.contains { isFinding[$0] }
        || cues(at: following(subject.upperBound, until: .joints).prefix(2)).has(.affirms)
      let isParticiple = stem(subject.upperBound) == "demonstrated"
      let mayEndList =
        seen.has(.differential) || seen.has(.denies) && (isParticiple || seen.has(.comma) && !seen.has(.or))
      if seen.has(.verb) && !mayEndList || seen.has(.denies) && stands { return true }
    }
    guard seen.has(.denies), !seen.has(.differential) else { return false }
    if self[next].has(.doubts) { return self[joint].has(.with) || !self[next].has(.infers) }
    if seen.has(.ended), self[joint].has(.and) { return false }
    if seen.has(.ended), self[joint].has(.with), !self[joint].has(.denies) { return true }
    return endsDeniedList(at: joint, next: next, after: seen)
  }

  /// "No pneumothorax, small effusion", but not "no fracture, dislocation, large effusion".
  private func endsDeniedList(at joint: Int, next: Int, after seen: Cues) -> Bool {
    let isOpen = !seen.has(.or)
    let joinsAttributes = self[joint - 1].has(any: [.affirms, .course, .narrows, .position]) && !isTerm[joint - 1]
    if joinsAttributes || isOpen && seen.has(.comma) && !self[joint].has(.with) { return false }
    if cues(at: following(next, until: [.stop, .verb, .denies, .doubts])).has(.or) { return false }
    let attributes = following(next, until: .joints + [.verb, .preposition]).prefix(3)
    let affirms = attributes.contains {
      self[$0].has(.affirms) && !["a", "an"].contains(stem($0)) && !(isOpen && self[$0].has(.narrows))
    }
    if affirms || self[joint].has(.with) { return affirms }
    return !isOpen && (self[next].has(any: .sides) || words[next].isNumber || words[next].lead.hasArticle)
  }
}
