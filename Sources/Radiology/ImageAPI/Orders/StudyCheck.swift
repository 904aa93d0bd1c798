package import DocumentKit
package import ImageKit
internal import ImageStore
internal import Records
internal import Streams
internal import Telemetry

/// Compares the image index with its files, and with the studies of the department's table.
package struct StudyCheck {
  private struct Study {
    var datastores: Set<String> = []
    var accession: String?
    var lostFiles = 0
  }

  /// A report may pass between the reads of the table and the index.
  private static let looksMax = 3

  private let images: Images
  private let reporter: StudyReporter?
  private let series: SeriesCheck
  private let check: StoreCheck

  package init(_ settings: ImagingSettings, files: any FileLookup, _ check: StoreCheck) throws {
    check.result.table = settings.table
    let service = try ServiceConnection(endpoint: settings.endpoint, region: settings.region)
    var registry = MetricRegistry()
    let images = try Images(settings, client: service.client, registry: &registry)
    self.images = images
    self.check = check
    series = SeriesCheck(images, files: files, check)
    reporter = settings.orders.map {
      StudyReporter(images: images, recorder: StudyRecorder(RecordTable($0, service.client)))
    }
  }

  package func run() async throws {
    var studies = try await indexedStudies()
    var strays: [String: StudyImages] = [:]
    try await reporter?.recorder.forEachStudy { uid, item, isStray in
      studies[uid, default: Study()].accession = StudyImages(item).accessionNumber
      if isStray { strays[uid] = StudyImages(item) }
    }
    for (number, uid) in studies.keys.sorted().enumerated() {
      check.progress("\(number) of \(studies.count) studies compared with the charts")
      let study = studies[uid] ?? Study()
      let lost = max(study.lostFiles, try await compare(uid, in: study.datastores, stray: strays[uid]))
      guard lost > 0 else { continue }
      check.add(
        .missing, uid, "send this study again (accession \(study.accession ?? "none"), lost instances: \(lost))")
    }
  }

  /// By UID.
  private func indexedStudies() async throws -> [String: Study] {
    var studies: [String: Study] = [:]
    for datastore in try await images.index.catalogue.all(DatastoreRecord.shelf) {
      for try await row in images.index.studies(in: datastore.name) {
        let place = row.value.place
        var study = studies[place.uid] ?? Study()
        study.datastores.insert(place.datastore)
        study.accession = try row.attributes().text(.accessionNumber)
        for part in try await images.index.series(of: place) { study.lostFiles += try await series.run(part.value) }
        studies[place.uid] = study
      }
    }
    return studies
  }

  /// Returns how many instances the table knows that the index lacks.
  private func compare(_ uid: String, in datastores: Set<String>, stray: StudyImages?) async throws -> Int {
    guard let reporter else { return 0 }
    if let stray, datastores.isEmpty {
      if check.repairs { try await reporter.recorder.markAsLost(stray) }
      return stray.instanceCount
    }
    for _ in 1...Self.looksMax {
      let (lost, isShown) = try await reporter.compare(uid, in: datastores)
      if lost > 0, check.repairs { try await reporter.report(uid, in: datastores) }
      if lost > 0 || isShown { return lost }
    }
    if check.repairs {
      try await reporter.report(uid, in: datastores)
      check.result.repaired += 1
    } else {
      check.add(.differs, uid, "the department's table does not show this study as it is stored")
    }
    return 0
  }
}
