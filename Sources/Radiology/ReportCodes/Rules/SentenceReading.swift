/// Makes the mentions of one sentence.
struct SentenceReading {
  private let sentence: ReportSentence
  private let setting: SentenceSetting
  private let vocabulary: ReportVocabulary
  private let text: [Unicode.Scalar]
  private let scopes: CueScopes

  init(_ sentence: ReportSentence, _ setting: SentenceSetting, _ vocabulary: ReportVocabulary, text: [Unicode.Scalar]) {
    self.sentence = sentence
    self.setting = setting
    self.vocabulary = vocabulary
    self.text = text
    scopes = CueScopes(sentence)
  }

  func mentions() -> [Mention] {
    var found = sentence.places.map {
      mention(of: $0.concept, at: $0.range, head: $0.range, side: sentence.side(before: $0.range))
    }
    for (term, senses) in sentence.terms where !isMereLabel(term) {
      let chooser = SenseChooser(
        term: term, senses: senses, sentence: sentence, setting: setting, vocabulary: vocabulary)
      found += chooser.choices().map { mention(of: $0, term) }
    }
    return found.sorted { $0.span.lowerBound < $1.span.lowerBound }
  }

  /// The indication counts too, since it tells of the fall.
  func remoteQualifiers() -> [Qualifier] {
    vocabulary.qualifiers.matches(in: sentence.words).filter { range, _ in
      let cues =
        scopes[range.lowerBound].without([.requestHeading, .purpose, .digresses]) + setting.list
        + setting.section.only([.pastHeading, .familyHeading, .adviceHeading])
      let isOld =
        cues.has(any: [.historyBefore, .pastHeading])
        || cues.has(.historyNear) && !sentence.cues(at: range.lowerBound - 4..<range.lowerBound).has(.stop)
      return !sentence.isTerm[range.upperBound - 1] && sentence.stem(range.lowerBound - 1) != "non"
        && cues.certainty(of: .finding) == .present && !cues.isOtherPerson && !isOld
    }.flatMap(\.values).filter { $0.isRemote && !$0.isException }
  }

  /// A qualifier counts if it is as certain as its term. One that is a spinal level must be the mention's own.
  private func qualifiers(of concept: Concept, at term: Range<Int>, place: Range<Int>?) -> Set<Qualifier> {
    let wanted = concept.qualifiers.filter { !$0.isRemote }
    guard !wanted.isEmpty else { return [] }
    let words = sentence.description(of: term)
    let certainty = scopes[term.lowerBound].certainty(of: .finding)
    let starts = words.filter { sentence.stem($0 - 1) != "non" && scopes[$0].certainty(of: .finding) == certainty }
    var wordings = starts.map { $0..<words.upperBound }
    if let place, sentence.level(at: place) != nil {
      wordings = wordings.filter { sentence.placeAt[$0.lowerBound] == nil } + [place]
    }
    let stated = wanted.filter { qualifier in
      wordings.contains { sentence.words[$0].starts(with: qualifier.stems) { $0.stem == $1 } }
    }
    let hidden = stated.filter(\.isException).flatMap(\.stems)
    return stated.filter { !$0.stems.allSatisfy(hidden.contains) }
  }

  /// In "Effusion: there is no effusion", only the answer counts.
  private func isMereLabel(_ term: Range<Int>) -> Bool {
    guard let end = sentence.labelEnd, term.upperBound <= end else { return false }
    let answer = sentence.following(end + 1, until: [])
    return answer.contains { sentence.stem($0) == sentence.stem(term.upperBound - 1) }
  }

  /// The anatomy belongs to the words if it decides the concept.
  private func words(of choice: SenseChooser.Choice, _ term: Range<Int>) -> Range<Int> {
    guard let place = choice.place, !choice.sense.sites.isEmpty else { return term }
    return min(place.lowerBound, term.lowerBound)..<max(place.upperBound, term.upperBound)
  }

  private func side(of choice: SenseChooser.Choice, _ term: Range<Int>) -> Side? {
    guard vocabulary.concepts[choice.sense.concept].kind != .medication else { return nil }
    if let side = choice.place.flatMap(sentence.side(before:)) ?? sentence.side(before: term) { return side }
    return sentence.sideOfAnswer(to: term) ?? sentence.side(after: term) ?? setting.labelSide
      ?? (setting.examination.covers(choice.site, vocabulary) ? setting.examination.side : nil)
  }

  private func mention(of choice: SenseChooser.Choice, _ term: Range<Int>) -> Mention {
    var found = mention(
      of: choice.sense.concept, at: words(of: choice, term), head: term, side: side(of: choice, term), site: choice.site
    )
    found.qualifiers = qualifiers(of: found.concept, at: term, place: choice.place)
    guard found.concept.kind == .finding else { return found }
    found.wording = Wording(of: term, in: sentence, choice: choice, focus: setting.focus, vocabulary)
    found.isHistorical = found.isHistorical || found.hasOnlyCodesOfHistory
    return found
  }

  private func mention(of number: Int, at words: Range<Int>, head: Range<Int>, side: Side?, site: Int? = nil) -> Mention
  {
    let concept = vocabulary.concepts[number]
    let cues = scopes[head.lowerBound] + setting.section + setting.list
    let span = sentence.words[words.lowerBound].span.lowerBound..<sentence.words[words.upperBound - 1].span.upperBound
    return Mention(
      concept: concept, span: span, text: String(String.UnicodeScalarView(text[span])),
      certainty: cues.certainty(of: concept.kind), isHistorical: cues.isHistorical(concept.kind),
      isOtherPerson: cues.isOtherPerson, side: side, site: site.map { vocabulary.concepts[$0] })
  }
}

extension Mention {
  /// A chronic cerebral infarct is a personal history to ICD-10-CM.
  fileprivate var hasOnlyCodesOfHistory: Bool {
    let own = codes.filter { $0.system == Code.icd10 }
    return !own.isEmpty && own.allSatisfy { $0.code.hasPrefix("Z86") || $0.code.hasPrefix("Z87") }
  }
}
