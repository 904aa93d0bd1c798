/// Finds the anatomy and the side that belong to a term.
extension ReportSentence {
  private static let partsOfAnyOrgan: Set = ["its", "their", "wall", "mucosa", "lumen", "leaflet", "fiber", "lobe"]
  /// The number in "of up to 5 mm" is the third word.
  private static let sizeWordsMax = 3

  /// The anatomy that the grammar ties to the term, the likeliest first.
  func places(tiedTo term: Range<Int>) -> [Place] {
    let attributes = preceding(term.lowerBound, until: .joints + [.verb, .preposition, .denies, .doubts])
      .prefix { !isTerm[$0] && $0 != labelEnd }
    let near = places(at: Array(term) + attributes + complement(of: term))
    guard near.isEmpty else { return near }
    // In "next to the rib lesion", the landmark is the lesion, and the rib is its site.
    if let own = attributes.first.flatMap({ placeAt[$0] }) { return [own] }
    return places(at: preceding(term.lowerBound, until: .joints + [.normal]).filter { $0 > labelEnd ?? -1 })
  }

  /// The anatomy that locates the term from outside its own phrase.
  func places(locating term: Range<Int>) -> [Place] {
    let opening = openingPlaces(before: term)
    return opening.isEmpty ? placesAcrossAside(after: term) : opening
  }

  /// "In the liver, there is a cyst".
  private func openingPlaces(before term: Range<Int>) -> [Place] {
    let before = preceding(term.lowerBound, until: [])
    guard before.last == 0, beginsLocation(0), !before.contains(where: { isFinding[$0] }) else { return [] }
    return places(at: following(0, until: .joints + [.verb]))
  }

  /// "A polyp (8 mm) in the sinus", and "a nodule with solid and cystic parts is seen in the thyroid".
  private func placesAcrossAside(after term: Range<Int>) -> [Place] {
    let ends = Cues.forward + [.stop, .or, .landmark, .projection, .compares, .normal]
    let rest = following(term.upperBound, until: ends).prefix { !isFinding[$0] }
    guard let first = rest.first(where: { placeAt[$0] != nil }) else { return [] }
    let lead = preceding(first, until: .joints).prefix { $0 >= term.upperBound }
    let isLocated = lead.contains { beginsLocation($0) || stem($0) == "of" && stem($0 - 1) == ")" }
    // Without a verb, the words after "and" are another item with a site of its own.
    let hasOtherItem = cues(at: (term.upperBound..<first).reversed().prefix { !self[$0].has(.verb) }).has(.and)
    let location = following(first, until: .joints + ends)
    guard isLocated, !hasOtherItem, !location.contains(where: { isFinding[$0] }) else { return [] }
    return places(at: location)
  }

  private func beginsLocation(_ index: Int) -> Bool { ["in", "within", "at"].contains(stem(index)) }

  /// The anatomy of which an adjective speaks: "enlarged heart", "the heart is stable and mildly enlarged".
  func places(describedBy term: Range<Int>) -> [Place] {
    // In "large hiatal hernia", the adjective belongs to another noun.
    if self[term.lowerBound].has(.affirms), !endsSegment(term.upperBound), placeAt[term.upperBound] == nil { return [] }
    let before = preceding(term.lowerBound, until: .joints + [.normal])
    let after = places(at: following(term.upperBound, until: .joints + [.verb, .landmark, .projection]))
    if let noun = after.first, noun.range.lowerBound == term.upperBound { return [noun] }
    if after.isEmpty, hasOtherObject(term) { return [] }
    let subject = places(at: before)
    // Both words of "patellar cartilage" are anatomy.
    let object = after.prefix(after.count > 1 && after[0].range.upperBound == after[1].range.lowerBound ? 2 : 1)
    let near = cues(at: before.prefix(3)).has(.verb) ? subject + object : Array(object + subject.prefix(1))
    guard near.isEmpty, endsSegment(term.upperBound) else { return near }
    let shared =
      self[term.upperBound].has(any: [.and, .comma]) && !cues(at: preceding(term.lowerBound, until: [])).has(.verb)
      ? places(at: following(term.upperBound + 1, until: .joints).prefix(3)) : []
    // "Aortic stenosis, calcified" does not speak of the aorta.
    let earlier = places(at: preceding(term.lowerBound, until: [.with]).prefix { !isTerm[$0] })
    return Array((shared + earlier).prefix(1))
  }

  /// "Thickening of the septa" does not speak of the organ before it, but "thickening of the wall" does.
  private func hasOtherObject(_ term: Range<Int>) -> Bool {
    let followsAnatomy = term.lowerBound > 0 && placeAt[term.lowerBound - 1] != nil
    guard stem(term.upperBound) == "of", !followsAnatomy else { return false }
    let object = following(term.upperBound + 1, until: .joints)
    let isSize = object.prefix(Self.sizeWordsMax).contains { words[$0].isNumber }
    return !isSize && !object.contains { Self.partsOfAnyOrgan.contains(words[$0].stem) }
  }

