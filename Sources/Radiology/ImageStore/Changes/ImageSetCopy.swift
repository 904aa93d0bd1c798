internal import DocumentKit
internal import ImageKit

/// Copies the instances of one version of an image set. Each gets a file of its own, and enters as if it were sent.
package struct ImageSetCopy: Sendable {
  /// The caller waits for the end.
  private static let instancesMax = 5_000
  private static let copiesAtOnce = 4

  private let images: Images
  private let ingest: ImageIngest
  private let source: SeriesRow
  private let names: Set<String>
  private let isForced: Bool

  private var index: ImageIndex { images.index }

  /// - Parameter uids: of the instances. Nil stands for all.
  package init(
    of place: SeriesPlace, latestVersion: Int, uids: Set<String>?, isForced: Bool, images: Images, ingest: ImageIngest
  ) async throws {
    self.images = images
    self.ingest = ingest
    self.isForced = isForced
    let source = try await images.index.latest(at: place, expecting: latestVersion)
    self.source = source
    guard uids?.count ?? source.value.instanceCount <= Self.instancesMax else {
      throw ImageRefusal(.invalid, "one call copies at most \(Self.instancesMax) instances; name them in DICOMCopies")
    }
    var names: Set<String> = []
    for try await row in images.index.instances(of: place) where uids?.contains(row.value.uid) != false {
      names.insert(row.name)
    }
    guard names.count >= uids?.count ?? 1 else {
      throw ImageRefusal(.invalid, "the image set lacks one of these instances")
    }
    self.names = names
    try await images.requirePixels(of: [place])
  }

  /// The new image set is no series of the study. It is hidden until it is whole.
  package func toNewSet(_ id: String) async throws -> SeriesRow {
    let own = source.value.place
    let place = SeriesPlace(study: own.study, uid: own.uid, imageSet: id, isCopy: true)
    try await DocumentCatalogue.retrying {
      try await SeriesKeeper(index: index).addCopy(place, of: source, isForced: isForced)
    }
    do {
      try await copyAll(as: nil) { try await ingest.file($0, in: place) }
      try await DocumentCatalogue.retrying {
        var change = SeriesChange(try await index.latest(at: place))
        change.record.latestVersion?.status = .copied
        change.others = [SeriesPlace.copies(in: place.study.datastore).row(id, place).replacing(nil)]
        return try await index.catalogue.commit(change.finished().changes)
      }
    } catch {
      // If this fails too, the upkeep removes the unfinished copy.
      try? await images.delete(place)
      throw error
    }
    return try await index.latest(at: place)
  }

  /// The instances take the patient, study and series of the destination.
  package func into(_ place: SeriesPlace, latestVersion: Int) async throws -> SeriesRow {
    let attributes = try await index.latest(at: place, expecting: latestVersion).attributes()
    guard try isForced || attributes.elements == source.attributes().elements else {
      throw ImageRefusal(.conflict, "the image sets differ in patient, study or series; use force")
    }
    if place.isPrimary { try await requireFreeUIDs(for: place.uid, of: place.study) }
    try await DocumentCatalogue.retrying {
      var change = SeriesChange(try await index.latest(at: place, expecting: latestVersion))
      change.beginVersion(.copied, isForced: isForced)
      return try await index.catalogue.commit(change.finished().changes)
    }
    try await copyAll(as: attributes) { try await ingest.file($0, in: place) }
    return try await index.latest(at: place)
  }

  /// The instances join the series that their UIDs name.
  package func promote() async throws -> SeriesRow {
    let attributes = try source.attributes()
    let datastore = source.value.place.study.datastore
    let study = StudyPlace(datastore: datastore, uid: attributes.text(.studyInstanceUID) ?? "")
    let uid = attributes.text(.seriesInstanceUID) ?? ""
    try await requireFreeUIDs(for: uid, of: study)
    try await copyAll(as: nil) { try await ingest.file($0, in: datastore) }
    guard let series = try await index.series(uid, of: study) else {
      throw ImageRefusal(.conflict, "these instances are rejected in their study")
    }
    return series
  }

  private func requireFreeUIDs(for uid: String, of study: StudyPlace) async throws {
    let claims = InstanceClaims(index: index, datastore: study.datastore)
    for name in names { try await claims.requireFree(name, for: uid, of: study) }
  }

  /// - Parameter series: the attributes of patient, study and series that each instance takes.
  private func copyAll(
    as series: DICOMSet?, store: @escaping @Sendable (ReceivedInstance) async throws -> ImageIngest.Receipt
  ) async throws {
    var rows = VersionCursor(source.value, in: index)
    try await withThrowingTaskGroup(of: Void.self) { copies in
      var begun = 0
      while let row = try await rows.next() {
        guard names.contains(row.name) else { continue }
        copies.addTask { _ = try await store(copy(of: row, as: series)) }
        begun += 1
        if begun >= Self.copiesAtOnce { try await copies.next() }
      }
      try await copies.waitForAll()
    }
  }

  private func copy(of row: InstanceRow, as series: DICOMSet?) async throws -> ReceivedInstance {
    let place = source.value.place
    let details = try await images.storedDetails(of: row, in: place)
    var edits = AttributeEdits.joining(row.value.edits, place.edits)
    if let series {
      let own = try details.attributes().edited(by: edits)
      edits = .joining(edits, AttributeEdits(from: own, to: series, in: SeriesRecord.summaryTags))
    }
    return try await ReceivedInstance(details, file: images.storedFile(of: row, in: place).bytes, edits: edits)
  }
}
