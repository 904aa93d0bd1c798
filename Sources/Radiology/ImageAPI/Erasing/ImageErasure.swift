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
  private let erasure: PatientErasure
  private let datastores: [String]
  private var own: [SeriesRecord] = []
  private var held: [SeriesPlace] = []
  /// The ids of the studies that lose all their series.
  private var whole: Set<String> = []
  /// The ids of the studies that another patient's chart shows.
  private var claimed: Set<String> = []
  private var outcome = ErasureOutcome()

  /// Nil if the service follows no table.
  private var reporter: StudyReporter? {
    images.settings.orders == nil ? nil : StudyReporter(images: images, recorder: StudyRecorder(table))
  }

  package static func run(_ request: ErasureRequest, _ settings: ImagingSettings, files: Documents) async throws
    -> ErasureOutcome
  {
    var run = try await ImageErasure(request, settings, files)
    switch request.step {
    case .plan:
      try await run.find()
      try await run.count()
    case .join:
      for uid in request.studies.union(request.otherStudies) { try await run.catchUp(with: uid) }
    case .files:
      try await run.find()
      try await run.erasure.noteStudies(whole: run.whole, shared: run.outcome.sharedStudies)
      try await run.erase()
    case .leftovers:
      try await run.findLeftovers()
      try await run.erase()
    case .fhir, .refill: break
    }
    return run.outcome
  }

  private init(_ request: ErasureRequest, _ settings: ImagingSettings, _ files: Documents) async throws {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    var registry = MetricRegistry()
    self.request = request
    self.files = files
    images = try Images(settings, client: service.client, registry: &registry)
    table = RecordTable(request.table, service.client)
    erasure = PatientErasure(of: request.patient, in: table)
    datastores = try await images.index.catalogue.all(DatastoreRecord.shelf).map(\.name)
  }

  private mutating func find() async throws {
    let person = try await erasure.person(in: request.charts)
    let start = try await erasure.startedAt()
    for uid in try await studies(naming: person).union(request.studies).union(request.otherStudies) {
      if request.step == .files { try await catchUp(with: uid) }
      try await judgeSeries(of: uid, by: person, since: start)
    }
    outcome.keep(ErasureSurvey.movedStudiesText, in: "moved", until: ErasureSurvey.movedEnd, names: claimed)
    outcome.keep(
      "image sets that name the patient or share a study, but may be somebody else's", in: "images",
      until: "you delete them", names: held.map { "\($0.study.datastore)/\($0.imageSet)" })
  }

  /// The index may be older than the table. A series that came after its study's erasure stays.
  private mutating func findLeftovers() async throws {
    guard let starts = request.erasedStudies, !starts.isEmpty else { return }
    for datastore in datastores {
      for try await study in images.index.studies(in: datastore) {
        guard let start = starts[RecordKey.digest([study.value.place.uid])] else { continue }
        let series = try await images.index.imageSets(of: study.value.place).map(\.value)
        own += series.filter { EpochTime.text(ms: $0.createdAtMs) <= start }
      }
    }
  }

  /// No list leads to a series that is held, rejected or renamed, so it reads the series of all studies.
  /// The plan's search is not enough: a study may be acknowledged between the plan and the start.
  private func studies(naming person: ErasedPerson) async throws -> Set<String> {
    var uids: Set<String> = []
    for datastore in datastores {
      for try await study in images.index.studies(in: datastore) {
        let series = try await images.index.imageSets(of: study.value.place)
        if try series.contains(where: person.mayBeNamed) { uids.insert(study.value.place.uid) }
      }
    }
    return uids
  }

  /// The service acknowledges a series before it tells the table, and it may lag or be stopped.
  private func catchUp(with uid: String) async throws {
    let unreported = try await imageSets(of: uid).map(\.value).filter(\.isChanged)
    if !unreported.isEmpty { try await reporter?.report(uid, in: Set(unreported.map(\.place.study.datastore))) }
  }

  private func imageSets(of uid: String) async throws -> [SeriesRow] {
    var rows: [SeriesRow] = []
    for datastore in datastores {
      rows += try await images.index.imageSets(of: StudyPlace(datastore: datastore, uid: uid))
    }
    return rows
  }

  /// A chart vouches for the series that it shows. Any other must name the patient itself.
  private mutating func judgeSeries(of uid: String, by person: ErasedPerson, since start: String?) async throws {
    let id = RecordKey.digest([uid])
    let isSurveyed = request.studies.contains(uid)
    if !isSurveyed { outcome.otherStudies.insert(uid) }
    let claim = try await erasure.claim(onStudy: uid, by: request.charts, isSurveyed: isSurveyed)
    let all = try await imageSets(of: uid)
    var erased: [SeriesRecord] = []
    for series in all where try claim == .own || person.mayBeNamed(in: series) {
      let isShown = try await images.shownStudy(at: series.value.place.study)?.includes(series) == true
      let isNamed = person.verdict(on: StudyReading.label(of: try series.attributes())) == .own
      let isEarlier = start.map { EpochTime.text(ms: series.value.createdAtMs) <= $0 } ?? true
      switch claim {
      case .own where isShown || isNamed:
        erased.append(series.value)
      case .otherChart where isShown:
        claimed.insert(id)
        outcome.sharedStudies.insert(id)
      case .otherChart where isNamed && isEarlier, .unclaimed where isNamed && isEarlier:
        erased.append(series.value)
      default:
        held.append(series.value.place)
        outcome.sharedStudies.insert(id)
      }
    }
    own += erased
    if !all.isEmpty, erased.count == all.count { whole.insert(id) }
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
    // Table and index then show what is left of these studies, without the patient's name.
    let shared = Set(held.map(\.study) + own.map(\.place.study).filter { !request.studies.contains($0.uid) })
    for study in shared { try await reporter?.report(study.uid, in: [study.datastore]) }
  }
}

extension ErasedPerson {
  /// As the series is now, or as it was sent.
  fileprivate func mayBeNamed(in series: SeriesRow) throws -> Bool {
    try [series.attributes(), series.uneditedAttributes()].contains {
      verdict(on: StudyReading.label(of: $0)) != .foreign
    }
  }
}
