internal import DocumentKit
internal import ImageKit
internal import StoreSupport

/// Walks once over the images that earlier releases have stored. It claims their UIDs, and applies their rejection notes.
struct EarlierImages: Sendable {
  /// The last study that is done.
  private struct Progress: Codable {
    var datastore = ""
    var study = ""
    var isDone = false
  }

  private static let shelf = Shelf<Progress>("upgrades")
  private static let rowName = "claims"
  private static let studiesPerPage = 10

  let images: Images

  private var index: ImageIndex { images.index }

  func run(in chores: Chores) async throws {
    try await chores.repeating("images of an earlier release wait for their check", pause: .seconds(30)) {
      while try await advance() {}
    }
  }

  /// Returns false at the end. Several servers may do the same studies.
  private func advance() async throws -> Bool {
    let known = try await index.catalogue.get(Self.rowName, in: Self.shelf)
    var progress = known?.value ?? Progress()
    if progress.isDone { return false }
    let list = StudyRecord.list(of: progress.datastore)
    let page = try await index.catalogue.page(of: list, from: progress.study, limit: Self.studiesPerPage)
    for study in page.rows {
      for series in try await index.series(of: study.value.place) { try await update(series) }
    }
    progress.study = page.last ?? ""
    if page.last == nil {
      let next = try await index.catalogue.page(of: DatastoreRecord.shelf, from: progress.datastore, limit: 1).rows
      progress.datastore = next.first?.name ?? ""
      progress.isDone = next.isEmpty
    }
    _ = try await index.catalogue.commit([Self.shelf.row(Self.rowName, progress).replacing(known)], usesToken: false)
    return true
  }

  /// Of two instances with one UID, the first gets the claim. Both stay.
  private func update(_ series: SeriesRow) async throws {
    let place = series.value.place
    let claims = InstanceClaims(index: index, datastore: place.study.datastore)
    for try await instance in index.instances(of: place) {
      do {
        try await DocumentCatalogue.retrying { try await claims.take(instance.name, for: place) }
      } catch is ImageRefusal {}
      guard series.value.hasStructuredReports, instance.value.frameCount == 0, instance.hasDetails,
        let note = try await RejectionNote(images.details(of: instance, in: place).attributes())
      else { continue }
      try await Rejections(index: index, study: place.study).add(note.instances.union([instance.value.uid]), by: place)
    }
  }
}
