internal import Admin
internal import ArgumentParser
internal import Client
internal import Restoring

/// Flags that every command of `gantry backup` takes.
struct BackupOptions: ParsableArguments {
  @OptionGroup var target: UsersTarget
  @Flag(help: "Answer in JSON.") var json: Bool = false

  /// Runs the work and prints its report.
  @discardableResult
  func report<Report: BackupReport>(_ work: @Sendable (BackupClient) async throws -> Report) async throws
    -> Report
  {
    let cluster: UsersClient = try target.client()
    let report: Report = try await HTTPClient.during { http in
      try await work(BackupClient(cluster, http: http) { Terminal.note($0) })
    }
    Terminal.print(json ? report.json : report.text)
    return report
  }
}

/// What to restore.
struct RestoreSourceOptions: ParsableArguments, Sendable {
  @Option(
    help: ArgumentHelp("The table. Without point-in-time recovery, its newest backup is used.", valueName: "name"))
  var table: String?
  @Option(help: TimeArgument.help) var time: TimeArgument?
  @Option(help: ArgumentHelp("The name or ARN of a backup.", valueName: "name")) var backup: String?

  var isGiven: Bool { table != nil || backup != nil }

  func validate() throws {
    if time != nil, backup != nil {
      throw ValidationError("A backup has only one time: give either --time or --backup.")
    }
    try time?.requireOneMeaning()
  }

  func find(_ client: BackupClient) async throws -> RestoreSource {
    try await client.source(table: table, backup: backup, time: time?.value)
  }
}

struct TimeArgument: ExpressibleByArgument, Sendable {
  static var help: ArgumentHelp {
    ArgumentHelp(
      "The moment to restore: 2026-03-01T14:30:05Z, the same with an offset such as +01:00, seconds since 1970, or an age "
        + "such as 90s, 5m or 2h. Default: the latest.", valueName: "time")
  }

  let value: BackupTime
  private let text: String

  init?(argument: String) {
    guard let value: BackupTime = BackupTime(argument) else { return nil }
    self.value = value
    text = argument
  }

  func requireOneMeaning() throws {
    if let ambiguity = BackupTime.ambiguity(of: text) { throw ValidationError("--time \(ambiguity).") }
  }
}
