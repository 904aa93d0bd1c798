/// How a sentence puts a finding. It shows whether two mentions speak of the same thing.
struct Wording: Hashable {
  /// The stems of the table's phrase.
  var term: [String] = []
  /// The words that limit it: "lateral", "full thickness", "L4". A denial covers only mentions that have them all.
  var details: Set<String> = []
  /// "No new nodule" leaves room for a known one.
  var meansAnother = false
  /// "The nodule" takes up an earlier mention.
  var refersBack = false
  /// Its site and all around that, the nearest first.
  var sites: [Int] = []
  /// The spinal level, if the finding may have one.
  var level: String?
  /// Whether the concept itself says where it lies.
  var isOfOrgan = false
  /// The concept comes from the anatomy of other sentences, or of the examination.
  var isGuessed = false
}

extension Wording {
  init(
    of range: Range<Int>, in sentence: ReportSentence, choice: SenseChooser.Choice, focus: ReportFocus,
    _ vocabulary: ReportVocabulary
  ) {
    let organ = vocabulary.concepts[choice.sense.concept].within.map(vocabulary.concepts.lineage) ?? []
    let attributes = sentence.preceding(range.lowerBound, until: .joints + [.verb, .denies]).prefix {
      !sentence.isTerm[$0]
    }
    let clause = sentence.following(range.upperBound, until: [.stop])
    let shared = (clause.last { sentence.isTerm[$0] }.map { $0 + 1 } ?? clause.lowerBound)..<clause.upperBound
    let own = sentence.following(range.upperBound, until: .joints).prefix { !sentence.isTerm[$0] }
    let narrowing = sentence.preceding(range.lowerBound, until: []).filter { sentence[$0].has(.narrows) }
    let limits = (attributes + own + shared + narrowing).filter { index in
      sentence[index].has(.position) || sentence.placeAt[index].map { !organ.contains($0.concept) } ?? true
    }
    term = sentence.words[range].map(\.stem)
    sites = choice.site.map(vocabulary.concepts.lineage) ?? []
    isOfOrgan = !organ.isEmpty
    isGuessed = choice.place == nil && !choice.sense.sites.isEmpty
    details = sentence.contentStems(at: limits).union(isOfOrgan ? focus.parts : focus.subject)
    // "Degeneration of the lateral meniscus without a tear" says nothing of the medial one.
    let subject = sentence.preceding(range.lowerBound, until: []).drop { !sentence[$0].has(.denies) }
    details.formUnion(isOfOrgan ? sentence.partStems(at: subject) : sentence.contentStems(at: subject))
    if let place = focus.place, choice.place == nil, place.site == organ.first { details.formUnion(place.parts) }
    if sentence.side(before: range) != nil { details.subtract([Side.left.rawValue, Side.right.rawValue]) }
    // A denial after "the mitral valve" does not cover the whole heart.
    for site in focus.sites + [choice.site].compactMap(\.self)
    where vocabulary.concepts.lineage(of: site).dropFirst().contains(where: { $0 == organ.first }) {
      details.insert(vocabulary.concepts[site].name)
    }
    if let level = choice.place.flatMap(sentence.level(at:)) ?? focus.level,
      [nil, vocabulary.region(of: level.site)].contains(organ.last)
    {
      details.insert(level.stem)
      self.level = level.stem
    }
    meansAnother = sentence.cues(at: narrowing).has(.besides)
    let noun = attributes.prefix { !sentence[$0].has(.preposition) }
    refersBack = (noun + [range.lowerBound]).contains {
      sentence.words[$0].lead.hasArticle || ["thi", "thes"].contains(sentence.words[$0].stem)
    }
  }
}

extension ReportSentence {
  /// The spinal level that these words of anatomy name, by its upper vertebra. "L5 nerve" names none.
  func level(at place: Range<Int>) -> (stem: String, site: Int)? {
    let first = words[place.lowerBound].stem
    guard first.last?.isNumber == true, stem(place.upperBound) != "nerv" else { return nil }
    // The upper vertebra of "L4-L5" is L4, whichever of the two is asked for.
    if let upper = place.lowerBound > 0 ? placeAt[place.lowerBound - 1] : nil, upper.range.count == 1,
      words[upper.range.lowerBound].stem.last?.isNumber == true
    {
      return (words[upper.range.lowerBound].stem, upper.concept)
    }
    return placeAt[place.lowerBound].map { (first, $0.concept) }
  }

  /// Sides and positions.
  func partStems(at indices: some Sequence<Int>) -> Set<String> {
    Set(indices.filter { self[$0].has(any: [.left, .right, .position]) }.map { words[$0].stem })
  }

  /// The words that are more than grammar.
  func contentStems(at indices: some Sequence<Int>) -> Set<String> {
    let grammar = Cues.joints + .forward + .backward + .sides + [.verb, .preposition, .filler, .normal]
    let content = indices.filter { index in
      let cue = preceding(index + 1, until: []).first { !self[$0].isEmpty && $0 + words[$0].cueLength > index }
      let cues = cue.map { self[$0] } ?? []
      return cues.has(.narrows) || !cues.has(any: grammar) && words[index].stem.contains(where: \.isLetter)
    }
    return Set(content.map { words[$0].stem })
  }
}
