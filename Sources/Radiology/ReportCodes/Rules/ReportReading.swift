/// Walks through the sentences of one report, and keeps track of its sections and labels.
struct ReportReading {
  private static let openingSentences = 20

  private let text: [Unicode.Scalar]
  private let vocabulary: ReportVocabulary
  private let sentences: [(sentence: ReportSentence, heading: Cues?)]

  init(_ report: String, _ vocabulary: ReportVocabulary) {
    text = Array(report.unicodeScalars)
    self.vocabulary = vocabulary
    let words = vocabulary.words(in: text)
    sentences = SentenceSplitter(vocabulary.cues.marking(words), in: text).sentences().map {
      (ReportSentence(words[$0.range], vocabulary), $0.heading)
    }
  }

  func mentions() -> [Mention] {
    let blank = examination()
    let lastFindings = sentences.lastIndex { $0.heading?.has(.findingsHeading) == true } ?? 0
    var (found, remote, setting) = ([Mention](), [Qualifier](), blank)
    for (index, (sentence, heading)) in sentences.enumerated() {
      if let heading {
        setting = blank
        setting.section = heading
        continue
      }
      if index > 0, sentences[index - 1].heading == nil {
        setting.leave(sentences[index - 1].sentence, for: sentence, findingsFollow: index < lastFindings)
      }
      setting.takeLabel(of: sentence)
      let reading = SentenceReading(sentence, setting, vocabulary, text: text)
      found += reading.mentions()
      remote += reading.remoteQualifiers()
    }
    return found.map(ReportQualifiers(remote: remote, mentions: found, cues: vocabulary.cues).completing)
  }

  /// The report is about the site of a procedure in its first lines, or else about the region that it names most.
  private func examination() -> SentenceSetting {
    let opening = sentences.prefix(Self.openingSentences).prefix {
      $0.heading?.has(any: [.comparisonHeading, .findingsHeading]) != true
    }
    for (sentence, _) in opening {
      let reading = SentenceReading(sentence, SentenceSetting(), vocabulary, text: text)
      let procedures = reading.mentions().filter {
        $0.concept.kind == .procedure && $0.certainty == .present && !$0.isHistorical
          && $0.concept.within != nil
      }
      if procedures.count > 1 { return SentenceSetting() }
      if let only = procedures.first { return SentenceSetting(examined: only.concept.within, examinedSide: only.side) }
    }
    return SentenceSetting(examined: mostNamedRegion())
  }

  private func mostNamedRegion() -> Int? {
    let sites = sentences.flatMap { sentence, _ in
      sentence.places.map(\.concept)
        + sentence.terms.compactMap {
          $0.values.first(where: \.sites.isEmpty).flatMap { vocabulary.concepts[$0.concept].within }
        }
    }
    let votes = Dictionary(sites.map { (vocabulary.region(of: $0), 1) }, uniquingKeysWith: +)
    let leaders = votes.filter { $0.value == votes.values.max() }
    return leaders.count == 1 ? leaders.first?.key : nil
  }
}

extension SentenceSetting {
  /// Without a heading for the findings, an indication ends with its line. Else it would swallow the report.
  fileprivate mutating func leave(_ last: ReportSentence, for next: ReportSentence, findingsFollow: Bool) {
    let lead = next.words[0].lead
    let isListed = lead.hasBullet || next.words[0].isNumber
    if !findingsFollow, lead.lineEnds > (isListed ? 1 : 0) { section = [] }
    if lead.lineEnds > 1, last.words.last?.stem != ":" { (label, labelSide) = ([], nil) }
    if last.words.last?.stem == ":" {
      list = CueScopes(last)[last.words.count - 1].only([.denies, .doubts, .supposes])
    }
    if !isListed, !last.words[0].isNumber || lead.lineEnds > 0 { list = [] }
    let isClosed = lead.lineEnds > 1 || isListed || last.cues(at: last.words.indices).has(any: [.normal, .denies])
    topic = isClosed ? nil : last.places.last?.concept
  }

  fileprivate mutating func takeLabel(of sentence: ReportSentence) {
    guard let end = sentence.labelEnd, !sentence.isTerm[..<end].contains(true) else { return }
    (label, labelSide, topic) = (sentence.places(at: 0..<end).map(\.concept), sentence.cues(at: 0..<end).side, nil)
  }
}
