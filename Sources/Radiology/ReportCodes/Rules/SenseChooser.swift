/// What the rest of the report says about a sentence.
struct SentenceSetting {
  /// The heading of the section.
  var section: Cues = []
  /// The cues that introduce a list: "No evidence of:".
  var list: Cues = []
  /// The anatomy and the side in a label such as "Left kidney:".
  var label: [Int] = []
  var labelSide: Side?
  /// The last anatomy of the sentence before, unless that was called normal.
  var topic: Int?
  /// The sentence before names several organs, so its last one may be a mere neighbour of the finding.
  var hasSeveralTopics = false
  var focus = ReportFocus()
  var examination = Examination()
}

/// Chooses a term's concept by its anatomy.
struct SenseChooser {
  struct Choice {
    var sense: PhraseSense
    var site: Int?
    /// Where the sentence names the site.
    var place: Range<Int>?
  }

  let term: Range<Int>
  let senses: [PhraseSense]
  let sentence: ReportSentence
  let setting: SentenceSetting
  let vocabulary: ReportVocabulary

  private var isSplit: Bool { senses.allSatisfy(\.phrase.isSplit) }
  private var veto: OrganVeto { OrganVeto(term: term, sentence: sentence, setting: setting, vocabulary: vocabulary) }

  /// There is one choice for each site of a list.
  func choices() -> [Choice] {
    let tied = tiedPlaces()
    return choices(among: tied).filter { !veto.forbids($0.sense, tied: tied) }
  }

  private func tiedPlaces() -> [ReportSentence.Place] {
    (isSplit ? sentence.places(describedBy: term) : sentence.places(tiedTo: term)).filter(isMeant)
  }

  /// The lower lobe under the label "Thyroid:" is not the lung's.
  private func isMeant(_ place: ReportSentence.Place) -> Bool {
    if veto.isOfOtherOrgan(place) { return false }
    guard sentence.stem(place.range.upperBound - 1) == "lobe", setting.label.count == 1,
      let organ = setting.label.first, decides(organ), vocabulary.region(of: organ) != organ
    else { return true }
    return vocabulary.region(of: place.concept) == vocabulary.region(of: organ)
  }

  private func choices(among tied: [ReportSentence.Place]) -> [Choice] {
    if let place = tied.first(where: { decides($0.concept) })
      ?? tied.first(where: { !sentence.stands($0, after: .projection) })
    {
      return sentence.list(around: place, of: term).compactMap { choice(at: $0.concept, place: $0.range) }
    }
    if isSplit, !sentence.endsSegment(term.upperBound) { return [] }
    if let place = looselyTiedPlace() { return choice(at: place.concept, place: place.range).map { [$0] } ?? [] }
    let implied = isSplit ? setting.label : impliedSites()
    // A whole region, such as the abdomen, is too wide to be the site of a general finding.
    let examined = implied.last.flatMap { $0 == setting.examination.site && vocabulary.region(of: $0) != $0 ? $0 : nil }
    let fallback = setting.label.count == 1 ? setting.label.first : examined
    return choice(at: implied.first(where: decides) ?? fallback).map { [$0] } ?? []
  }

  private func looselyTiedPlace() -> ReportSentence.Place? {
    guard !isSplit else { return nil }
    let places = sentence.places(locating: term).filter(isMeant)
    return places.first { decides($0.concept) } ?? places.first { rulesOutExamination($0.concept) }
  }

  private func impliedSites() -> [Int] {
    let before = sentence.places(at: sentence.preceding(term.lowerBound, until: []))
    let earlier = before.first { !veto.isOfOtherOrgan($0) }?.concept
    let topic = earlier ?? setting.topic
    let named = setting.label.isEmpty ? [topic].compactMap(\.self) : [earlier].compactMap(\.self) + setting.label
    let trusted = named.filter { $0 == earlier || setting.label.contains($0) || isBorneOut(topic: $0) }
    guard let examined = setting.examination.site else { return trusted }
    // After a sentence on the spleen or the bones, a nodule in a chest CT may not be in the lung.
    let isWide = vocabulary.region(of: examined) == examined
    let hasStrayed = named.contains {
      vocabulary.isTissue($0) ? isWide : !setting.label.isEmpty || !setting.examination.covers($0, vocabulary)
    }
    return hasStrayed || isWide && veto.namesUnknownOrgan ? trusted : trusted + [examined]
  }

  /// "In the right atrium, there is a mass" names no lung mass, though the examination is of the chest.
  private func rulesOutExamination(_ site: Int) -> Bool {
    guard let examined = setting.examination.site, setting.label.isEmpty else { return false }
    let isWide = vocabulary.region(of: examined) == examined
    return isWide || !setting.examination.covers(site, vocabulary)
  }

  /// The organ of the sentence before counts only if it was the only one, and this sentence names no other.
  private func isBorneOut(topic: Int) -> Bool {
    if setting.hasSeveralTopics { return false }
    let own = sentence.places(at: sentence.following(term.upperBound, until: [.stop])).map(\.concept)
    let organs = own.filter { !vocabulary.isTissue($0) }.compactMap(vocabulary.organ)
    return organs.isEmpty || vocabulary.organ(of: topic).map(organs.contains) == true
  }

  private func decides(_ site: Int) -> Bool { choice(at: site)?.sense.sites.isEmpty == false }

  private func choice(at site: Int?, place: Range<Int>? = nil) -> Choice? {
    let isPlural = sentence.words[term.upperBound - 1].isPlural
    guard let sense = vocabulary.best(of: senses, at: site, isPlural: isPlural), !sense.phrase.isException else {
      return nil
    }
    let concept = vocabulary.concepts[sense.concept]
    guard concept.kind != .medication else { return Choice(sense: sense) }
    guard let home = concept.within, site.map(vocabulary.concepts.lineage)?.contains(home) != true else {
      return Choice(sense: sense, site: site, place: place)
    }
    return Choice(sense: sense, site: home, place: sense.sites.isEmpty ? nil : place)
  }
}
