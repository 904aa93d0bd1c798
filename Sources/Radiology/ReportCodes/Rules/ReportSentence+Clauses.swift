/// These steps settle the roles that depend on the words around a cue.
extension ReportSentence {
  /// "Pneumothorax: no", "pneumonia?" and "?fracture".
  mutating func markTemplates() {
    for index in words.indices {
      let end = index + words[index].cueLength
      if words[index].stem == "?" { words[index].cues = [.doubts, .doubtsBefore] }
      guard index > 0, self[index].has(.answersNo) else { continue }
      let isAnswer = [":", "?"].contains(words[index - 1].stem) || words[index].lead.hasBullet || isTerm[index - 1]
      let beginsLabel = following(end, until: .joints).prefix(3).contains { words[$0].stem == ":" }
      guard isAnswer, end == words.count || [".", ",", ";"].contains(words[end].stem) || beginsLabel else { continue }
      words[index].cues = [.deniesBefore]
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
      if self[index].has(.stop) { seen = [] }
      if self[index].has(.denies) { seen.remove([.or]) }
      seen.add(self[index])
    }
  }

  private func beginsClause(_ joint: Int, after seen: Cues) -> Bool {
    let next = joint + words[joint].cueLength
    guard next < words.count else { return false }
    if seen.has(any: .backward) { return true }
    let subject = following(next, until: .joints + [.verb])
    if self[subject.upperBound].has(.verb), !subject.isEmpty, words[next].stem != "which" {
      if seen.has(.verb) || seen.has(.denies) && placeAt[subject.upperBound - 1] != nil { return true }
    }
    guard seen.has(any: [.denies, .doubts]) else { return false }
    if self[next].has(.doubts) { return self[joint].has(.with) || !self[next].has(.infers) }
    if self[joint].has(.with), !self[joint].has(.denies), seen.has(.ended) { return true }
    let listGoesOn = cues(at: following(next, until: [.stop, .verb, .with, .denies, .doubts])).has(.or)
    let affirms = self[next].has(any: .sides + [.affirms, .historyNear]) || words[next].isNumber
    return !listGoesOn && (affirms || words[next].lead.hasArticle)
  }
}
