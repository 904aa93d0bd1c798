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
