internal import Admin
internal import ArgumentParser
internal import Client
internal import DocumentKit
internal import Items
internal import Lifecycle
internal import OS
internal import Records
internal import Restoring
internal import Settings
internal import Streams
internal import Topology

struct PatientCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "patient", abstract: "Works on one patient in all stores of a local cluster.",
    discussion: "Example: gantry patient erase MRN0017 --dry-run", subcommands: [ErasePatientCommand.self])
}

struct ErasePatientCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "erase", abstract: "Removes a patient from every store, and lists what remains.",
    discussion: """
      Erases the chart and all charts that were merged into it, with documents, images, FHIR resources, rows of the \
      mirror and cached entries. This cannot be undone. The billing ledger stays. PostgreSQL's tables are locked while \
      they are written anew.
      At a terminal it shows the name and asks. A script gives --born. Later restores repeat the erasure.
      If the command fails or is interrupted, run it again. Without a patient, it finishes all unfinished erasures.
      Examples:
        gantry patient erase MRN0017 --dry-run
        gantry patient erase MRN0017 --authority WARD --data /srv/gantry
        gantry patient erase --id p-000017 --born 1970-01-02 --json
        gantry patient erase
      """)

  @Argument(help: "The patient's present record number.") var number: String?
  @Option(help: ArgumentHelp("Who assigned the number, if several patients have it.", valueName: "name"))
  var authority: String?
  @Option(help: "The patient's id in the table, in the place of a number.") var id: String?
  @Option(
    help: ArgumentHelp("The date of birth, or 'unknown'. It must fit, and nothing is asked.", valueName: "YYYY-MM-DD"))
  var born: String?
  @Flag(help: "Repeat all earlier erasures, as a restore does.") var again = false
  @Option(help: ArgumentHelp("With --again: only in this restored copy of the patients' table.", valueName: "table"))
  var copy: String?
  @Option(help: ArgumentHelp("How long to wait for the sink, and for PostgreSQL's other users.", valueName: "seconds"))
  var wait = ErasureReplay.defaultWaitSeconds
  @OptionGroup var losses: LossOptions
  @OptionGroup var options: ClusterOptions

  func validate() throws {
    guard (1...86_400).contains(wait) else { throw ValidationError("--wait takes 1 to 86400 seconds.") }
    if number != nil, id != nil { throw ValidationError("Give either a record number or --id.") }
    if number == nil, authority != nil { throw ValidationError("--authority needs a record number.") }
    if [number, authority, id].contains("") { throw ValidationError("A number, authority or id cannot be empty.") }
    let namesPatient = number != nil || id != nil
    if again, namesPatient || losses.dryRun { throw ValidationError("--again takes no patient and no --dry-run.") }
    if copy != nil, !again { throw ValidationError("--copy works only with --again.") }
    guard let born else { return }
    guard namesPatient else { throw ValidationError("--born needs a record number or --id.") }
    guard born == PatientIdentity.unknownDay || born.wholeMatch(of: #/\d{4}-\d\d-\d\d/#) != nil else {
      throw ValidationError("--born takes a day such as 1970-01-02, or \(PatientIdentity.unknownDay).")
    }
  }

  func run() async throws {
    let folder = try options.folder()
    try await HTTPClient.during { http in
      let department = try LocalDepartment(folder, http: http)
      if again { return try await repeatErasures(in: department) }
      let erasures = try await patients(in: department)
      let stores = try ErasedStores(of: department, waitSeconds: wait)
      try await requireArchive(of: folder)
      let isUnmistakable = id.map(PatientIdentity.isDigest) ?? false
      let consent = ErasureConsent(born: born, isUnmistakable: isUnmistakable, isDryRun: losses.dryRun)
      var plans: [ClusterErasure] = []
      for erasure in erasures {
        try await consent.require(for: erasure)
        plans.append(try await ClusterErasure(erasure, in: stores))
      }
      let planned = ErasureReport(plans.map(\.plan), isDryRun: true)
      if losses.dryRun { return Terminal.print(options.json ? planned.json : planned.text) }
      try losses.approve(planned.losses, asJSON: options.json)
      var results: [ErasureReport.Patient] = []
      for plan in plans { results.append(try await plan.run()) }
      try await department.noteUnfinishedErasures()
      let report = ErasureReport(results, isDryRun: false)
      Terminal.print(options.json ? report.json : report.text)
    }
  }

  private func requireArchive(of folder: DataFolder) async throws {
    guard let archive = folder.firstArchive else { return }
    do { _ = try await BackgroundThread.run { try ErasureList.entries(in: archive) } } catch {
      throw CommandError("nothing was changed: an erasure must be listed in the archive, which has failed: \(error)")
    }
  }

  private func repeatErasures(in department: LocalDepartment) async throws {
    let outcome: StoreOutcome?
    if let copy, copy != department.table.name {
      let region = BackupClient(department.service.client) { _ in }
      guard try await region.tables().contains(copy) else { throw CommandError("there is no table \(copy)") }
      guard try await RecordTable(copy, region.client).looksLikeDepartment() else {
        throw CommandError("\(copy) is no copy of the patients' table. If it may show erased patients, delete it")
      }
      outcome = await ErasureReplay.run(in: copy, copyOf: department.table.name, region, folder: department.folder)
    } else {
      outcome = await ErasureReplay.run(in: department.folder, waitSeconds: wait)
    }
    let result = outcome ?? StoreOutcome(ErasureReplay.store, .kept, "none is listed for this table")
    guard result.status != .failed else { throw CommandError(result.detail) }
    Terminal.print(options.json ? result.json.compact : result.line)
  }

  private func patients(in department: LocalDepartment) async throws -> [PatientErasure] {
    try await department.requireOneRegion()
    let lookup = ErasureLookup(department.table)
    if let id { return [try await lookup.find(id: id)] }
    if let number { return [try await lookup.find(number: number, authority: authority)] }
    let unfinished = try await lookup.unfinished()
    guard unfinished.isEmpty else { return unfinished }
    if !losses.dryRun { try await department.noteUnfinishedErasures() }
    throw ValidationError("No erasure is unfinished. To begin one, give a record number or --id.")
  }
}
