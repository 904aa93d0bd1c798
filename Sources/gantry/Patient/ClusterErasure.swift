internal import Admin
internal import Client
internal import DocumentKit
internal import Lifecycle
internal import OS
internal import Records
internal import Restoring
internal import Streams
internal import Topology

/// Erases one patient in all stores of a local cluster. Making it asks every store, and changes nothing.
struct ClusterErasure {
  private let erasure: PatientErasure
  private let stores: ErasedStores
  private let survey: ErasureSurvey
  private var found = ErasureOutcome()
  private var copies = ErasureOutcome()

  private var department: LocalDepartment { stores.department }

  /// What a dry run prints.
  var plan: ErasureReport.Patient { report(on: survey, found) }

  init(_ erasure: PatientErasure, in stores: ErasedStores) async throws {
    self.erasure = erasure
    self.stores = stores
    Terminal.note("searching the stores for \(erasure.patient)")
    survey = try await erasure.survey()
    found.count(survey.items.count, "chart items", in: "table")
    found.count(survey.studies.count, "studies", in: "table")
    found.count(survey.messages.count, "kept messages", in: "table")
    found.count(survey.referenceCount, "references by number", in: "table")
    found.add(try await ask(.plan, survey))
    for mirror in stores.mirrors { found.add(try await mirror.count(erasure.patient, survey)) }
    found.count(try await stores.emptyCaches(isDryRun: true), "cached entries, of others too", in: "cache")
    copies = try await LastingCopies(department).list()
  }

  func run() async throws -> ErasureReport.Patient {
    do {
      return try await carryOut(isListed: false)
    } catch {
      throw CommandError(
        "\(erasure.patient) is NOT wholly erased: \(error). To finish, run: \(department.folder.eraseCommand) --id "
          + ShellWord.quoted(erasure.patient))
    }
  }

  /// - Parameter isListed: whether the archive has this erasure already, so that any later restore repeats it.
  @discardableResult func carryOut(isListed: Bool) async throws -> ErasureReport.Patient {
    let patient = erasure.patient
    // A study can join its order only while the patient's numbers lead to it.
    _ = try await ask(.join, survey)
    try await department.audit("BeginErasure", charts: survey.charts)
    try UnfinishedErasure(department.folder, department.cluster).note(true)
    try await erasure.begin()
    var entry = try await ErasureEntry(of: erasure, survey)
    if !isListed { try await list(entry) }
    var outcome = ErasureOutcome()
    let last = try await erasure.eraseCharts { survey in
      if stores.hasFiles { Terminal.note("erasing documents and images") }
      let files = try await ask(.files, survey)
      outcome.add(files)
      return files.sharedStudies
    } ledger: { survey in
      Terminal.note("erasing the chart")
      for mirror in stores.mirrors { try await mirror.keepLedger(patient, survey) }
    }
    Terminal.note("erasing the copies")
    outcome.add(try await ask(.fhir, last))
    for mirror in stores.mirrors { outcome.add(try await mirror.purge(patient, last)) }
    try await stores.emptyCaches(isDryRun: false)
    var result = self
    // Their times count from now.
    result.copies = try await LastingCopies(department).list()
    try await department.audit("ErasePatient", charts: last.charts)
    if !isListed {
      entry.complete(with: last)
      try await list(entry)
      try await awaitBackups()
    }
    try await erasure.finish()
    return result.report(on: last, outcome)
  }

  private func list(_ entry: ErasureEntry) async throws {
    do {
      try await BackgroundThread.run { [folder = department.folder] in try ErasureList.add(entry.bytes, in: folder) }
    } catch {
      throw CommandError("the archive does not take the list of erasures (\(error))")
    }
  }

  /// The newest state of each backup then lacks the patient, also for a restore that does not know the list.
  private func awaitBackups() async throws {
    let recovery = try await BackupClient(department.service.client) { _ in }.recovery(of: department.table.name)
    guard department.folder.backsUp || recovery != nil else { return }
    Terminal.note("waiting for the backups")
    let failures = await FinalArchiving(department.folder) { Terminal.note($0) }.flush()
    guard failures.isEmpty else { throw CommandError(failures.joined(separator: "; ")) }
  }

  private func report(on survey: ErasureSurvey, _ outcome: ErasureOutcome) -> ErasureReport.Patient {
    var own = ErasureOutcome()
    let decided = "you decide; see gantry"
    own.keep(
      "studies without an order that may be the patient's", in: "review", until: "\(decided) imaging review",
      names: survey.doubtfulStudies)
    own.keep(
      "kept messages that may name the patient", in: "kept", until: "\(decided) hl7 kept",
      names: survey.doubtfulMessages)
    own.keep(
      ErasureSurvey.movedStudiesText, in: "moved", until: ErasureSurvey.movedEnd,
      names: survey.movedStudies)
    own.keep(
      "another patient's documents, which may print this one's name", in: "moved", until: ErasureSurvey.movedEnd,
      names: survey.movedDocuments.map { "\($0.partition) \($0.sort)" })
    own.add(outcome)
    own.add(copies)
    return ErasureReport.Patient(
      id: erasure.patient, charts: survey.charts.sorted(), erased: found.erased,
      remains: own.remains)
  }

  private func ask(_ step: ErasureRequest.Step, _ survey: ErasureSurvey) async throws -> ErasureOutcome {
    var request = stores.request(step, of: erasure.patient, survey)
    request.otherStudies = found.otherStudies
    return try await stores.ask(request)
  }
}
