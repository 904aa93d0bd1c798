/// Gives each sentence its section. A finding counts only outside the sections that ``Cues/silentHeadings`` names.
struct ReportSections {
  typealias Line = (sentence: ReportSentence, heading: Cues?)

  struct Section {
    /// Empty if the text is under no heading.
    var heading: Cues = []
    /// Counts the addenda from 1. It is 0 for the report proper.
    var addendum = 0
    var begins = false
  }

  /// What comes later in the report.
  private enum Sequel { case findings, impression, nothing }

  /// If a label has words of several headings, the first of these counts.
  private static let precedence: [CueRole] = [
    .addendumHeading, .familyHeading, .pastHeading, .doubtHeading, .requestHeading, .adviceHeading, .comparisonHeading,
    .impressionHeading, .findingsHeading, .techniqueHeading,
  ]
  private static let titleSentences = 3
  private static let headingWordsMax = 15

  private let lines: [Line]
  /// The last sentence that says that the examination was performed, or -1.
  private let lastAnnouncement: Int
  private var headings: [Cues?]
  private var sequels: [Sequel] = []
  private(set) var sections: [Section] = []

  init(_ lines: [Line]) {
    self.lines = lines
    lastAnnouncement = lines.lastIndex { $0.sentence.announcesExamination } ?? -1
    headings = lines.map { $0.heading ?? Self.heading(inLabelOf: $0.sentence) }
    findSequels()
    // The department puts the sender's whole text, with its title, under a heading of its own.
    if let first = headings.firstIndex(where: { $0 != nil && $0 != [.adviceHeading] }),
      lines[first].heading == [.findingsHeading],
      first == 0 || headings[0] != nil, sequels[first] == .findings
    {
      headings[first] = []
    }
    assign()
    markTitles()
    markOpeningRequest()
    markLegends()
  }

  /// "PERTINENT HISTORY:" and "Nuclear results:". The last word of "CT HEAD WITH CONTRAST:" begins no technique.
  private static func heading(inLabelOf sentence: ReportSentence) -> Cues? {
    if sentence[0].has(.addendumHeading), sentence.stem(0) == "addendum" { return [.addendumHeading] }
    let capitals = sentence.words.prefix(Self.headingWordsMax).prefix(while: \.isInCapitals).count
    guard let end = sentence.labelEnd ?? (sentence.stem(capitals) == ":" ? capitals : nil) else { return nil }
    var cues = sentence.cues(at: 0..<end)
    let isTitled = (0..<end).allSatisfy {
      sentence.words[$0].isCapitalised || sentence[$0].has(any: .joints + [.preposition])
    }
    guard isTitled || end <= 4, !cues.has(any: [.verb, .denies]) else { return nil }
    let namesPartOfStudy = sentence[0].has(.modality) && sentence[end - 1].has(.modality)
    if namesPartOfStudy || namesBodyPart(inLabelOf: sentence) { cues.remove([.techniqueHeading]) }
    if cues.has(.impressionHeading), cues.has(.requestHeading), sentence.stem(end - 1) == "diagnos" {
      return [.requestHeading]
    }
    return precedence.first(where: cues.has).map { [$0] }
  }

  private static func namesBodyPart(inLabelOf sentence: ReportSentence) -> Bool {
    (0..<(sentence.labelEnd ?? 0)).contains {
      sentence.placeAt[$0] != nil || sentence.isFinding[$0] || sentence[$0].has(any: .sides)
    }
  }

  /// A heading of findings counts only if it has some: the text under it may be a mere cover note.
  private mutating func findSequels() {
    var sequel = Sequel.nothing
    var hasContent = false
    for index in lines.indices.reversed() {
      sequels.append(sequel)
      hasContent = hasContent || !lines[index].sentence.places.isEmpty || !lines[index].sentence.terms.isEmpty
      guard let heading = headings[index] else { continue }
      if heading.has(.findingsHeading), hasContent { sequel = .findings }
      if heading == [.impressionHeading] { sequel = .impression }
      if heading.has(.addendumHeading) { sequel = .nothing }
      hasContent = false
    }
    sequels.reverse()
  }

  private mutating func assign() {
    var current = Section()
    var asserting = Cues()
    var lastNumber = Int?.none
    var hasBody = false
    /// The number of the item that would take up the list which a silent section has cut.
    var resumesAt: Int?
    for (index, (sentence, _)) in lines.enumerated() {
      let heading = heading(at: index, after: asserting)
      current.begins = heading != nil
      if let heading {
        if heading.has(.addendumHeading) {
          current.addendum = index + 1
        } else if !hasBody || heading.has(.originalHeading) {
          current.addendum = 0
        }
        current.heading = heading
        if !heading.has(any: .silentHeadings) { asserting = heading }
        resumesAt = lastNumber.take().map { $0 + 1 }
      } else if current.heading.has(any: .silentHeadings) {
        if sentence.number == 1 { resumesAt = nil }
        if resumesAt != nil && sentence.number == resumesAt || ends(current.heading, at: index, within: asserting) {
          current.heading = asserting
          current.begins = true
        }
      }
      current.heading = Self.heading(ofStoryIn: sentence, under: current.heading) ?? current.heading
      lastNumber = sentence.number ?? lastNumber
      let isBody = current.addendum == 0 && !current.heading.has(any: .silentHeadings)
      hasBody = hasBody || isBody && sentence.isFinding.contains(true)
      sections.append(current)
      let isPreamble = current.heading.without([.originalHeading]).isEmpty && sequels[index] == .findings
      if isPreamble { sections[index].heading = [.techniqueHeading] }
    }
  }

