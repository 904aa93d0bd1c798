internal import ArgumentParser
internal import Client
internal import PostgreSQL

/// The steps of `Benchmarks/mirror`. They use the sink's own parts, which only `@testable` shows to another package.
@main
struct MeasureMirror: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "measure-mirror", abstract: "Measures a sink, piece by piece.",
    subcommands: [LagCommand.self, FillCommand.self, FollowCommand.self])
}

struct TableOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The API to write to.", valueName: "url")) var endpoint: String
  @Option(help: "The table.") var table: String

  func withClient<Result: Sendable>(
    _ body: @escaping @Sendable (DynamoClient) async throws -> Result
  ) async throws -> Result {
    let endpoints: [Endpoint]
    do { endpoints = try Endpoint.list(endpoint) } catch { throw ValidationError("--endpoint: \(error).") }
    return try await HTTPClient.during { http in try await body(DynamoClient(endpoints: endpoints, http: http)) }
  }
}

struct LagCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lag", abstract: "From acknowledged writes to visible rows, at a fixed rate.")

  @OptionGroup var options: TableOptions
  @Option(help: "The mirror's database.") var postgres: String
  @Option(help: "Writes a second.") var rate: Int
  @Option var seconds: Int

  func run() async throws {
    let target = try PostgresTarget(postgres)
    let report = try await options.withClient { [table = options.table, rate, seconds] client in
      try await LagMeasurement(client: client, table: table, perSecond: rate, seconds: seconds).run(target)
    }
    print(report.text)
  }
}

struct FillCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "fill", abstract: "Writes made-up patients to a table.")

  @OptionGroup var options: TableOptions
  @Option(help: "Seven writes each, or four items each with --items-only.") var patients: Int
  @Option(help: "Runs with different prefixes write different patients.") var prefix = "m"
  @Flag var itemsOnly = false
  @Flag(help: "Then switch the table's stream on, which it must not have yet.") var thenStream = false

  func run() async throws {
    let written = try await options.withClient {
      [table = options.table, patients, prefix, itemsOnly, thenStream] client in
      let writer = CourseWriter(
        client: client, table: table, patients: patients, withChanges: !itemsOnly, prefix: prefix)
      let written = try await writer.run()
      if thenStream { try await writer.switchStreamOn() }
      return written
    }
    print("\(written) items written")
  }
}

struct FollowCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "follow", abstract: "Watches until a mirror has all of its table.")

  @Option(help: "The mirror's database.") var postgres: String
  @Option var table: String
  @Option(help: "The sink's process, for its memory.") var pid: Int32?
  @Option var timeoutSeconds = 900

  func run() async throws {
    let measurement = FollowMeasurement(table: table, pid: pid, timeoutSeconds: timeoutSeconds)
    print(try await measurement.run(PostgresTarget(postgres)))
  }
}
