internal import ImageKit
internal import ImageStore
internal import Items
internal import Records
internal import TimeZones

/// Reads a study from all datastores, as often as one report needs it.
final class StudyReading {
  /// By image set. It changes with the instances.
  typealias Version = [String: [Int]]
  private typealias Series = (record: SeriesRecord, attributes: DICOMSet)

  private static let universalEntityID: DICOMTag = 0x0040_0032

  private let uid: String
  private let images: Images
  private var datastores: Set<String>
  /// Many events take several transactions, but their reports are read once.
  private var knownFacts: (version: Version, facts: StoredStudy.Facts) = ([:], [:])
  /// Of the last read.
  private(set) var copies: [IndexedStudy] = []

  var version: Version { Self.version(of: series) }

  /// Oldest first.
  private var series: [Series] { copies.flatMap(\.series).sorted { $0.record.createdAtMs < $1.record.createdAtMs } }

  init(_ uid: String, in datastores: Set<String>, of images: Images) {
    self.uid = uid
    self.datastores = datastores
    self.images = images
  }

  /// It gets what the study's item lists.
  func read(datastores known: [String], imageSets: [String]) async throws -> StoredStudy {
    datastores.formUnion(known)
    copies = try await readCopies()
    let all = series
    var study = StoredStudy()
    study.datastores = Set(all.map(\.record.place.study.datastore)).sorted()
    study.imageSets = all.map(\.record.place.imageSet)
    study.series = all.map(stored)
    study.intactCounts = Dictionary(all.map { ($0.record.place.uid, $0.record.intactCount) }, uniquingKeysWith: max)
    study.facts = facts
    study.doseRules = images.settings.doseThresholds.digest
    study.doseAlert = images.settings.doseThresholds.alert
    for id in Set(imageSets).subtracting(study.imageSets) {
      if let place = try await images.index.deletedSet(id, in: known) { study.deletedSeries.insert(place.uid) }
    }
    study.deletedSeries.formUnion(all.filter { $0.record.hasShrunk == true }.map(\.record.place.uid))
    for datastore in datastores where !study.deletedSeries.isEmpty && !study.isRejected {
      study.isRejected = try await images.index.hasRejectionNote(in: StudyPlace(datastore: datastore, uid: uid))
    }
    return study
  }

  /// Whether the index still has each series of the last read.
  func isStillStored() async throws -> Bool {
    let present = try await readCopies().flatMap(\.series).map(\.record.place.imageSet)
    return Set(series.map(\.record.place.imageSet)).isSubset(of: present)
  }

  private func readCopies() async throws -> [IndexedStudy] {
    var found: [IndexedStudy] = []
    for datastore in datastores.sorted() {
      let place = StudyPlace(datastore: datastore, uid: uid)
      if let copy = try await IndexedStudy(place, in: images.index) { found.append(copy) }
    }
    return found
  }

  private func facts(of imageSets: Set<String>) async throws -> StoredStudy.Facts {
    let own = series.filter { imageSets.contains($0.record.place.imageSet) }
    let version = Self.version(of: own)
    if version == knownFacts.version { return knownFacts.facts }
    var found = StudyFacts(studyUID: uid, zone: images.settings.timeZone)
    for (record, summary) in own {
      try await images.visitNotableInstances(of: record, modality: summary.text(.modality) ?? "") { found.add($0) }
    }
    var facts: StoredStudy.Facts = [:]
    for (id, event) in found.doseItems { facts["DOSE#\(id)"] = event }
    facts[StoredStudy.contrastSort] = found.contrastItem
    knownFacts = (version, facts)
    return facts
  }

  private static func version(of series: [Series]) -> Version {
    Dictionary(
      uniqueKeysWithValues: series.map(\.record).map {
        ($0.place.imageSet, [$0.instanceCount, $0.intactCount, $0.updatedAtMs])
      })
  }

  static func label(of set: DICOMSet) -> ImageLabel {
    ImageLabel(
      patientID: set.text(.patientID), issuer: set.text(.issuerOfPatientID),
      universalIssuer: set.items(.issuerOfPatientIDQualifiersSequence).first?.text(Self.universalEntityID),
      name: set.text(.patientName), birthDate: set.text(.patientBirthDate), accession: set.text(.accessionNumber))
  }

  private func stored(_ series: Series) -> StoredStudy.Series {
    let (record, set) = series
    var stored = StoredStudy.Series(
      Self.label(of: set), uid: record.place.uid, imageSet: record.place.imageSet,
      datastore: record.place.study.datastore,
      modality: set.text(.modality), title: set.text(.seriesDescription), count: record.instanceCount,
      hasFrames: record.frameCount > 0)
    stored.number = set.text(.seriesNumber).flatMap { Int($0) }
    let siteDate = images.settings.timeZone.flatMap { DeviceTime(studyOf: set)?.converted(to: $0).date }
    stored.studyDate = siteDate?.filter(\.isNumber) ?? set.text(.studyDate)
    stored.studyTitle = set.text(.studyDescription)
    stored.requests = set.items(.requestAttributesSequence).compactMap {
      StudyRequest(
        accession: $0.text(.accessionNumber), studyUID: $0.text(.studyInstanceUID),
        stepID: $0.text(WorklistTag.stepID) ?? $0.text(WorklistTag.procedureID))
    }
    return stored
  }
}
