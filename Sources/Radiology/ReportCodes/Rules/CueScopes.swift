/// The cues that act on each word of a sentence. One pass runs forward, and one runs back.
struct CueScopes {
  private static let wholeClause: Cues = [.advises, .compares]
  private static let endsAlternative: Cues = [.and, .comma, .with, .verb]

  private var acting: [Cues] = []

  init(_ sentence: ReportSentence) {
    passForward(sentence)
    passBack(sentence)
  }

  subscript(index: Int) -> Cues { acting[index] }

  private mutating func passForward(_ sentence: ReportSentence) {
    var open: Cues = []
    /// What was open before a parenthesis.
    var outside: Cues?
    for index in sentence.words.indices {
      let cues = sentence[index]
      // "If there is" and "mother, who" go on.
      if cues.has(.stop) {
        open =
          sentence.stem(index) == "who"
          ? open.only([.relative]) : open.only(sentence[index - 1].only([.supposes]))
      }
      if cues.has(any: .joints + [.verb]) { open.remove([.historyNear]) }
      if cues.has(any: [.with, .verb, .supposes, .doubts]) { open.remove([.history]) }
      if cues.has(.supposes) { open.remove([.relative, .denies]) }
      if cues.has(any: Self.endsAlternative) { open.remove([.alternative]) }
      if sentence.stem(index) == "(" { outside = acting.last.map { $0 + sentence[index - 1].only(.forward) } }
      if sentence.stem(index) == ")" { open = outside.take() ?? open }
      acting.append(open)
      open.add(cues.only(.forward + Self.wholeClause + [.alternative]))
    }
  }

  private mutating func passBack(_ sentence: ReportSentence) {
    var open: Cues = []
    var (hasSubject, isList) = (false, false)
    for index in sentence.words.indices.reversed() {
      let cues = sentence[index]
      acting[index].add(open)
      hasSubject = hasSubject || sentence.isTerm[index]
      isList = isList || cues.has(any: [.and, .or])
      let isAside =
        !hasSubject
        && (sentence[index + 1].has(any: .backward) || sentence.stem(index + 1) == "which")
      if cues.has(.with) || cues.has(.comma) && !isList && !isAside || hasSubject && cues.has(any: [.verb, .doubts]) {
        open = open.only(Self.wholeClause)
      }
      if cues.has(any: Self.endsAlternative) { open.remove([.alternative]) }
      if cues.has(any: .backward + [.alternative]) { (hasSubject, isList) = (false, false) }
      open.add(cues.only(.backward + [.advises, .alternative]))
      if cues.has(.stop) { open = [] }
    }
  }
}

/// What the cues on a word, together with the heading of its section, say about a concept.
extension Cues {
  func certainty(of kind: Concept.Kind) -> Certainty {
    if kind == .anatomy { return .present }
    if has(any: [.supposes, .supposesBefore]), kind == .finding, !has(.denies) { return .hypothetical }
    if has(any: [.denies, .deniesBefore]) { return .absent }
    if kind != .finding { return has(any: [.advises, .adviceHeading, .supposes]) ? .hypothetical : .present }
    if has(any: [.requestHeading, .adviceHeading]), !isHistorical(kind), !isOtherPerson { return .hypothetical }
    return has(any: [.doubts, .doubtsBefore, .alternative]) ? .uncertain : .present
  }

  func isHistorical(_ kind: Concept.Kind) -> Bool {
    kind != .anatomy && has(any: [.history, .historyNear, .historyBefore, .pastHeading])
      || kind == .procedure && has(any: [.compares, .comparisonHeading])
  }

  var isOtherPerson: Bool { has(any: [.relative, .relativeBefore, .familyHeading]) }

  var side: Side? {
    if has(.bilateral) || has(.left) && has(.right) { return .bilateral }
    return has(.left) ? .left : has(.right) ? .right : nil
  }
}
