package import DocumentKit
package import ImageKit
internal import ImageStore
internal import OS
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
  /// The imaging service needs a moment to follow the chart. The check waits so often, for all studies together.
  private static let pausesMax = 20
  private static let pause = Duration.milliseconds(500)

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
    var pausesLeft = Self.pausesMax
    for (number, uid) in studies.keys.sorted().enumerated() {
      check.progress("\(number) of \(studies.count) studies compared with the charts")
      let study = studies[uid] ?? Study()
      let unknown = try await compare(uid, in: study.datastores, stray: strays[uid], pausesLeft: &pausesLeft)
      let lost = max(study.lostFiles, unknown)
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
        study.accession = try images.shown(row).attributes.text(.accessionNumber)
        for part in try await images.index.series(of: place) { study.lostFiles += try await series.run(part.value) }
        studies[place.uid] = study
      }
      for try await entry in images.index.copies(in: datastore.name) {
        guard let copy = try await images.index.series(at: entry.value) else { continue }
        let lost = try await series.run(copy.value)
        if lost > 0 { check.add(.missing, entry.name, "delete this copy of an image set (lost instances: \(lost))") }
      }
    }
    return studies
  }

  /// Returns how many instances the table knows that the index lacks.
  private func compare(_ uid: String, in datastores: Set<String>, stray: StudyImages?, pausesLeft: inout Int)
    async throws -> Int
  {
    guard let reporter else { return 0 }
    if let stray, datastores.isEmpty {
      if check.repairs { try await reporter.recorder.markAsLost(stray) }
      return stray.instanceCount
    }
    var difference = ""
    for look in 1...Self.looksMax {
      let (lost, isShown, hasPatient) = try await reporter.compare(uid, in: datastores)
      if lost > 0, check.repairs { try await reporter.report(uid, in: datastores, readsLists: true) }
      if lost > 0 || isShown && hasPatient { return lost }
      difference =
        isShown
        ? "the image index does not show this study's patient as the chart has it"
        : "the department's table does not show this study as it is stored"
      if look < Self.looksMax, pausesLeft > 0 {
        pausesLeft -= 1
        try await TaskTimer.sleep(for: Self.pause)
      }
    }
    if check.repairs {
      try await reporter.report(uid, in: datastores, readsLists: true)
      check.result.repaired += 1
    } else {
      check.add(.differs, uid, difference)
    }
    return 0
  }
}
