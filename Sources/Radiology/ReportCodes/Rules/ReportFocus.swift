/// What the sentences of a paragraph speak of: "The right kidney is normal. No hydronephrosis."
struct ReportFocus {
  /// The subject of the last sentence that had one.
  private(set) var subject: Set<String> = []
  /// Its sides and positions.
  private(set) var parts: Set<String> = []
  /// Its anatomy.
  private(set) var sites: [Int] = []
  /// The last anatomy, subject or not, with its side and position: "a stone in the right kidney".
  private(set) var place: (site: Int, parts: Set<String>)?
  /// The last spinal level, by its upper vertebra.
  private(set) var level: (stem: String, site: Int)?

  mutating func move(to sentence: ReportSentence) {
    level = sentence.places.compactMap { sentence.level(at: $0.range) }.first ?? level
    if let last = sentence.places.last {
      let words = sentence.preceding(last.range.upperBound, until: .joints + [.verb, .preposition])
      place = (last.concept, sentence.partStems(at: words))
    }
    let opening = sentence.following(0, until: [.verb, .denies, .with]).prefix { $0 != sentence.labelEnd }
    let names = opening.contains { sentence.placeAt[$0] != nil || sentence[$0].has(any: .sides + [.position]) }
    guard names, !opening.contains(where: { sentence.isFinding[$0] }) else { return }
    subject = sentence.contentStems(at: opening)
    sites = sentence.places(at: opening).map(\.concept)
    parts = sentence.partStems(at: opening)
  }

  mutating func leaveParagraph() {
    subject = []
    parts = []
    sites = []
    place = nil
  }
}
