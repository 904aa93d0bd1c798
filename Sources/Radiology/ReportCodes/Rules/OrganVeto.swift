/// Keeps a term from the concept of an organ that the report does not mean.
struct OrganVeto {
  /// A finding of one region may reach into the other: a goiter into the chest, ascites into the pelvis.
  private static let neighbours: [Set<String>] = [
    ["Head", "Neck"], ["Neck", "Chest"], ["Abdomen", "Pelvis"], ["Pelvis", "Lower limb"], ["Spine", "Head"],
    ["Spine", "Neck"], ["Spine", "Chest"], ["Spine", "Pelvis"], ["Aorta", "Chest"], ["Aorta", "Abdomen"],
    ["Aorta", "Pelvis"], ["Eye", "Head"],
  ]
  private static let locatingWords: Set = ["in", "of", "within", "into"]

  let term: Range<Int>
  let sentence: ReportSentence
  let setting: SentenceSetting
  let vocabulary: ReportVocabulary

  /// Whether the report puts the term far from the organ in which its concept always lies: "free air in the chest".
  func forbids(_ sense: PhraseSense, tied: [ReportSentence.Place]) -> Bool {
    let concept = vocabulary.concepts[sense.concept]
    guard concept.kind == .finding, sense.sites.isEmpty, let home = concept.within else { return false }
    if isSharedWord(term, meantOutside: home) { return true }
    let stated = tied.filter { !$0.range.overlaps(term) }
    return stated.contains(where: locatesTerm) && !stated.contains { adjoins($0.concept, home) }
  }

  /// The table gives a bare "hilum" to the lung, but the liver has one as well.
  func isOfOtherOrgan(_ place: ReportSentence.Place) -> Bool { isSharedWord(place.range, meantOutside: place.concept) }

  /// "A lesion of the clivus" lies in an organ that no table has, so the examination's region is no guide.
  var namesUnknownOrgan: Bool {
    let start = term.upperBound + 1
    guard Self.locatingWords.contains(sentence.stem(term.upperBound) ?? ""), start < sentence.words.count,
      sentence.words[start].lead.hasArticle
    else { return false }
    return sentence.following(start, until: .joints + [.verb, .preposition, .observes, .landmark]).contains {
      let stem = sentence.words[$0].stem
      return stem.count > 3 && stem.allSatisfy(\.isLetter) && !vocabulary.knows(stem)
    }
  }

  /// The organs of its own phrase and label decide. If there are none, those of the sentence and the examination do.
  private func isSharedWord(_ range: Range<Int>, meantOutside site: Int) -> Bool {
    guard vocabulary.cues[sentence.words[range].map(\.stem)].contains(where: { $0.has(.shared) }) else { return false }
    let near = organs(around: range, until: .joints) + setting.label.filter { !vocabulary.isTissue($0) }
    let examined = [setting.examination.site].compactMap(\.self)
    let regions = (near.isEmpty ? organs(around: range, until: []) + examined : near).map(vocabulary.region)
    return !regions.isEmpty && !regions.contains(vocabulary.region(of: site))
  }

  private func organs(around range: Range<Int>, until ends: Cues) -> [Int] {
    let words = sentence.preceding(range.lowerBound, until: ends) + sentence.following(range.upperBound, until: ends)
    return sentence.places(at: words).map(\.concept).filter { !vocabulary.isTissue($0) }
  }

  /// "In the liver" does. "From the liver", "in liver cirrhosis" and "in the liver MRI" do not.
  private func locatesTerm(_ place: ReportSentence.Place) -> Bool {
    if vocabulary.isTissue(place.concept) { return false }
    guard place.range.lowerBound >= term.upperBound else { return place.range.upperBound == term.lowerBound }
    let next = place.range.upperBound
    if sentence[next].has(.modality) || next < sentence.words.count && sentence.isTerm[next] { return false }
    let link = term.upperBound..<place.range.lowerBound
    let prepositions = link.filter { sentence[$0].has(.preposition) }.map { sentence.words[$0].stem }
    if prepositions.isEmpty || link.contains(where: { sentence.isTerm[$0] }) { return false }
    return prepositions.allSatisfy(Self.locatingWords.contains)
  }

  private func adjoins(_ site: Int, _ other: Int) -> Bool {
    let regions = Set([site, other].map { vocabulary.concepts[vocabulary.region(of: $0)].name })
    return regions.count == 1 || Self.neighbours.contains(regions)
  }
}
