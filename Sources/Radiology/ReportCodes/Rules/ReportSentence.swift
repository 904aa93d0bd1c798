/// The words of a sentence, with the cues, terms and anatomy among them.
struct ReportSentence {
  struct Place {
    var range: Range<Int>
    var concept: Int
  }

  /// How far a rule looks from a word. It keeps the time linear in a text without points.
  static let reachWords = 25

  var words: [ReportWord]
  let terms: [(range: Range<Int>, values: [PhraseSense])]
  private(set) var places: [Place] = []
  /// For each word.
  private(set) var placeAt: [Place?]
  /// For each word: whether it belongs to a term. The adjectives of split wordings do not count.
  private(set) var isTerm: [Bool]
  private(set) var isAdjective: [Bool]
  /// For each word: whether it belongs to a term or an adjective that may be a finding.
  private(set) var isFinding: [Bool]
  /// For each word: whether neither the tables nor the cues know it.
  private(set) var isStrange: [Bool]
  /// The colon in "Liver: normal".
  let labelEnd: Int?
  private(set) var allCues: Cues = []

  init(_ unmarked: ArraySlice<ReportWord>, _ vocabulary: ReportVocabulary) {
    words = vocabulary.cues.marking(unmarked)
    terms = vocabulary.terms.matches(in: words, mayOverlap: true)
    labelEnd = words.prefix(SentenceSplitter.labelWordsMax + 1).firstIndex { $0.stem == ":" }
    placeAt = words.map { _ in nil }
    isTerm = words.map { _ in false }
    isAdjective = isTerm
    isFinding = isTerm
    isStrange = words.map { !vocabulary.isDescriptive($0) }
    for (start, word) in words.enumerated() where !word.cues.isEmpty {
      for index in start..<start + word.cueLength { isStrange[index] = word.cues.has(.vague) }
    }
    for (range, senses) in vocabulary.anatomy.matches(in: words) {
      guard let sense = vocabulary.best(of: senses, at: nil, isPlural: false), !sense.phrase.isException else {
        continue
      }
      places.append(Place(range: range, concept: sense.concept))
      for index in range {
        placeAt[index] = places.last
        words[index].cues = words[index].cues.only(.sides + [.position])
      }
    }
    for (range, senses) in terms {
      let namesFinding = senses.contains { vocabulary.concepts[$0.concept].kind == .finding && !$0.phrase.isException }
      for index in range where namesFinding { isFinding[index] = true }
      for index in range where !senses.allSatisfy(\.phrase.isSplit) {
        isTerm[index] = true
        // "Does not compress the thecal sac" leaves its subject standing.
        let predicate: Cues = self[index - 1].has(.modal) ? [.describes] : []
        words[index].cues = self[index].only(.sides + predicate + [.affirms, .modality, .attaches, .supposesBefore])
      }
    }
    for index in terms.flatMap(\.range) { isAdjective[index] = !isTerm[index] }
    markDoubts()
    markAnswers()
    chooseDirections()
    markClauses()
    markLikewise()
    markUnsettledSubjects()
    markPastSubjects()
    markMasks()
    allCues = cues(at: words.indices)
  }

  var lead: ReportWord.Lead { words[0].lead }
  /// The number of an item in a list.
  var number: Int? { [".", ")"].contains(stem(1)) ? Int(words[0].stem) : nil }
  var isListed: Bool { lead.hasBullet || number != nil }
  /// "None", and "Right: no". It answers the line before it.
  var beginsWithBareNo: Bool {
    let start = self[0].has(any: .sides) && labelEnd == 1 ? 2 : 0
    guard start < words.count, self[start].has(any: [.answersNo, .deniesBefore]) else { return false }
    let end = start + words[start].cueLength
    return end == words.count || stem(end) == "." || stem(start) == "none" && words[end].lead.lineEnds > 0
  }

  subscript(index: Int) -> Cues { words.indices.contains(index) ? words[index].cues : [] }

  func stem(_ index: Int) -> String? { words.indices.contains(index) ? words[index].stem : nil }

  /// The words from `start` on, up to one with such a cue.
  func following(_ start: Int, until ends: Cues) -> Range<Int> {
    (start..<words.count).prefix(Self.reachWords).prefix { !self[$0].has(any: ends) }
  }

  /// The words before `end`, the nearest first, up to one with such a cue.
  func preceding(_ end: Int, until ends: Cues) -> [Int] {
    (0..<end).suffix(Self.reachWords).reversed().prefix { !self[$0].has(any: ends) }
  }

  func cues(at indices: some Sequence<Int>) -> Cues { indices.reduce([]) { $0 + self[$1] } }
}
