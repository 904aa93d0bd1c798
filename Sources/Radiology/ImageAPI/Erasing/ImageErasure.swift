package import DocumentKit
package import DocumentStore
package import ImageKit
internal import ImageStore
internal import OS
internal import Records
internal import Streams
internal import Telemetry

/// Deletes a patient's series from all datastores, in the usual way, and their files at once.
package struct ImageErasure {
  private let request: ErasureRequest
  private let images: Images
  private let files: Documents
  private let table: RecordTable
  private var own: [SeriesRecord] = []
  private var held: [SeriesPlace] = []
  /// The ids of the studies that another patient's chart shows.
  private var claimed: Set<String> = []
  private var outcome = ErasureOutcome()

  package static func run(_ request: ErasureRequest, _ settings: ImagingSettings, files: Documents) async throws
    -> ErasureOutcome
  {
    var erasure = try ImageErasure(request, settings, files)
    if request.step == .leftovers { try await erasure.findLeftovers() } else { try await erasure.find() }
    if request.step == .plan { try await erasure.count() } else { try await erasure.erase() }
    return erasure.outcome
  }

  private init(_ request: ErasureRequest, _ settings: ImagingSettings, _ files: Documents) throws {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    var registry = MetricRegistry()
    self.request = request
    self.files = files
    images = try Images(settings, client: service.client, registry: &registry)
    table = RecordTable(request.table, service.client)
  }

  /// No list leads to a series that is held, rejected or renamed. So the plan reads the series of all studies.
  private mutating func find() async throws {
    let erasure = PatientErasure(of: request.patient, in: table)
    let person = try await erasure.person(in: request.charts)
    let start = try await erasure.startedAt()
    for datastore in try await images.index.catalogue.all(DatastoreRecord.shelf).map(\.name) {
      if request.step == .plan {
        for try await study in images.index.studies(in: datastore) {
          try await judgeSeries(of: study.value.place, by: person, erasure, since: start)
        }
      } else {
        for uid in request.studies.union(request.otherStudies) {
          try await judgeSeries(of: StudyPlace(datastore: datastore, uid: uid), by: person, erasure, since: start)
        }
      }
    }
    outcome.keep(ErasureSurvey.movedStudiesText, in: "moved", until: ErasureSurvey.movedEnd, names: claimed)
    outcome.keep(
      "image sets that name the patient or share a study, but may be somebody else's", in: "images",
      until: "you delete them", names: held.map { "\($0.study.datastore)/\($0.imageSet)" })
  }

  /// The index may be older than the table. A series that came after its study's erasure stays.
  private mutating func findLeftovers() async throws {
    guard let starts = request.erasedStudies, !starts.isEmpty else { return }
    for datastore in try await images.index.catalogue.all(DatastoreRecord.shelf).map(\.name) {
      for try await study in images.index.studies(in: datastore) {
        guard let start = starts[RecordKey.digest([study.value.place.uid])] else { continue }
        let series = try await images.index.imageSets(of: study.value.place).map(\.value)
        own += series.filter { EpochTime.text(ms: $0.createdAtMs) <= start }
      }
    }
  }

  /// A chart vouches for the series that it shows. Any other must name the patient itself.
  private mutating func judgeSeries(
    of place: StudyPlace, by person: ErasedPerson, _ erasure: PatientErasure, since start: String?
  ) async throws {
    let isOwn = request.studies.contains(place.uid)
    // Most studies have no series of the patient, and need no read of the table.
    var claims: PatientErasure.StudyClaims?
    for series in try await images.index.imageSets(of: place) {
      let verdict = person.verdict(on: StudyReading.label(of: try series.attributes()))
      let sent = person.verdict(on: StudyReading.label(of: try series.uneditedAttributes()))
      guard isOwn || verdict != .foreign || sent != .foreign else { continue }
      let isShown = try await images.shownStudy(at: place)?.includes(series) == true
      var isErased = isOwn && (isShown || verdict == .own)
      if !isOwn {
        outcome.otherStudies.insert(place.uid)
        let isEarlier = start.map { EpochTime.text(ms: series.value.createdAtMs) <= $0 } ?? true
        if claims == nil { claims = try await erasure.claims(onStudy: place.uid, beside: request.charts) }
        if isShown, claims?.isJoined == true {
          claimed.insert(RecordKey.digest([place.uid]))
          outcome.sharedStudies.insert(RecordKey.digest([place.uid]))
          continue
        }
        isErased = verdict == .own && isEarlier && claims?.isDisputed == false
      }
      if isErased {
        own.append(series.value)
      } else {
        held.append(series.value.place)
        outcome.sharedStudies.insert(RecordKey.digest([place.uid]))
      }
    }
  }

  private mutating func count() async throws {
    outcome.count(own.count, "image sets", in: "images")
    outcome.count(own.reduce(0) { $0 + $1.instanceCount }, "instances", in: "images")
    outcome.add(try await ImportErasure(images: images, files: files, isDryRun: true).run(own.map(\.place)))
  }

  private mutating func erase() async throws {
    let imports = ImportErasure(images: images, files: files, isDryRun: false)
    outcome.add(try await imports.run(own.map(\.place)))
    for series in own { try await images.delete(series.place) }
    // Garbage is due after the millisecond of its deletion.
    try await TaskTimer.sleep(for: .milliseconds(2))
    try await ImageUpkeep(images) { _ in }.collectGarbage()
    // An earlier attempt, or a user, may have deleted some. Nothing tells any more whose they were.
    let deleted = try await images.index.recentlyDeleted()
    let bucket = images.settings.bucket
    try await files.collectGarbage { file in file.bucket == bucket && deleted.contains { $0.owns(file.key) } }
    guard images.settings.orders != nil else { return }
    // Table and index then show what is left of these studies, without the patient's name.
    let reporter = StudyReporter(images: images, recorder: StudyRecorder(table))
    let shared = Set(held.map(\.study) + own.map(\.place.study).filter { !request.studies.contains($0.uid) })
    for study in shared { try await reporter.report(study.uid, in: [study.datastore]) }
  }
}
