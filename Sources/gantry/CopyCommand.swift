internal import ArgumentParser
internal import Client
internal import Copying
internal import Glibc
internal import Logging
internal import Losses
internal import OS
internal import Serving
internal import Settings

struct CopyCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "copy", abstract: "Moves live tables between Gantry, Amazon DynamoDB and Alternator.",
    discussion: """
      Creates each table, copies its items, and follows its stream. When it has caught up, stop your writes and say so: \
      type 'stopped', or create the file writes-stopped in the state folder. It then compares all items, and exits with \
      status 99 if anything differs. After an interruption the same command goes on where it was.

      Each side takes its credentials from its profile, else from GANTRY_FROM_ACCESS_KEY_ID and \
      GANTRY_FROM_SECRET_ACCESS_KEY (GANTRY_TO_… for the target), else from AWS's usual variables.

      Examples:
        gantry copy --from http://127.0.0.1:8000 --to http://127.0.0.1:9000 --table orders
        gantry copy --from http://127.0.0.1:8000 --to http://127.0.0.1:9000 --table orders --overwrite --dry-run
        gantry copy --from http://127.0.0.1:8000 --to https://dynamodb.eu-central-1.amazonaws.com --to-profile production
        gantry copy --from http://127.0.0.1:8000 --to http://127.0.0.1:8000 --table orders=orders-test --writes-stopped
      """)

  @Option(help: ArgumentHelp("The source's API. If one endpoint fails, the next is used.", valueName: "url[,url…]"))
  var from: String
  @Option(help: ArgumentHelp("The target's API.", valueName: "url[,url…]")) var to: String
  @Option(
    help: ArgumentHelp(
      "A table, and its name in the target. Repeat it for more. Default: all tables.", valueName: "name[=new]"))
  var table: [String] = []
  @Option(help: ArgumentHelp("The source's region.", valueName: "region")) var fromRegion: String?
  @Option(help: ArgumentHelp("The target's region.", valueName: "region")) var toRegion: String?
  @Option(help: ArgumentHelp("The AWS profile with the source's keys.", valueName: "name")) var fromProfile: String?
  @Option(help: ArgumentHelp("The AWS profile with the target's keys.", valueName: "name")) var toProfile: String?
  @Option(
    help: ArgumentHelp(
      "The source's Streams API, if it differs. Derived for Amazon's endpoints.", valueName: "url[,url…]"))
  var streamsEndpoint: String?
  @Option(help: ArgumentHelp("The folder for checkpoints.", valueName: "dir")) var state: String = ".gantry-copy"
  @Flag(help: "Writes have stopped already: copy, compare and exit. Needed for tables without a stream.")
  var writesStopped: Bool = false
  @Flag(help: "Accept items in the targets that --table names: replace them, and delete those that the source lacks.")
  var overwrite: Bool = false
  @Flag(help: "Compare the tables, and write nothing.") var compareOnly: Bool = false
  @Option(help: "Parallel segments of each scan.") var segments: Int = 4
  @Option(help: ArgumentHelp("How long a write without an answer may take to land.", valueName: "seconds"))
  var settle: Int = 30
  @Option(help: ArgumentHelp("How long to wait for each answer.", valueName: "seconds")) var timeout: Int = 30
  @Flag(help: "Print the result as JSON.") var json: Bool = false
  @OptionGroup var loss: LossOptions

  func validate() throws {
    for list in [from, to, streamsEndpoint ?? from] {
      do throws(EndpointError) { _ = try Endpoint.list(list) } catch { throw ValidationError("\(error).") }
    }
    guard (1...64).contains(segments) else { throw ValidationError("--segments takes 1 to 64.") }
    guard (0...3_600).contains(settle) else { throw ValidationError("--settle takes 0 to 3600 seconds.") }
    guard (1...3_600).contains(timeout) else { throw ValidationError("--timeout takes 1 to 3600 seconds.") }
    guard !state.isEmpty else { throw ValidationError("--state takes a folder.") }
    guard !(overwrite && compareOnly) else { throw ValidationError("--compare-only writes nothing; omit --overwrite.") }
    _ = try tables()
  }

  func run() async throws {
    let interruption: Interruption = Interruption()
    if !compareOnly { interruption.say("interrupted; the same command goes on from here") }
    let plan: CopyPlan = try plan()
    let run: CopyRun = try CopyRun(
      plan, from: try side(isSource: true), to: try side(isSource: false),
      logger: ProcessLog.logger(process: "copy", format: .text, level: .info))
    if plan.isInteractive { BackgroundThread.start { Self.listen(for: run) } }
    let report: CopyReport = try await run.run { try loss.approve($0, asJSON: json) }
    if json { Terminal.raw(report.json) } else { Terminal.print(report.text) }
    if !report.isEqual { throw ExitCode(99) }
  }

  private func plan() throws -> CopyPlan {
    var plan: CopyPlan = CopyPlan()
    (plan.tables, plan.folder, plan.segments, plan.settleMs) = (try tables(), state, segments, settle * 1_000)
    (plan.overwrites, plan.onlyCompares, plan.haveWritesStopped) = (overwrite, compareOnly, writesStopped)
    plan.isInteractive = isatty(0) == 1 && !writesStopped && !compareOnly && !loss.dryRun
    plan.isDryRun = loss.dryRun
    return plan
  }

  private func tables() throws -> [String: String] {
    var tables: [String: String] = [:]
    for text in table {
      let names: [String] = text.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
      guard names.count <= 2, !names.contains(""), let name: String = names.first, let target: String = names.last
      else {
        throw ValidationError("--table takes NAME or NAME=NEW.")
      }
      guard tables[name] == nil, !tables.values.contains(target) else {
        throw ValidationError("--table \(text) repeats a table.")
      }
      tables[name] = target
    }
    return tables
  }

  private func side(isSource: Bool) throws -> CopySide {
    let endpoint: String = isSource ? from : to
    return try CopySide(
      isSource: isSource, endpoint: endpoint, streamsEndpoint: streamsEndpoint,
      region: RequestRegion.name(isSource ? fromRegion : toRegion, endpoint),
      profile: isSource ? fromProfile : toProfile,
      timeoutMs: timeout * 1_000, note: { Terminal.note($0) })
  }

  /// Takes a whole word, so that a stray Enter does not end the copy.
  private static func listen(for run: CopyRun) {
    // A job in the background must not be suspended for reading its terminal. The read fails instead.
    signal(SIGTTIN, SIG_IGN)
    var line: [UInt8] = Array(repeating: 0, count: 256)
    while true {
      let count: Int = read(0, &line, line.count)
      guard count > 0 else {
        sleep(1)
        continue
      }
      if String(decoding: line[..<count], as: UTF8.self).lowercased().filter(\.isLetter) == "stopped" { break }
      Terminal.note("type 'stopped' when all writes to the source have stopped")
    }
    Terminal.note("the comparison begins when the last change is copied")
    run.stopWrites()
  }
}
