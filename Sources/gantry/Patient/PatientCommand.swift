internal import ArgumentParser
internal import Client
internal import DocumentKit
internal import OS
internal import Records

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
      If the command fails or is interrupted, run it again. Without a patient, it finishes all unfinished erasures.
      Examples:
        gantry patient erase MRN0017 --dry-run
        gantry patient erase MRN0017 --authority WARD --data /srv/gantry
        gantry patient erase --id p-000017 --json
        gantry patient erase
      """)

  @Argument(help: "The patient's present record number.") var number: String?
  @Option(help: ArgumentHelp("Who assigned the number, if several patients have it.", valueName: "name"))
  var authority: String?
  @Option(help: "The patient's id in the table, in the place of a number.") var id: String?
  @Option(help: ArgumentHelp("How long to wait for the sink, and for PostgreSQL's other users.", valueName: "seconds"))
  var wait = 60
  @OptionGroup var losses: LossOptions
  @OptionGroup var options: ClusterOptions

  func validate() throws {
    guard (1...86_400).contains(wait) else { throw ValidationError("--wait takes 1 to 86400 seconds.") }
    if number != nil, id != nil { throw ValidationError("Give either a record number or --id.") }
    if number == nil, authority != nil { throw ValidationError("--authority needs a record number.") }
    if [number, authority, id].contains("") { throw ValidationError("A number, authority or id cannot be empty.") }
  }

  func run() async throws {
    let folder = try options.folder()
    try await HTTPClient.during { http in
      let department = try LocalDepartment(folder, http: http)
      var plans: [ClusterErasure] = []
      for patient in try await patients(in: department) {
        plans.append(try await ClusterErasure(patient, in: department, waitSeconds: wait))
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
