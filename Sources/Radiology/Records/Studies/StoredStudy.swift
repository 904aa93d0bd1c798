package import Items

/// What all datastores together hold of one study.
package struct StoredStudy {
  /// Further items of the study's partition, by sort key: dose events and contrast.
  package typealias Facts = [String: [String: AttributeValue]]

  package static let contrastSort = "CONTRAST"

  /// One copy of a series. Texts are as DICOM writes them.
  package struct Series {
    var label: ImageLabel
    let imageSet: String
    let entry: SeriesEntry
    let instanceCount: Int
    package var number: Int?
    package var studyDate: String?
    package var studyTitle: String?
    package var requests: [StudyRequest] = []

    package init(
      _ label: ImageLabel, uid: String, imageSet: String, datastore: String, modality: String?, title: String?,
      count: Int, hasFrames: Bool
    ) {
      self.label = label
      self.imageSet = imageSet
      instanceCount = count
      entry = SeriesEntry([
        \.uid: uid, \.datastore: datastore, \.modality: modality?.dicomText(lengthMax: 16), \.count: "\(count)",
        \.description: title?.dicomText(lengthMax: 64), \.hasFrames: hasFrames ? "true" : nil,
      ])
    }
  }

  package var datastores: [String] = []
  /// Oldest first.
  package var imageSets: [String] = []
  /// Oldest first. None if the study is deleted.
  package var series: [Series] = []
  /// By series UID: the instances of its fullest copy that are not marked as lost.
  package var intactCounts: [String: Int] = [:]
  /// The UIDs of the series that the table knows, and that somebody has deleted.
  package var deletedSeries: Set<String> = []
  /// Whether series are gone, and the study has a rejection note.
  package var isRejected = false
  /// Reads the facts of the image sets that count.
  package var facts: (_ imageSets: Set<String>) async throws -> Facts = { _ in [:] }
  /// Names the rules for facts and thresholds. A study that was read under other rules is read again.
  package var doseRules: String?
  /// Says which thresholds these facts exceed.
  package var doseAlert: ([[String: AttributeValue]]) -> String? = { _ in nil }

  package init() {}

  /// Each once, oldest first.
  var labels: [ImageLabel] {
    var seen: Set<ImageLabel> = []
    return series.map(\.label).filter { seen.insert($0).inserted }
  }

  var modalities: Set<String> { Set(series.compactMap { $0.entry.modality }) }

  var day: String? { series.compactMap(\.studyDate).first?.dicomDay }

  /// Each once, oldest first. Those of a series are outdated if its accession number was corrected to none of theirs.
  var requests: [StudyRequest] {
    let valid = series.filter { one in
      let accessions = one.requests.compactMap { $0.accessionNumber }
      return accessions.isEmpty || one.label.accession.map(accessions.contains) ?? true
    }
    var seen: Set<StudyRequest> = []
    return Array(valid.flatMap(\.requests).filter { seen.insert($0).inserted }.prefix(RecordLimits.studyOrdersMax))
  }

  /// By series number. Of the copies of a series, the fullest one counts.
  var listing: [Series] {
    let fullest = Dictionary(grouping: series) { $0.entry.uid }.values.compactMap { copies in
      copies.max { $0.instanceCount < $1.instanceCount }
    }
    return fullest.sorted { ($0.number ?? .max, $0.entry.uid ?? "") < ($1.number ?? .max, $1.entry.uid ?? "") }
  }

  /// The same study with only some of its series.
  func only(_ isKept: (ImageLabel) -> Bool) -> StoredStudy {
    var part = self
    part.series = series.filter { isKept($0.label) }
    return part
  }

  /// The same study, in which these series have a label of their own.
  func marking(mistaken marks: [SeriesMark]) -> StoredStudy {
    var marked = self
    for place in series.indices where !marks.isEmpty {
      marked.series[place].label.isMistaken = marks.contains(SeriesMark(uid: series[place].entry.uid ?? ""))
    }
    return marked
  }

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

  func describe(in study: ImagingStudy) {
    summarise(in: study)
    study.doseRules = doseRules
    let requests = requests
    let addsNothing = requests.allSatisfy {
      $0.accessionNumber == study.accessionNumber && $0.stepId == nil && [nil, study.studyId].contains($0.studyId)
    }
    study.requests = addsNothing ? [] : requests
    study.datastores = datastores.map { ImagePlace([\.id: $0]) }
    study.imageSets = imageSets.prefix(RecordLimits.listedSeriesMax).map { ImagePlace([\.id: $0]) }
    study.series = listing.prefix(RecordLimits.listedSeriesMax).map(\.entry)
  }

  func summarise(in item: Entity<some ImagesSchema>) {
    let listing = listing
    item.studyDate = day
    item.studyDescription = series.compactMap(\.studyTitle).first?.dicomText()
    item.modalities = modalities.sorted().joined(separator: " ").dicomText()
    item.seriesCount = listing.count
    item.instanceCount = listing.reduce(0) { $0 + $1.instanceCount }
  }
}