  /// "This is a man of 50" and "Your breasts are dense" begin a history or a notice that has no heading.
  private static func heading(ofStoryIn sentence: ReportSentence, under heading: Cues) -> Cues? {
    guard sentence.allCues.has(.narrates), !heading.has(any: .silentHeadings + [.addendumHeading]) else { return nil }
    return heading.isEmpty
      ? [.requestHeading] : sentence.lead.lineEnds > 0 && !sentence.isListed ? [.techniqueHeading] : nil
  }

  private func heading(at index: Int, after asserting: Cues) -> Cues? {
    let sentence = lines[index].sentence
    // A diagnosis at the top is the referrer's.
    if headings[index] == [.requestHeading, .impressionHeading] {
      return sequels[index] == .nothing && index > 0 ? [.impressionHeading] : [.requestHeading]
    }
    guard asserting.has(.impressionHeading) else { return headings[index] }
    if headings[index] == [.techniqueHeading], lines[index - 1].heading != nil { return nil }
    // What follows the impression under a heading of its own is a comment or a notice.
    let isUnknown =
      headings[index] == nil && sentence.lead.lineEnds > 0 && sentence.words[0].isInCapitals && !sentence.isListed
      && headings[index - 1] == nil && sentence.labelEnd != nil && !Self.namesBodyPart(inLabelOf: sentence)
      && !sentence[(sentence.labelEnd ?? 0) - 1].has(.modality)
    return isUnknown || headings[index] == [.otherHeading] ? [.adviceHeading] : headings[index]
  }

  /// Without a heading for the findings, a silent section must end by itself. Else it would swallow the report.
  private func ends(_ silent: Cues, at index: Int, within asserting: Cues) -> Bool {
    let sentence = lines[index].sentence
    let last = lines[index - 1].sentence
    let cues = sentence.allCues
    let lineEnds = sentence.lead.lineEnds
    if sequels[index] == .findings && !asserting.has(.findingsHeading) { return false }
    let isBodyLabel =
      Self.namesBodyPart(inLabelOf: sentence) && !sentence.isFinding[..<(sentence.labelEnd ?? 0)].contains(true)
    if silent.has(.adviceHeading), asserting.has(.impressionHeading) { return false }
    if isBodyLabel, lineEnds > (silent.has(.techniqueHeading) ? 0 : 1) { return true }
    if lines[index - 1].heading != nil || last.words.last?.stem == ":" { return false }
    if sentence.isListed { return silent.has(.techniqueHeading) && sentence.number == 1 && lineEnds > 1 }
    if cues.has(.person), !silent.has(any: [.techniqueHeading, .comparisonHeading]) { return false }
    if silent.has(any: [.requestHeading, .pastHeading, .comparisonHeading]), turnsToImages(at: index) { return true }
    let observes = cues.has(.observes) || sentence.describesAnatomy
    if observes, lineEnds > 0 || silent.has(.techniqueHeading) { return true }
    return lineEnds > 1
      || lineEnds > 0
        && (isBodyLabel || sequels[index] == .nothing && !silent.has(any: [.adviceHeading, .doubtHeading]))
  }

  /// The referrer may quote findings, so nothing counts before a sentence that announces the examination.
  private func turnsToImages(at index: Int) -> Bool {
    lines[index].sentence.announcesExamination || index > lastAnnouncement && lines[index].sentence.beginsFindings
  }

  /// Bare names at the top, such as "Pneumonia. Cough.", are the indication if a whole report follows them.
  private mutating func markOpeningRequest() {
    let opening = lines.indices.prefix { index in
      let sentence = lines[index].sentence
      return headings[index] == nil && !sentence.allCues.has(.affirms)
        && sentence.words.indices.allSatisfy {
          sentence.isTerm[$0] || sentence.placeAt[$0] != nil || sentence.stem($0) == "."
            || sentence[$0].has(any: .sides + [.comma, .and])
        }
    }
    let next = opening.upperBound
    guard next < lines.count, headings[next]?.has(any: [.impressionHeading, .addendumHeading]) != true else { return }
    let isTitle = sections[next].heading == [.techniqueHeading]
    guard isTitle || sequels[next] == .impression && lines[next].sentence.lead.lineEnds > 0 else { return }
    for index in opening { sections[index].heading = [.requestHeading] }
  }

  /// "1 - osteopenia" is an item of a list, unless it follows "0 - normal".
  private mutating func markLegends() {
    var isLegend = false
    for (index, (sentence, _)) in lines.enumerated() {
      let isKeyed = sentence.words[0].isNumber && sentence.words.dropFirst().first?.lead.hasBullet == true
      let beginsScale = sentence.stem(0) == "0" || sentence[1].has(.normal) && sentence.endsSegment(2)
      isLegend = isKeyed && (isLegend || beginsScale)
      if isLegend { sections[index].heading = [.adviceHeading] }
    }
  }

  /// "CT chest, pulmonary embolism" names an examination, with or without a heading.
  private mutating func markTitles() {
    for index in lines.indices.lazy.filter({ [lines] in lines[$0].heading == nil }).prefix(Self.titleSentences) {
      let sentence = lines[index].sentence
      let opening = sentence.words.indices.prefix { !sentence.isFinding[$0] }
      // "Ultrasound of the back of the right eye: retinal detachment" is a whole report.
      let isAnswered = sequels[index] == .nothing && opening.contains { sentence.stem($0) == ":" }
      guard sections[index].heading.without([.findingsHeading]).isEmpty, sentence.labelEnd == nil, !isAnswered,
        sentence.cues(at: opening).has(.modality), !sentence.allCues.has(any: [.verb, .observes, .denies])
      else { continue }
      sections[index].heading = [.techniqueHeading]
    }
  }
}
