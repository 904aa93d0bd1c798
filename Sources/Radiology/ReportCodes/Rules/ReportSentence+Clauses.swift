/// These steps settle the roles that depend on the words around a cue.
extension ReportSentence {
  /// "?fracture", and "atelectasis or pneumonia".
  mutating func markDoubts() {
    for index in words.indices {
      if stem(index) == "?" { words[index].cues = [.doubts, .doubtsBefore] }
      guard stem(index) == "or", index > 0, isTerm[index - 1] else { continue }
      if following(index + 1, until: .joints).contains(where: { isTerm[$0] }) { words[index].cues.add([.alternative]) }
    }
  }

  /// "Pneumothorax: no".
  mutating func markAnswers() {
    for index in words.indices.dropFirst() where self[index].has(.answersNo) {
      let end = index + words[index].cueLength
      let isAnswer = [":", "?"].contains(stem(index - 1)) || words[index].lead.hasBullet || isTerm[index - 1]
      let beginsLabel = following(end, until: .joints).prefix(3).contains { stem($0) == ":" }
      guard isAnswer, [nil, ".", ",", ";"].contains(stem(end)) || beginsLabel else { continue }
      (words[index - 1].cues, words[index].cues) = ([], [.deniesBefore])
      if end < words.count { words[end].cues.add([.stop]) }
    }
  }

  /// "Resolved effusion" looks forward, and "effusion resolved" looks back.
  mutating func chooseDirections() {
    for index in words.indices where self[index].has(any: .forward) && self[index].has(any: .backward) {
      let ends: Cues = self[index].has(.doubts) ? [.comma, .stop, .denies] : .joints + [.preposition, .verb]
      let next = following(index + 1, until: ends)
      let hasTerm = next.contains { isTerm[$0] }
      // In "granuloma, likely benign", the doubt is not about the granuloma.
      let hasObject =
        self[index].has(.doubts)
        && next.dropFirst(words[index].cueLength - 1).prefix(1).contains {
          words[$0].stem != "." && !self[$0].has(any: [.preposition, .and] + .sides)
        }
      words[index].cues.remove(hasTerm || hasObject ? .backward : .forward)
    }
  }

  /// Tells the joints of a list from those that begin a new statement.
  mutating func markClauses() {
    var seen: Cues = []
    for index in words.indices {
      if self[index].has(any: [.comma, .and, .with]), beginsClause(index, after: seen) {
        words[index].cues.add([.stop])
      }
      if words[index].lead.hasBullet, self[index].has(.affirms) { words[index].cues.add([.stop]) }
      if seen.has(.denies), namesKnownTerm(after: index) { words[index].cues.add([.stop]) }
      if self[index].has(.stop) { seen = [] }
      if self[index].has(.denies) { seen.remove([.or]) }
      seen.add(self[index])
    }
  }

  /// "No calcification within the nodule" takes the nodule for granted.
  private func namesKnownTerm(after index: Int) -> Bool {
    self[index].has(.preposition) && (stem(index) != "of" || self[index - 1].has(.complication))
      && index + 1 < words.count && words[index + 1].lead.hasArticle
      && following(index + 1, until: .joints + [.preposition, .doubts, .verb]).contains { isTerm[$0] }
  }

  private func beginsClause(_ joint: Int, after seen: Cues) -> Bool {
    let next = joint + words[joint].cueLength
    guard next < words.count, !self[joint - 1].has(.denies) else { return false }
    if seen.has(any: .backward) { return true }
    let subject = following(next, until: .joints + [.verb])
    if self[subject.upperBound].has(.verb), !subject.isEmpty, words[next].stem != "which" {
      let stands =
        placeAt[subject.upperBound - 1] != nil
        || cues(at: following(subject.upperBound, until: .joints).prefix(2)).has(.affirms)
      if seen.has(.verb) || seen.has(.denies) && stands { return true }
    }
    guard seen.has(any: [.denies, .doubts]), !seen.has(.differential) else { return false }
    if self[next].has(.doubts) { return self[joint].has(.with) || !self[next].has(.infers) }
    if self[joint].has(.with), !self[joint].has(.denies), seen.has(.ended) { return true }
    let listGoesOn = cues(at: following(next, until: [.stop, .verb, .with, .denies, .doubts])).has(.or)
    let affirms =
      self[next].has(any: .sides + [.historyNear]) || words[next].isNumber || cues(at: subject.prefix(3)).has(.affirms)
    return !listGoesOn && (affirms || words[next].lead.hasArticle)
  }
}
