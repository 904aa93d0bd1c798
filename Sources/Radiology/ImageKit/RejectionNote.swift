/// A Key Object Selection that withdraws instances (IHE Imaging Object Change Management).
package struct RejectionNote: Sendable {
  private static let keyObjectClass = "1.2.840.10008.5.1.4.1.1.88.59"
  /// For quality, for patient safety, for a wrong worklist entry, and after the time of retention.
  private static let titles = ["113001", "113037", "113038", "113039"]
  private static let evidenceSequence: DICOMTag = 0x0040_A375
  private static let identicalDocumentsSequence: DICOMTag = 0x0040_A525
  private static let contentSequence: DICOMTag = 0x0040_A730
  private static let referencedSeriesSequence: DICOMTag = 0x0008_1115
  private static let referencedSOPSequence: DICOMTag = 0x0008_1199
  private static let referencedInstance: DICOMTag = 0x0008_1155

  /// The UIDs of the rejected instances in the note's own study.
  package let instances: Set<String>
  /// It also rejects instances of a study that gets no copy of the note (PS3.3, C.17.6.2.1).
  package let reachesOtherStudies: Bool

  /// Nil for any other instance.
  package init?(_ set: DICOMSet) {
    guard set.text(.sopClassUID) == Self.keyObjectClass, let title = set.conceptName, title.codingScheme == "DCM",
      Self.titles.contains(title.codeValue ?? "")
    else { return nil }
    let copied = Set(set.items(Self.identicalDocumentsSequence).map { $0.text(.studyInstanceUID) })
    let studies = set.items(Self.evidenceSequence)
    let others = studies.filter { ![nil, set.text(.studyInstanceUID)].contains($0.text(.studyInstanceUID)) }
    let all = Self.references(in: set.items(Self.contentSequence) + Self.series(of: studies))
    instances = all.subtracting(Self.references(in: Self.series(of: others)))
    reachesOtherStudies = others.contains { !copied.contains($0.text(.studyInstanceUID)) }
  }

  private static func series(of studies: [DICOMSet]) -> [DICOMSet] {
    studies.flatMap { $0.items(referencedSeriesSequence) }
  }

  private static func references(in items: [DICOMSet]) -> Set<String> {
    Set(items.flatMap { $0.items(referencedSOPSequence) }.compactMap { $0.text(referencedInstance) })
  }
}
