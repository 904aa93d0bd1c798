internal import DocumentKit
internal import Environment
package import Logging
internal import OS
internal import ObjectStores

/// Reports changed studies, and deletes what deleted image sets have left. The table lists this work, so it survives a crash.
package actor ImageUpkeep {
  /// Runs at least once after each change of a study. Another process may run it for the same study at the same time.
  package typealias Report = @Sendable (StudyPlace) async throws -> Void

  private static let pause = Duration.seconds(1)
  /// No write of a file takes longer.
  private static let writeMsMax = 3_600_000
  private static let deletesPerCommit = 25

  private let images: Images
  private let report: Report
  private let logger: Logger
  private var troubles: [String: String] = [:]

  private var catalogue: DocumentCatalogue { images.index.catalogue }

  package init(_ images: Images, logger: Logger, report: @escaping Report) {
    (self.images, self.logger, self.report) = (images, logger, report)
  }

  package var warnings: [String] { troubles.map { "\($0): \($1)" }.sorted() }

  /// The second one finds files that were on their way during the deletion.
  static func garbageNotes(for place: SeriesPlace) -> [CatalogueChange] {
    [(0, "first"), (writeMsMax, "last")].map {
      SeriesPlace.garbage.row("\(EpochTime.nowMs + $0)/\(place.imageSet)/\($1)", place).replacing(nil)
    }
  }

  package func run() async throws {
    async let _ = repeating("deleted images wait for their removal") { try await self.collectGarbage() }
    try await repeating("studies wait to join their orders") { try await self.reportChanges() }
  }

  /// Outlasts every failure, and shows it in ``warnings``.
  package func repeating(_ trouble: String, _ round: @Sendable () async throws -> Void) async throws {
    while true {
      do {
        try await round()
        troubles[trouble] = nil
      } catch {
        let earlier = troubles.updateValue("\(error)", forKey: trouble)
        if earlier == nil { logger.warning("\(trouble)", metadata: ["reason": "\(error)"]) }
      }
      try await TaskTimer.sleep(for: Self.pause)
    }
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
      if let series, series.value.instanceCount == 0 {
        let isAbandoned = series.value.createdAtMs + Self.writeMsMax < EpochTime.nowMs
        if isAbandoned { _ = try await SeriesKeeper(index: images.index).remove(series) }
      } else {
        endings.append([note.removal] + (series.map { [$0.with { $0.isChanged = false }.replacing($0)] } ?? []))
      }
    }
    if !endings.isEmpty { try await report(study) }
    for changes in endings { _ = try await catalogue.commit(changes, usesToken: false) }
  }

  private nonisolated func collectGarbage() async throws {
    let catalogue = images.index.catalogue
    try await catalogue.visit(SeriesPlace.garbage, before: "\(EpochTime.nowMs)") { note in
      let place = note.value
      for prefix in [place.filePrefix, place.detailsPrefix] {
        try await images.bucket.visit(prefix) { try await images.bucket.delete($0.name) }
      }
      while true {
        let rows = images.index.instances(of: place, pageRows: Self.deletesPerCommit).prefix(Self.deletesPerCommit)
        let removals = try await rows.reduce(into: []) { $0.append($1.removal) }
        if removals.isEmpty { break }
        _ = try await catalogue.commit(removals, usesToken: false)
      }
      let sets = SeriesPlace.all(in: place.study.datastore)
      let pointer = note.name.hasSuffix("last") ? try await catalogue.get(place.imageSet, in: sets) : nil
      _ = try await catalogue.commit([note.removal, pointer?.removal].compactMap(\.self), usesToken: false)
    }
  }
}
