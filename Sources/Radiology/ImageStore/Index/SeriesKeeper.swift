internal import DocumentKit
internal import ImageKit
internal import Items
internal import OS

/// Adds and removes series. The first one brings its study, and the last one takes it away.
///
/// Both changes write the study's row, so they happen one after the other.
struct SeriesKeeper {
  let index: ImageIndex
  /// With a chart, a new series may name any patient. The chart then decides whether it belongs to its study.
  var hasChart = false

  private var catalogue: DocumentCatalogue { index.catalogue }

  /// The instance's series, which is added if it is missing. Nil if another writer was quicker.
  func series(for instance: ReceivedInstance, in datastore: String) async throws -> SeriesRow? {
    let study = StudyPlace(datastore: datastore, uid: instance.studyUID)
    if let known = try await catalogue.get(instance.seriesUID, in: study.series) {
      guard known.value.place.isPrimary else { throw ImageRefusal(.conflict, "SeriesInstanceUID is the id of a copy") }
      return known
    }
    let claims = InstanceClaims(index: index, datastore: datastore)
    try await claims.requireFree(instance.record.name, for: instance.seriesUID, of: study)
    let id = SeriesPlace.newID()
    let (place, now) = (SeriesPlace(study: study, uid: instance.seriesUID, imageSet: id), EpochTime.nowMs)
    let row = study.series.row(
      place.uid, SeriesRecord(place: place, createdAtMs: now, updatedAtMs: now),
      attachment: try instance.summary(SeriesRecord.summaryTags))
    let notes = [SeriesPlace.all(in: datastore), SeriesPlace.changed].map { $0.row(id, place).replacing(nil) }
    return try await catalogue.commit(joining(study, with: instance) + notes + [row.replacing(nil)]) ? row : nil
  }

  /// Adds an empty, unfinished copy. Returns false if the study has changed meanwhile.
  func addCopy(_ place: SeriesPlace, of source: SeriesRow, isForced: Bool) async throws -> Bool {
    guard let study = try await index.study(at: place.study) else { throw ImageRefusal.deletedSet }
    var record = SeriesRecord(place: place, createdAtMs: EpochTime.nowMs, updatedAtMs: EpochTime.nowMs)
    record.latestVersion = ImageSetVersion(number: 1, status: .copying, isForced: isForced ? true : nil)
    var changes = [SeriesPlace.all(in: place.study.datastore), SeriesPlace.changed].map {
      $0.row(place.imageSet, place).replacing(nil)
    }
    changes.append(place.study.series.row(place.name, record, attachment: source.attachment).replacing(nil))
    return try await catalogue.commit(changes + [study.with { _ in }.replacing(study)])
  }

  /// Removes an empty series without the traces of a deletion, because a restore may have taken its instances.
  func forget(_ series: SeriesRow, note: Shelf<SeriesPlace>.Row) async throws {
    let place = series.value.place
    let pointer = try await catalogue.get(place.imageSet, in: SeriesPlace.all(in: place.study.datastore))
    _ = try await remove(series, with: [note.removal, pointer?.removal].compactMap(\.self))
  }

  /// Returns false if it has changed since it was read.
  func remove(_ series: SeriesRow, with others: [CatalogueChange] = []) async throws -> Bool {
    let place = series.value.place.pointer
    guard let study = try await index.study(at: place.study) else { return false }
    var changes = others + [series.removal] + ImageUpkeep.garbageNotes(for: place)
    if !series.value.isChanged { changes.append(SeriesPlace.changed.row(place.imageSet, place).replacing(nil)) }
    if !place.isPrimary,
      let entry = try await catalogue.get(place.imageSet, in: SeriesPlace.copies(in: place.study.datastore))
    {
      changes.append(entry.removal)
    }
    if try await catalogue.all(place.study.series).count > 1 {
      return try await catalogue.commit(changes + [study.with { _ in }.replacing(study)])
    }
    for (list, name) in try study.entries() {
      if let entry = try await catalogue.get(name, in: list) { changes.append(entry.removal) }
    }
    return try await catalogue.commit(changes + [study.removal, counting(-1, in: place.study.datastore)])
  }

  /// Gives the study the attributes of its oldest series, which a correction may have changed. It leaves another patient to
  /// the chart.
  func describe(_ place: StudyPlace) async throws {
    // A writer looks again, because the series may have changed since it read them.
    try await DocumentCatalogue.retrying {
      guard let study = try await index.study(at: place) else { return true }
      let known = try study.attributes()
      let shown = try ShownStudy(study, hasChart: hasChart)
      let rows = try await index.series(of: place).filter(shown.includes)
      let sets = try rows.sorted { $0.value.createdAtMs < $1.value.createdAtMs }.map { try $0.attributes() }
        .filter { !hasChart || $0.agrees(with: known) }
      guard var summary = sets.first?.only(DICOMTag.ofPatient + DICOMTag.ofStudy) else { return true }
      for set in sets where summary.patientDifference(from: set) == nil {
        let blanks = DICOMTag.ofPatient.filter { summary.text($0) == nil && set.text($0) != nil }
        summary = set.only(blanks).completed(by: summary)
      }
      if summary.elements == known.elements { return true }
      try await rewrite(study, as: place.study.row(study.name, study.value, attachment: summary.json.serialized))
      return false
    }
  }

  /// Replaces a study's row, and its rows on the lists. It does nothing if another writer was quicker.
  func rewrite(_ row: StudyRow, as wanted: StudyRow) async throws {
    let entries = try wanted.entries()
    var changes = [wanted.replacing(row)]
    for (list, name) in entries {
      let old = try await catalogue.get(name, in: list)
      changes.append(list.row(name, wanted.value, attachment: wanted.attachment).replacing(old))
    }
    for (list, name) in try row.entries() where !entries.contains(where: { $0.list == list && $0.name == name }) {
      if let old = try await catalogue.get(name, in: list) { changes.append(old.removal) }
    }
    _ = try await catalogue.commit(changes)
  }

  /// It asks the series, because the study's row may show a patient whose images are all rejected or deleted.
  func requirePatient(of study: StudyPlace, in instance: ReceivedInstance) async throws {
    guard !hasChart else { return }
    for series in try await index.imageSets(of: study) where series.value.place.isPrimary && !series.value.isWithdrawn {
      try instance.requireSamePatient(asStudy: series.attributes())
    }
  }

  private func joining(_ place: StudyPlace, with instance: ReceivedInstance) async throws -> [CatalogueChange] {
    if let study = try await index.study(at: place) {
      let known = try study.attributes()
      let isSamePatient = known.patientDifference(from: instance.attributes) == nil
      if !isSamePatient { try await requirePatient(of: place, in: instance) }
      let summary = try (isSamePatient ? instance.filling(known) : nil) ?? study.attachment
      return [place.study.row(place.uid, study.value, attachment: summary).replacing(study)]
    }
    let summary = try instance.summary(DICOMTag.ofPatient + DICOMTag.ofStudy)
    let study = place.study.row(place.uid, StudyRecord(place: place), attachment: summary)
    let rows = try [study] + study.entries().map { $0.row($1, study.value, attachment: summary) }
    return try await rows.map { $0.replacing(nil) } + [counting(1, in: place.datastore)]
  }

  private func counting(_ change: Int, in id: String) async throws -> CatalogueChange {
    let datastore = try await index.datastore(id)
    return datastore.with { $0.studyCount += change }.replacing(datastore)
  }
}