  func endsSegment(_ index: Int) -> Bool {
    index == words.count || words[index].stem == "."
      || self[index].has(any: .joints + [.preposition, .verb, .compares])
  }

  /// The place and those in a list with it: "pleural or pericardial effusion", "cysts in the liver and left kidney".
  func list(around place: Place, of term: Range<Int>) -> [Place] {
    guard !place.range.overlaps(term) else { return [place] }
    let isBefore = place.range.lowerBound < term.lowerBound
    let path =
      isBefore
      ? preceding(place.range.lowerBound, until: [.stop]) : Array(following(place.range.upperBound, until: [.stop]))
    let run = path.prefix { !isTerm[$0] && (placeAt[$0] != nil || self[$0].has(any: .sides + [.comma, .and, .or])) }
    guard let last = run.last, cues(at: run).has(any: [.and, .or]) else { return [place] }
    let isTaken =
      isBefore
      ? self[last - 1].has(any: [.preposition, .normal]) || last > 0 && placeAt[last] != nil && isAdjective[last - 1]
      : following(last + 1, until: .joints).contains { isTerm[$0] || isAdjective[$0] }
    return isTaken ? [place] : [place] + places(at: run.drop { !self[$0].has(any: .joints) })
  }

  /// The side that stands before these words, or in them.
  func side(before range: Range<Int>) -> Side? {
    let attributes = preceding(range.lowerBound, until: .joints + [.verb, .preposition, .denies]).prefix { !isTerm[$0] }
    var found = cues(at: range) + cues(at: attributes)
    let joint = (attributes.last ?? range.lowerBound) - 1
    // "Small left and large right effusions", but not "opacity on the left and right effusion".
    if found.has(any: .sides), self[joint].has(any: [.and, .or]), !self[joint - 2].has(.preposition) {
      found.add(self[joint - 1])
    }
    return found.side
  }

  /// "Hydronephrosis: right none, left mild".
  func sideOfAnswer(to term: Range<Int>) -> Side? {
    guard term.upperBound == labelEnd else { return nil }
    let parts = following(term.upperBound, until: []).split { self[$0].has(any: .joints) }.map { cues(at: $0) }
    guard parts.allSatisfy({ $0.side != nil }) else { return nil }
    return parts.filter { !$0.has(any: [.answersNo, .normal]) }.reduce([] as Cues, +).side
  }

  func side(after term: Range<Int>) -> Side? {
    let end = following(term.upperBound, until: .joints).prefix { !isTerm[$0] }.upperBound
    let aside = self[end].has(.comma) ? following(end + 1, until: .joints) : 0..<0
    return cues(at: complement(of: term)).side
      ?? (aside.contains { isTerm[$0] || placeAt[$0] != nil } ? nil : cues(at: aside).side)
  }

  func places(at indices: some Sequence<Int>) -> [Place] {
    var found: [Place] = []
    for place in indices.compactMap({ placeAt[$0] }) where place.range != found.last?.range {
      if !stands(place, after: .landmark) { found.append(place) }
    }
    return found
  }

  func stands(_ place: Place, after role: CueRole) -> Bool {
    cues(
      at: preceding(place.range.lowerBound, until: [.comma, .stop, .with, .verb, .preposition]).prefix { !isTerm[$0] }
    ).has(role)
  }

  /// The words after a term that may say where it is. The terms of a list share them: "cysts and masses in the liver".
  private func complement(of term: Range<Int>) -> [Int] {
    let list = following(term.upperBound, until: [.stop, .with]).prefix {
      isTerm[$0] && placeAt[$0] == nil || self[$0].has(any: [.and, .or])
    }
    let start = list.last { isTerm[$0] }.map { $0 + 1 } ?? term.upperBound
    var rest = following(start, until: .joints + [.landmark, .denies])
    // "Fractures of the 5th, 6th and 7th ribs".
    while joinsNumbers(rest.upperBound), rest.count < Self.reachWords {
      rest = rest.lowerBound..<following(rest.upperBound + 1, until: .joints + [.landmark, .denies]).upperBound
    }
    // "Tear of the horn and body of the meniscus".
    if self[rest.upperBound].has(.and), !self[rest.upperBound].has(.stop), cues(at: rest).has(.preposition),
      places(at: rest).isEmpty
    {
      let more = following(rest.upperBound + 1, until: .joints + [.landmark, .denies, .verb])
      if !more.contains(where: { isFinding[$0] }), more.contains(where: { stem($0) == "of" }) {
        rest = rest.lowerBound..<more.upperBound
      }
    }
    guard let other = rest.first(where: { isTerm[$0] }) else { return Array(rest) }
    let end = (start..<other).last { self[$0].has(any: .forward + [.verb, .preposition]) } ?? start
    return Array(start..<end)
  }

  private func joinsNumbers(_ joint: Int) -> Bool {
    guard [",", "and"].contains(stem(joint)), joint + 1 < words.count else { return false }
    return [words[joint - 1], words[joint + 1]].allSatisfy { $0.isNumber || $0.stem.allSatisfy("ivx".contains) }
  }
}
