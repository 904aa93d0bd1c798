internal import ArgumentParser
internal import PostgreSQL
internal import Sink

struct SinkCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "sink",
    abstract: "Mirrors a table to PostgreSQL, change by change.",
    discussion: """
      Reads the DynamoDB Streams API of any endpoint. Two sinks of one table share its shards.
      AWS credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or, for an https endpoint, from the AWS \
      profile files. Without credentials, requests are not signed. The certificate of an https endpoint is always \
      verified; set AWS_CA_BUNDLE to use other certificate authorities.
      PostgreSQL's password comes from PGPASSWORD or a password file, because every local user can read arguments. The \
      connection uses verified TLS, unless the server is local or the URL sets sslmode=…. If the URL lists several \
      hosts, the sink uses the writable one.

      Examples:
        gantry sink --endpoint http://127.0.0.1:8000 --table ris-patient-tracking \\
          --postgres postgresql://gantry@127.0.0.1:5432/ris --mapping ris
        gantry sink status --postgres postgresql://gantry@127.0.0.1:5432/ris
      """,
    subcommands: [
      RunSinkCommand.self, SinkStatusCommand.self, VerifySinkCommand.self, ReloadSinkCommand.self,
      RetryDeadLettersCommand.self, RebindCommand.self,
    ],
    defaultSubcommand: RunSinkCommand.self)
}

struct SinkDatabaseOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The database, without its password.", valueName: "url")) var postgres: String

  func target() throws -> PostgresTarget {
    let target = try PostgresTarget(PostgresOption.taken(postgres))
    if let warning = target.warning { Terminal.note("gantry: warning: \(warning)") }
    return target
  }
}

struct SinkStatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Shows a mirror's progress, whether or not a sink runs.",
    discussion: "Example: gantry sink status --postgres postgresql://gantry@127.0.0.1:5432/ris")

  @OptionGroup var database: SinkDatabaseOptions
  @Flag(help: "Answer in JSON.") var json = false

  func run() async throws {
    let target = try database.target()
    let status = try await SinkStatus.read(target)
    Terminal.print(json ? status.json : status.text)
  }
}

struct RetryDeadLettersCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "retry-dead-letters", abstract: "Retries records that could not be applied.",
    discussion: """
      Uses the last sink's mapping. Superseded records are dropped. Records that fail again remain dead letters.
      Example: gantry sink retry-dead-letters --postgres postgresql://gantry@127.0.0.1:5432/ris
      """)

  @OptionGroup var database: SinkDatabaseOptions
  @Flag(help: "Answer in JSON.") var json = false

  func run() async throws {
    let target = try database.target()
    let report = try await DeadLetterRetry.run(target)
    Terminal.print(json ? report.json : report.text)
    if report.refused > 0 { throw ExitCode(1) }
  }
}

struct RebindCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebind", abstract: "Lets another table of the same name take a mirror over.",
    discussion: """
      A mirror belongs to one table. A sink exits with an error if it finds a different table of the same name. After \
      rebind, the next sink loads the new table. Items that it lacks or has otherwise move to gantry_former_items. \
      What was written by SQL stays. An empty table is refused: at once with --endpoint, otherwise by the sink.
      Example: gantry sink rebind --table ris-patient-tracking --postgres postgresql://gantry@127.0.0.1:5432/ris
      """)

  @OptionGroup var database: SinkDatabaseOptions
  @Option(help: "The table's name.") var table: String
  @Option(help: ArgumentHelp("The API with the new table, as for the sink.", valueName: "url[,url…]")) var endpoint:
    String?
  @Option(help: "The region that requests are signed for.") var region: String?
  @Flag(help: "Accept a new table that is empty.") var allowEmpty = false
  @OptionGroup var loss: LossOptions

  func run() async throws {
    let (target, name) = (try database.target(), table)
    let contents = try await MirrorContents.read(target, table: name)
    try loss.approve(MirrorLosses.rebind(name, contents, wouldEmpty: await wouldEmpty(target)), asJSON: false)
    try await TableBinding.release(name, target, allowsEmpty: allowEmpty)
    Terminal.print("the mirror is no longer bound to the old table; the next sink will bind it to the table \(name)")
  }

  private func wouldEmpty(_ target: PostgresTarget) async -> Bool {
    guard let endpoint, !allowEmpty else { return false }
    do {
      return try await TableBinding.wouldEmpty(
        table, target, endpoint: endpoint, region: RequestRegion.name(region, endpoint))
    } catch {
      Terminal.note("the table cannot be read, so the sink will check that it is not empty: \(error)")
      return false
    }
  }
}
