internal import Bytes
internal import DocumentKit
internal import ImageKit
internal import Items
internal import OS

/// Adds and removes series. The first one brings its study, and the last one takes it away.
///
/// Both changes write the study's row, so they happen one after the other.
struct SeriesKeeper {
  let index: ImageIndex

  private var catalogue: DocumentCatalogue { index.catalogue }

  /// The instance's series, which is added if it is missing. Nil if another writer was quicker.
  func series(for instance: ReceivedInstance, in datastore: String) async throws -> SeriesRow? {
    let study = StudyPlace(datastore: datastore, uid: instance.studyUID)
    if let known = try await catalogue.get(instance.seriesUID, in: study.series) {
      try instance.requireSamePatient(asSeries: known.attributes())
      return known
    }
    let id = (0..<16).map { _ in UInt8.random(in: 0...255) }.hexadecimal
    let (place, now) = (SeriesPlace(study: study, uid: instance.seriesUID, imageSet: id), EpochTime.nowMs)
    let row = study.series.row(
      place.uid, SeriesRecord(place: place, createdAtMs: now, updatedAtMs: now),
      attachment: try instance.summary(DICOMTag.ofPatient + DICOMTag.ofStudy + DICOMTag.ofSeries))
    let notes = [SeriesPlace.all(in: datastore), SeriesPlace.changed].map { $0.row(id, place).replacing(nil) }
    return try await catalogue.commit(joining(study, with: instance) + notes + [row.replacing(nil)]) ? row : nil
  }

  /// Removes an empty series without the traces of a deletion, because a restore may have taken its instances.
  func forget(_ series: SeriesRow, note: Shelf<SeriesPlace>.Row) async throws {
    let place = series.value.place
    let pointer = try await catalogue.get(place.imageSet, in: SeriesPlace.all(in: place.study.datastore))
    _ = try await remove(series, with: [note.removal, pointer?.removal].compactMap(\.self))
  }

  /// Returns false if it has changed since it was read.
  func remove(_ series: SeriesRow, with others: [CatalogueChange] = []) async throws -> Bool {
    let place = series.value.place
    guard let study = try await index.study(at: place.study) else { return false }
    var changes = others + [series.removal] + ImageUpkeep.garbageNotes(for: place)
    if !series.value.isChanged { changes.append(SeriesPlace.changed.row(place.imageSet, place).replacing(nil)) }
    if try await catalogue.all(place.study.series).count > 1 {
      return try await catalogue.commit(changes + [study.with { _ in }.replacing(study)])
    }
    for (list, name) in try study.entries() {
      if let entry = try await catalogue.get(name, in: list) { changes.append(entry.removal) }
    }
    return try await catalogue.commit(changes + [study.removal, counting(-1, in: place.study.datastore)])
  }

  private func joining(_ place: StudyPlace, with instance: ReceivedInstance) async throws -> [CatalogueChange] {
    if let study = try await index.study(at: place) {
      try instance.requireSamePatient(asStudy: study.attributes())
      let summary = try instance.filling(study.attributes()) ?? study.attachment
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
