internal import HL7
package import Items

/// What all datastores together hold of one study. Texts are as DICOM writes them.
package struct StoredStudy {
  package struct Series {
    let entry: SeriesEntry
    let instanceCount: Int

    package init(uid: String, datastore: String, modality: String?, title: String?, count: Int, hasFrames: Bool) {
      instanceCount = count
      entry = SeriesEntry([
        \.uid: uid, \.datastore: datastore, \.modality: clipped(modality, to: 16), \.count: "\(count)",
        \.description: clipped(title, to: 64), \.hasFrames: hasFrames ? "true" : nil,
      ])
    }
  }

  /// The attributes that decide which order a study joins.
  static var identity: [any NamedAttribute] {
    let study = ImagingStudy.schema
    return [
      study.recordNumber, study.assigningAuthority, study.universalId, study.lastName, study.firstName,
      study.dateOfBirth, study.accessionNumber, study.hasTwoPatients, study.hasDifferingSeries,
    ]
  }

  package var datastores: [String] = []
  /// Oldest first.
  package var imageSets: [String] = []
  package var patientID: String?
  package var issuer: String?
  package var universalIssuer: String?
  package var name: String?
  package var birthDate: String?
  package var accession: String?
  package var date: String?
  package var title: String?
  /// Some series name another patient. They are left out.
  package var hasTwoPatients = false
  /// Its series have different names or accession numbers.
  package var hasDifferingSeries = false
  /// None if the study is deleted.
  package var series: [Series] = []
  /// By series UID: the instances of its fullest copy that are not marked as lost.
  package var intactCounts: [String: Int] = [:]
  /// The UIDs of the series that the table knows, and that somebody has deleted.
  package var deletedSeries: Set<String> = []
  /// Further items of the study's partition, by sort key: dose events and contrast.
  package var facts: [String: [String: AttributeValue]] = [:]

  package init() {}

  /// The series that have fewer instances than they once had, each with that count. A dismissal gives up what only the table knows.
  func lostSeries(of study: ImagingStudy) -> [SeriesEntry] {
    // The deletion of an image set that the item has no room for would pass for a loss.
    let listsAll = study.imageSets.count < RecordLimits.listedSeriesMax
    var known = study.lostSeries
    if listsAll || series.isEmpty && deletedSeries.isEmpty { known += study.series }
    if study.matchStatus == .dismissed { known = [] }
    known.removeAll { deletedSeries.contains($0.uid ?? "") }
    let counts = (known + series.map(\.entry)).map { ($0.uid ?? "", Int($0.count ?? "") ?? 0) }
    let short = Dictionary(counts, uniquingKeysWith: max).filter { $0.value > intactCounts[$0.key, default: 0] }
    return short.sorted { $0.key < $1.key }.prefix(RecordLimits.listedSeriesMax).map {
      SeriesEntry([\.uid: $0.key, \.count: "\($0.value)"])
    }
  }

  /// Names and numbers have the attributes of a profile, so residency rules for those cover them.
  func describe(in study: ImagingStudy) {
    let texts: KeyValuePairs<ImagingStudy.TextField, String?> = [
      \.recordNumber: patientID, \.assigningAuthority: issuer, \.universalId: universalIssuer,
      \.lastName: namePart(0), \.firstName: namePart(1), \.dateOfBirth: Self.day(birthDate),
      \.accessionNumber: accession, \.studyDate: Self.day(date), \.studyDescription: title,
      \.modalities: Set(series.compactMap { $0.entry.modality }).sorted().joined(separator: " "),
    ]
    // One more than an identifier may have, so a cut one matches nothing.
    for (field, text) in texts { study[field] = clipped(text, to: RecordLimits.identifierLengthMax + 1) }
    study.hasTwoPatients = hasTwoPatients
    study.hasDifferingSeries = hasDifferingSeries
    study.datastores = datastores.map { ImagePlace([\.id: $0]) }
    study.imageSets = imageSets.prefix(RecordLimits.listedSeriesMax).map { ImagePlace([\.id: $0]) }
    study.series = series.prefix(RecordLimits.listedSeriesMax).map(\.entry)
    study.seriesCount = series.count
    study.instanceCount = series.reduce(0) { $0 + $1.instanceCount }
  }

  /// A name may be written in three scripts, with `=` between them.
  private func namePart(_ place: Int) -> String? {
    name?.split(separator: "=").map {
      $0.split(separator: "^", omittingEmptySubsequences: false).dropFirst(place).first ?? ""
    }.joined(separator: "=")
  }

  private static func day(_ text: String?) -> String? {
    guard let digits = text?.filter(\.isNumber), digits.count == 8 else { return nil }
    return HL7Time(digits, in: .utc)?.day(in: .utc)
  }
}

/// Spaces around a DICOM text mean nothing.
private func clipped(_ text: String?, to length: Int) -> String? {
  var kept = (text ?? "").unicodeScalars.drop { $0 == " " }
  while kept.last == " " { kept.removeLast() }
  return kept.isEmpty ? nil : String(kept.prefix(length))
}
