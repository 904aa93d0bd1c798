internal import ArgumentParser
internal import Board
internal import Client
internal import Lifecycle
internal import OS

struct CheckCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Compares the stores with each other, and names what is missing.",
    discussion: """
      Compares documents, charts, images, FHIR, the mirror and the board while the cluster serves. It reads every file, \
      and lists the studies and attachments to send again. Without --repair it changes nothing.
      Exits with 99 if the stores still disagree, and with 1 if one could not be checked.
      Examples:
        gantry cluster check
        gantry cluster check --repair --data /srv/gantry
        gantry cluster check --json --wait 120
      """)

  @Flag(help: "Remake what can be derived, such as PDFs and indexes, and mark lost studies.") var repair = false
  @Option(help: ArgumentHelp("How long a service may take to catch up with a change.", valueName: "seconds"))
  var wait = ClusterCheck.defaultWaitSeconds
  @OptionGroup var options: ClusterOptions

  func validate() throws {
    guard (1...86_400).contains(wait) else { throw ValidationError("--wait takes 1 to 86400 seconds.") }
  }

  func run() async throws {
    let folder = try options.folder()
    let check = try ClusterCheck(folder, repairs: repair, waitSeconds: wait)
    let erasures = try await HTTPClient.during { try await LocalDepartment(folder, http: $0).checkErasures() }
    let report = await check.run(after: erasures) { try await BoardCheck(BoardSettings(path: $0), at: $1, $2).run() }
    Terminal.print(options.json ? JSONCoding.encode(report) : report.text)
    if let failure = report.failure { throw failure }
  }
}
