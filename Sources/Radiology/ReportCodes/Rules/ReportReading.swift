/// A sentence of a report, and what it names.
struct ReportStatement {
  let sentence: ReportSentence
  let section: ReportSections.Section
  var mentions: [Mention]
}

/// Walks through the sentences of one report, and keeps track of its labels and lists.
struct ReportReading {
  private static let openingSentences = 20
  private static let procedureScalarsMax = 500
  private static let cardiacOrgans: Set = ["Heart", "Heart valve", "Pericardium", "Coronary artery"]
  /// A short report of a chest X-ray may name the heart more often than the lungs.
  private static let cardiacNamesMin = 5

  private let text: [Unicode.Scalar]
  private let procedure: String?
  private let vocabulary: ReportVocabulary
  private let lines: [ReportSections.Line]
  private let sections: [ReportSections.Section]

  init(_ report: String, procedure: String?, _ vocabulary: ReportVocabulary) {
    text = Array(report.unicodeScalars)
    self.procedure = procedure
    self.vocabulary = vocabulary
    let words = vocabulary.words(in: text)
    lines = SentenceSplitter(vocabulary.cues.marking(words), in: text).sentences().map {
      (ReportSentence(words[$0.range], vocabulary), $0.heading)
    }
    sections = ReportSections(lines).sections
  }

  func statements() -> [ReportStatement] {
    let blank = SentenceSetting(examination: examination())
    var found = [ReportStatement]()
    var remote = [Qualifier]()
    var setting = blank
    for (index, (sentence, heading)) in lines.enumerated() {
      found.append(ReportStatement(sentence: sentence, section: sections[index], mentions: []))
      if sections[index].begins {
        setting = blank
      } else if index > 0, lines[index - 1].heading == nil {
        setting.leave(lines[index - 1].sentence, for: sentence, vocabulary)
      }
      guard heading == nil else { continue }
      setting.section = sections[index].heading
      setting.takeLabel(of: sentence)
      setting.focus.move(to: sentence)
      let reading = SentenceReading(sentence, setting, vocabulary, text: text)
      found[index].mentions = reading.mentions()
      remote += reading.remoteQualifiers()
    }
    let qualifiers = ReportQualifiers(remote: remote, mentions: found.flatMap(\.mentions), cues: vocabulary.cues)
    for index in found.indices { found[index].mentions = found[index].mentions.map(qualifiers.completing) }
    return found
  }

  /// The report is about the anatomy in its title, else that of the order, else the region that it names most.
  private func examination() -> Examination {
    let titles = zip(lines, sections).prefix(Self.openingSentences).filter { line, section in
      line.heading == nil && isTitle(line.sentence, under: section.heading)
    }
    let titled = titles.lazy.compactMap { line, _ in Examination(title: line.sentence, vocabulary) }.first
    let words = vocabulary.words(in: Array((procedure ?? "").unicodeScalars.prefix(Self.procedureScalarsMax)))
    let ordered = words.isEmpty ? nil : Examination(title: ReportSentence(words[...], vocabulary), vocabulary)
    guard let titled else { return ordered ?? Examination(site: mostNamedRegion()) }
    return ordered.map { titled.completed(by: $0, vocabulary) } ?? titled
  }

  private func isTitle(_ sentence: ReportSentence, under heading: Cues) -> Bool {
    let cues = sentence.allCues
    guard !cues.has(any: [.narrates, .earlier, .compares, .advises, .supposes]) else { return false }
    if heading == [.techniqueHeading] { return cues.has(.modality) || !cues.has(.verb) }
    return heading.without([.findingsHeading]).isEmpty && sentence.cues(at: 0..<3).has(.modality)
      && sentence.words[0].span.lowerBound == lines.first { $0.heading == nil }?.sentence.words[0].span.lowerBound
  }

  private func mostNamedRegion() -> Int? {
    let sites = lines.flatMap { sentence, _ in
      sentence.places.map(\.concept)
        + sentence.terms.compactMap {
          $0.values.first(where: \.sites.isEmpty).flatMap { vocabulary.concepts[$0.concept].within }
        }
    }
    let votes = Dictionary(sites.map { (vocabulary.region(of: $0), 1) }, uniquingKeysWith: +)
    let leaders = votes.filter { $0.value == votes.values.max() }
    guard leaders.count == 1, let (region, count) = leaders.first else { return nil }
    return heart(among: sites, ofAll: count) ?? region
  }

  /// An echocardiogram is of the chest too, but its masses and effusions are not those of the lung.
  private func heart(among sites: [Int], ofAll count: Int) -> Int? {
    let organs = sites.compactMap(vocabulary.organ)
    let cardiac = organs.filter { Self.cardiacOrgans.contains(vocabulary.concepts[$0].name) }
    guard cardiac.count >= Self.cardiacNamesMin, 2 * cardiac.count > count else { return nil }
    return cardiac.first { vocabulary.concepts[$0].name == "Heart" }
  }
}

extension SentenceSetting {
  fileprivate mutating func leave(_ last: ReportSentence, for next: ReportSentence, _ vocabulary: ReportVocabulary) {
    let lineEnds = next.lead.lineEnds
    let introduces = last.words.last?.stem == ":"
    if lineEnds > 1, !introduces {
      label = []
      labelSide = nil
    }
    if lineEnds > 1 || next.isListed, !introduces { focus.leaveParagraph() }
    // An item has a mark, or a line of its own without a verb.
    let isItem = next.isListed || !last.isListed && lineEnds == 1 && !next.allCues.has(.verb) && next.labelEnd == nil
    if introduces || last.allCues.has(.differential) && !last.isFinding.contains(true) {
      list = CueScopes(last)[last.words.count - 1].only([.denies, .doubts, .supposes, .history, .relative, .purpose])
    } else if !isItem {
      list = []
    }
    let isClosed = lineEnds > 1 || next.isListed || last.allCues.has(any: [.normal, .denies])
    topic = isClosed ? nil : last.places.last?.concept
    let organs = last.places.map(\.concept).filter { !vocabulary.isTissue($0) }.compactMap(vocabulary.organ)
    hasSeveralTopics = Set(organs).count > 1
  }

  fileprivate mutating func takeLabel(of sentence: ReportSentence) {
    guard let end = sentence.labelEnd, !sentence.isFinding[..<end].contains(true) else { return }
    label = sentence.places(at: 0..<end).map(\.concept)
    labelSide = sentence.cues(at: 0..<end).side
    topic = nil
  }
}
