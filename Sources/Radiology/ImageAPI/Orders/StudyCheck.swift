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

  private struct Suspect {
    let uid: String
    let datastores: Set<String>
    let difference: String
    let version: StudyReading.Version
  }

  private let images: Images
  private let reporter: StudyReporter?
  private let series: SeriesCheck
  private let check: StoreCheck

  package init(_ settings: ImagingSettings, files: any FileLookup, _ check: StoreCheck) throws {
    check.result.table = settings.table
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    var registry = MetricRegistry()
    let images = try Images(settings, client: service.client, registry: &registry)
    self.images = images
    self.check = check
    series = SeriesCheck(images, files: files, check)
    reporter = settings.orders.map { table in
      let recorder = StudyRecorder(RecordTable(table, service.client)) { id in
        StoreCheck.tell("warning: the dose of the study \(id) is above a threshold; tell the medical physicist")
      }
      return StudyReporter(images: images, recorder: recorder)
    }
  }

  package func run() async throws {
    var studies = try await indexedStudies()
    var strays: [String: StudyImages] = [:]
    try await reporter?.recorder.forEachStudy { uid, item, isStray in
      studies[uid, default: Study()].accession = StudyImages(item).accessionNumber
      if isStray { strays[uid] = StudyImages(item) }
    }
    var suspects: [Suspect] = []
    for (number, uid) in studies.keys.sorted().enumerated() {
      check.progress("\(number) of \(studies.count) studies compared with the charts")
      let study = studies[uid] ?? Study()
      let unknown = try await compare(uid, in: study.datastores, stray: strays[uid], suspects: &suspects)
      let lost = max(study.lostFiles, unknown)
      guard lost > 0 else { continue }
      check.add(
        .missing, uid, "send this study again (accession \(study.accession ?? "none"), lost instances: \(lost))")
    }
    for suspect in try await check.lasting(suspects, look: look(at:)) { try await settle(suspect) }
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
  private func compare(_ uid: String, in datastores: Set<String>, stray: StudyImages?, suspects: inout [Suspect])
    async throws -> Int
  {
    guard let reporter else { return 0 }
    if let stray, datastores.isEmpty {
      if check.repairs { try await reporter.recorder.markAsLost(stray) }
      return stray.instanceCount
    }
    let found = try await reporter.compare(uid, in: datastores)
    if found.lost > 0 {
      if check.repairs { try await reporter.report(uid, in: datastores, readsLists: true) }
    } else if let difference = found.difference {
      suspects.append(Suspect(uid: uid, datastores: datastores, difference: difference, version: found.version))
    }
    return found.lost
  }

  /// A study that is still arriving may differ at every look, so a change of its instances clears it too.
  private func look(at suspect: Suspect) async throws -> Suspect? {
    guard let found = try await reporter?.compare(suspect.uid, in: suspect.datastores) else { return nil }
    return found.difference != nil && found.version == suspect.version ? suspect : nil
  }

  private func settle(_ suspect: Suspect) async throws {
    guard check.repairs else { return check.add(.differs, suspect.uid, suspect.difference) }
    try await reporter?.report(suspect.uid, in: suspect.datastores, readsLists: true)
    check.result.repaired += 1
  }
}
