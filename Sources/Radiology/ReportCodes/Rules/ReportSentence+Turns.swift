/// Finds where a report of one paragraph turns from the request to the images.
extension ReportSentence {
  private static let openingWordsMax = 4
  /// A sentence with one of these still tells of the patient, or of another study.
  private static let stillRequest: Cues = [.narrates, .history, .earlier, .advises, .supposes, .digresses]

  /// "CT of the head was performed without contrast."
  var announcesExamination: Bool {
    let isDone = words.contains { ["performed", "acquired", "obtained", "conducted"].contains($0.stem) }
    return isDone && beginsWithExamination && !isFinding.contains(true) && !allCues.has(any: Self.stillRequest)
  }

  /// "Chest X-ray PA: …", "Compared with the last study", "There is a nodule" and "The liver is normal".
  var beginsFindings: Bool {
    if self[0].has(.compares) { return true }
    if beginsWithExamination, let colon = words.firstIndex(where: { $0.stem == ":" }) {
      return !cues(at: 0..<colon).has(any: Self.stillRequest + [.observes])
    }
    if allCues.has(any: Self.stillRequest + [.modality, .pastTense]) { return false }
    return allCues.has(.observes) || describesAnatomy
  }

  var describesAnatomy: Bool {
    let callsNormal = allCues.has(.normal) && !places.isEmpty && !isFinding.contains(true)
    return callsNormal || lead.hasArticle && placeAt[0] != nil
  }

  /// "In the ultrasound" and "CT of 3/4/2005" quote another study.
  private var beginsWithExamination: Bool {
    let opening = words.indices.prefix(Self.openingWordsMax).prefix { !isFinding[$0] }
    let isDated = words.prefix { $0.stem != ":" }.contains { $0.isNumber && $0.stem.count > 3 }
    return cues(at: opening).has(.modality) && !self[0].has(.preposition) && !isDated
  }
}
