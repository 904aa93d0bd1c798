internal import Client
internal import DatastoreKit
internal import DocumentKit
package import ImageKit
internal import ImageStore
package import Logging
internal import OS
internal import Records
package import ServiceKit
internal import StoreSupport
internal import Streams
internal import Synchronization
package import Telemetry
internal import WebService

/// Serves images, and runs the work that follows their arrival.
package final class ImagingServer: Sendable {
  private let images: Images
  private let ingest: ImageIngest
  private let chores: Chores
  private let upkeep: ImageUpkeep
  private let imports: JobQueue
  private let reporter: StudyReporter?
  private let follower: StudyFollower?
  private let web: RouteServer
  private let dimse: DIMSEServer
  private let commitments: CommitmentQueue
  private let logger: Logger
  private let isListening = Atomic(false)

  package init(_ settings: ImagingSettings, health: ServiceHealth, registry: inout MetricRegistry, logger: Logger)
    throws
  {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let gate = try ServiceGate(service: "medical-imaging", settings.web, connection: service)
    let access = ImageAccess(region: settings.region)
    service.client.declarePolling()
    (self.logger, chores) = (logger, Chores(logger: logger))
    images = try Images(settings, client: service.client, registry: &registry)
    ingest = ImageIngest(images, registry: &registry)
    let judge = CommitmentJudge(images, service: service, registry: &registry, logger: logger)
    commitments = CommitmentQueue(images, judge: judge, logger: logger)
    let desk = DIMSEDesk(
      settings: settings, ingest: ingest, gate: gate, access: access,
      worklist: settings.orders.map { WorklistDesk(RecordTable($0, service.client), settings, access: access) },
      judge: judge, reports: commitments, counters: DIMSECounters(registry: &registry))
    dimse = try DIMSEServer(desk, logger: logger)

    let doseAlerts = registry.counter("gantry_imaging_dose_alerts_total", help: "Studies that passed a dose threshold.")
    reporter = settings.orders.map { [images] table in
      let recorder = StudyRecorder(RecordTable(table, service.client)) { id in
        doseAlerts.add()
        logger.warning("a study's dose is above a threshold", metadata: ["study": "\(id)"])
      }
      return StudyReporter(images: images, recorder: recorder)
    }
    if let table = settings.orders, let reporter {
      follower = StudyFollower(service, table: table, reporter: reporter, chores: chores, logger: logger)
    } else {
      follower = nil
    }
    upkeep = ImageUpkeep(images) { [reporter] in try await reporter?.report($0.uid, in: [$0.datastore]) }

    let dictionary = try images.codec.dictionary()
    let routes =
      DICOMwebRoutes(images: images, ingest: ingest, access: access, dictionary: dictionary).all
      + HealthImagingAPI.routes(images, ingest, access, dictionary)
    let importer = FileImporter(images: images, ingest: ingest, gate: gate, access: access)
    imports = JobQueue(DICOMImportJob.queue, in: images.index.catalogue) {
      try await ImportStep.advance($0, in: $1, importer)
    }
    web = try RouteServer(name: "imaging", routes: routes, gate: gate, registry: &registry, logger: logger) {
      ($0 as? ImageRefusal).map(WebError.init)
    }

    DocumentProbes.add(images.index.catalogue, to: health)
    try DocumentProbes.add(store: settings.documents, http: service.http, isVital: true, to: health)
    if let table = settings.orders {
      OrderIndexes.addCheck(of: table, at: service.client, for: .scanner, to: health)
    }
  }

  package var isReady: Bool { isListening.load(ordering: .relaxed) }

  package var warnings: [String] { get async { await chores.warnings } }

  /// - Parameter announce: gets the URL and the DICOM address once requests are served.
  package func run(announce: @escaping @Sendable (String, String) -> Void) async throws {
    try await images.prepare(logger: logger)
    async let _ = upkeep.run(in: chores)
    async let _ = imports.run(in: chores, trouble: "import jobs wait")
    async let _ = reporter?.matchWoken(in: chores)
    async let _ = follower?.run()
    async let _ = commitments.run(in: chores)

    let dicom = try dimse.start()
    try await web.run { [self] in
      isListening.store(true, ordering: .relaxed)
      announce($0, dicom)
    }
  }
}

extension WebError {
  fileprivate init(_ refusal: ImageRefusal) {
    let message = refusal.description.prefix(1).uppercased() + refusal.description.dropFirst() + "."
    switch refusal.kind {
    case .missing: self.init(404, "ResourceNotFoundException", message)
    case .invalid: self.init(400, "ValidationException", message)
    case .archived, .conflict: self.init(409, "ConflictException", message)
    case .damaged, .tooLarge, .unsupported:
      self.init(406, "NotAcceptableException", "\(message) Ask for the stored form, with transfer-syntax=*.")
    }
  }
}
