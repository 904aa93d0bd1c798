/// Makes the mentions of one sentence.
struct SentenceReading {
  private let sentence: ReportSentence
  private let setting: SentenceSetting
  private let vocabulary: ReportVocabulary
  private let text: [Unicode.Scalar]
  private let scopes: CueScopes

  init(_ sentence: ReportSentence, _ setting: SentenceSetting, _ vocabulary: ReportVocabulary, text: [Unicode.Scalar]) {
    (self.sentence, self.setting, self.vocabulary, self.text) = (sentence, setting, vocabulary, text)
    scopes = CueScopes(sentence)
  }

  func mentions() -> [Mention] {
    var found = sentence.places.map {
      mention(of: $0.concept, at: $0.range, head: $0.range, side: sentence.side(before: $0.range))
    }
    for (term, senses) in sentence.terms where !isMereLabel(term) {
      let chooser = SenseChooser(
        term: term, senses: senses, sentence: sentence, setting: setting, vocabulary: vocabulary)
      found += chooser.choices().map {
        mention(of: $0.sense.concept, at: words(of: $0, term), head: term, side: side(of: $0, term), site: $0.site)
      }
    }
    return found.sorted { $0.span.lowerBound < $1.span.lowerBound }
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
    return sentence.side(after: term) ?? setting.labelSide ?? setting.examinedSide
  }

  private func mention(of number: Int, at words: Range<Int>, head: Range<Int>, side: Side?, site: Int? = nil) -> Mention
  {
    let (concept, cues) = (vocabulary.concepts[number], scopes[head.lowerBound] + setting.section + setting.list)
    let span = sentence.words[words.lowerBound].span.lowerBound..<sentence.words[words.upperBound - 1].span.upperBound
    return Mention(
      concept: concept, span: span, text: String(String.UnicodeScalarView(text[span])),
      certainty: cues.certainty(of: concept.kind), isHistorical: cues.isHistorical(concept.kind),
      isOtherPerson: cues.isOtherPerson, side: side, site: site.map { vocabulary.concepts[$0] })
  }
}
