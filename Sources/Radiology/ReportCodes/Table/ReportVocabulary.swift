/// What a phrase means, and where.
struct PhraseSense {
  var phrase: TablePhrase
  var concept: Int
  /// Empty: anywhere.
  var sites: [Int]
  /// The number of its file. The later file wins.
  var source: Int
}

/// The tables as the rules use them. A concept's number is its place in `concepts`.
struct ReportVocabulary {
  let concepts: [Concept]
  let cues: PhraseTree<Cues>
  var anatomy = PhraseTree<PhraseSense>()
  /// Findings, medications and procedures.
  var terms = PhraseTree<PhraseSense>()
  var qualifiers = PhraseTree<Qualifier>()

  /// The sense that fits a site best. A whole region does not stand for its parts: "chest" does not cover "rib".
  func best(of senses: [PhraseSense], at site: Int?, isPlural: Bool) -> PhraseSense? {
    let places = site.map { [$0] + concepts.lineage(of: $0).dropFirst().dropLast() } ?? []
    func rank(_ sense: PhraseSense) -> (Int, Int, Int) {
      let distance = places.firstIndex(where: sense.sites.contains) ?? places.count
      return (-sense.source, distance, sense.phrase.isPlural == isPlural ? 0 : 1)
    }
    return senses.filter { $0.sites.isEmpty || places.contains(where: $0.sites.contains) }.min { rank($0) < rank($1) }
  }

  /// Mends "pneumo-" and "thorax" on two lines, and leaves "left-" and "sided" apart.
  func words(in text: [Unicode.Scalar]) -> [ReportWord] {
    let mended = RunOnText.restoringLines(ReportWord.words(in: text)).reduce(into: [ReportWord]()) { words, word in
      guard let whole = words.last?.joined(with: word, in: text), knows(whole.stem) else { return words.append(word) }
      words[words.count - 1] = whole
    }
    return WrappedText.unwrapping(mended, in: text)
  }

  func knows(_ stem: String) -> Bool {
    cues.knownStems.contains(stem) || anatomy.knownStems.contains(stem) || terms.knownStems.contains(stem)
  }

  func isTissue(_ concept: Int) -> Bool { cues[concepts[region(of: concept)].stems].contains { $0.has(.tissue) } }

  /// The widest anatomy around the concept that is no whole region. Nil for a region.
  func organ(of concept: Int) -> Int? { concepts.lineage(of: concept).dropLast().last }

  func region(of concept: Int) -> Int { concepts.lineage(of: concept).last ?? concept }
}

extension [Concept] {
  /// The concept, the anatomy around it, and so on up to its region.
  func lineage(of concept: Int) -> [Int] { [Int](sequence(first: concept) { self[$0].within }) }
}
