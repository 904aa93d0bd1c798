internal import DocumentKit
internal import Environment
internal import OS
internal import ObjectStores
package import StoreSupport

/// Reports changed studies, and deletes what deleted image sets have left. The table lists this work, so it survives a crash.
package struct ImageUpkeep: Sendable {
  /// Runs at least once after each change of a study. Another process may run it for the same study at the same time.
  package typealias Report = @Sendable (StudyPlace) async throws -> Void

  /// No write of a file takes longer.
  private static let writeMsMax = 3_600_000
  private static let deletesPerCommit = 25

  private let images: Images
  private let report: Report

  private var catalogue: DocumentCatalogue { images.index.catalogue }

  package init(_ images: Images, report: @escaping Report) { (self.images, self.report) = (images, report) }

  /// The second one finds files that were on their way during the deletion.
  static func garbageNotes(for place: SeriesPlace) -> [CatalogueChange] {
    [(0, "first"), (writeMsMax, "last")].map {
      SeriesPlace.garbage.row("\(EpochTime.nowMs + $0)/\(place.imageSet)/\($1)", place).replacing(nil)
    }
  }

  package func run(in chores: Chores) async throws {
    async let _ = chores.repeating("deleted images wait for their removal") { try await collectGarbage() }
    async let _ = EarlierImages(images: images).run(in: chores)
    try await chores.repeating("studies wait to join their orders") { try await reportChanges() }
  }

  /// One failing study holds up no other.
  private func reportChanges() async throws {
    var failure: (any Error)?
    for (study, notes) in Dictionary(grouping: try await catalogue.all(SeriesPlace.changed), by: \.value.study) {
      do { try await settle(study, notes) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  /// A note goes only if its series is still as it was before the report.
  private func settle(_ study: StudyPlace, _ notes: [Shelf<SeriesPlace>.Row]) async throws {
    var endings: [[CatalogueChange]] = []
    for note in notes {
      let series = try await images.index.series(at: note.value)
      if let series, series.value.isUnfinished {
        let isAbandoned = series.value.createdAtMs + Self.writeMsMax < EpochTime.nowMs
        if isAbandoned { try await SeriesKeeper(index: images.index).forget(series, note: note) }
      } else {
        endings.append([note.removal] + (series.map { [Self.reported($0).replacing($0)] } ?? []))
      }
    }
    guard !endings.isEmpty else { return }
    try await images.keeper.describe(study)
    try await report(study)
    for changes in endings { _ = try await catalogue.commit(changes, usesToken: false) }
  }

  private static func reported(_ series: SeriesRow) -> SeriesRow {
    series.with {
      $0.isChanged = false
      $0.hasShrunk = nil
    }
  }

  package func collectGarbage() async throws {
    try await catalogue.visit(InstanceDeletion.files) { note in
      for key in note.value { try await images.bucket.delete(key) }
      _ = try await catalogue.commit([note.removal], usesToken: false)
    }
    try await catalogue.visit(SeriesPlace.garbage, before: "\(EpochTime.nowMs)") { note in
      let place = note.value
      for prefix in [place.filePrefix, place.detailsPrefix] {
        try await images.bucket.visit(prefix) { try await images.bucket.delete($0.name) }
      }
      let claims = InstanceClaims(index: images.index, datastore: place.study.datastore)
      for shelf in [place.instances, place.formerInstances] {
        try await empty(shelf) { rows in
          var removals: [CatalogueChange?] = []
          for name in Set(rows.map(\.value.name)) { removals.append(try await claims.removal(of: name, by: place)) }
          return removals.compactMap(\.self)
        }
      }
      try await empty(place.versions) { _ in [] }
      try await Rejections(index: images.index, study: place.study).removeAll(by: place)
      let sets = SeriesPlace.all(in: place.study.datastore)
      let pointer = note.name.hasSuffix("last") ? try await catalogue.get(place.imageSet, in: sets) : nil
      _ = try await catalogue.commit([note.removal, pointer?.removal].compactMap(\.self), usesToken: false)
    }
  }

  /// - Parameter dependants: the removals that go with some rows.
  private func empty<Value>(
    _ shelf: Shelf<Value>, dependants: ([Shelf<Value>.Row]) async throws -> [CatalogueChange]
  ) async throws {
    while true {
      let page = ShelfCursor(shelf, in: catalogue, pageRows: Self.deletesPerCommit).prefix(Self.deletesPerCommit)
      let rows: [Shelf<Value>.Row] = try await page.reduce(into: []) { $0.append($1) }
      if rows.isEmpty { return }
      _ = try await catalogue.commit(rows.map(\.removal) + dependants(rows), usesToken: false)
    }
  }
}
