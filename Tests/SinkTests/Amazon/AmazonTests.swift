import Client
import Foundation
import Items
import OS
import Synchronization
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// The sink against a service that behaves as Amazon documents its own.
@Suite(.needsPostgres) struct AmazonTests {
  private func item(_ number: Int, _ version: Int) -> AttributeMap {
    Sample.patient("p\(number)").with("version", .number(Number(version)))
  }

  private static func client(
    _ server: AmazonServer, _ http: HTTPClient, _ source: CredentialSource = CredentialSource(nil)
  ) -> DynamoClient {
    DynamoClient(
      endpoints: [server.tables], streams: [server.streams], region: "eu-west-1", source: source, http: http,
      retries: RetryPolicy(attemptsMax: 3, firstDelayMs: 1, delayMsMax: 5))
  }

  /// More looks than portions are empty, as with Amazon's own pace.
  private static func patient(_ plan: inout SinkPlan) { plan.pace.emptyPagesAtEnd = 12 }

  @Test(
    "Tables and streams at two addresses, throttling, expired iterators, pages of shards, empty portions: all arrives")
  func everythingAtOnce() async throws {
    let table = FakeStreams()
    for number in 0..<120 { table.write(item(number, 0)) }
    for shard in ["s1", "s1a", "s1b"] { table.split(shard) }
    let service = AmazonService(table)
    service.behaviour.withLock { ($0.throttledEvery, $0.expiredIteratorEvery) = (9, 31) }
    let server = try AmazonServer(service)
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try await HTTPClient.during { http in
      let api = HTTPStreams(client: Self.client(server, http))
      let sink = RunningSink(api, target, mapping: try Mapping.load("ris"), change: Self.patient)
      try await wait("a load that is done") { try connection.hasLoadedTable() }
      for number in 60..<150 { table.write(item(number, 1)) }
      table.split("s1aa")
      for number in 100..<200 { table.write(item(number, 2), isRemoval: number % 7 == 0) }
      try await wait("a mirror that is equal") { try connection.mirrors(table.items) }
      try await wait("every closed shard read to its end") {
        try connection.query("SELECT count(*) FROM gantry_shards WHERE is_finished").integer(0, 0) == 4
      }
      #expect(try connection.query("SELECT count(*) FROM gantry_gaps").integer(0, 0) == 0)
      try await sink.stop()
    }
    let refused = service.refused
    #expect(refused["UnknownOperationException"] == nil)
    for code in ["LimitExceededException", "ThrottlingException", "ExpiredIteratorException"] {
      #expect(refused[code] ?? 0 > 0, "\(code) never came")
    }
    await server.stop()
  }

  @Test("A load that finds empty pages before older records waits for these: no item goes back to an older version")
  func emptyPages() async throws {
    let table = FakeStreams()
    for version in 1...4 { for number in 0..<15 { table.write(item(number, version)) } }
    let server = try AmazonServer(AmazonService(table))
    server.service.behaviour.withLock { $0.emptyPortions = 8 }
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try Migrator(connection: connection).migrate([.core])
    try connection.script(
      """
      CREATE TABLE seen (place bigserial, pk text, version int);
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
        $$ BEGIN INSERT INTO seen (pk, version) VALUES (NEW.pk, (NEW.attributes->>'version')::int); RETURN NEW; END $$;
      CREATE TRIGGER note AFTER INSERT OR UPDATE ON gantry_mirror FOR EACH ROW EXECUTE FUNCTION note();
      """)
    try await HTTPClient.during { http in
      let sink = RunningSink(
        HTTPStreams(client: Self.client(server, http)), target, mapping: .none, change: Self.patient)
      try await wait("a load that is done") { try connection.hasLoadedTable() }
      try await wait("a mirror that is equal") { try connection.mirrors(table.items) }
      try await sink.stop()
    }
    let backwards = try connection.query(
      "SELECT count(*) FROM (SELECT version < lag(version) OVER (PARTITION BY pk ORDER BY place) b FROM seen) x WHERE b"
    )
    #expect(backwards.integer(0, 0) == 0)
    await server.stop()
  }

  @Test("Records that were trimmed are a gap, and a new load mends it") func trimmed() async throws {
    let table = FakeStreams()
    for number in 0..<30 { table.write(item(number, 0)) }
    let server = try AmazonServer(AmazonService(table))
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try await HTTPClient.during { http in
      let api = HTTPStreams(client: Self.client(server, http))
      let first = RunningSink(api, target, mapping: .none, change: Self.patient)
      try await wait("a load that is done") { try connection.hasLoadedTable() }
      try await wait("a mirror that is equal") { try connection.mirrors(table.items) }
      try await first.stop()
      for number in 0..<20 { table.write(item(number, 5), isRemoval: number < 10) }
      table.trim("s1", keeping: 1)
      let second = RunningSink(api, target, owner: "two", mapping: .none, change: Self.patient)
      try await wait("a gap that is mended") {
        try connection.query("SELECT count(*) FROM gantry_gaps WHERE resynchronised_at IS NOT NULL").integer(0, 0) == 1
      }
      try await wait("a mirror that is equal") { try connection.mirrors(table.items) }
      try await second.stop()
    }
    await server.stop()
  }

  @Test("Temporary credentials that expire are read again from their profile while the sink runs")
  func expiringCredentials() async throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aws-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = folder.appendingPathComponent("credentials")
    func renew(_ number: Int) throws {
      try """
      [default]
      aws_access_key_id = KEY\(number)
      aws_secret_access_key = secret
      aws_session_token = token\(number)
      """.write(to: file, atomically: true, encoding: .utf8)
    }
    let table = FakeStreams()
    table.write(item(0, 0))
    let service = AmazonService(table)
    service.behaviour.withLock { $0.keys = ["KEY1": "token1"] }
    let server = try AmazonServer(service)
    try renew(1)
    let source = try CredentialSource { $0 == "AWS_SHARED_CREDENTIALS_FILE" ? file.path : nil }
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try await HTTPClient.during { http in
      let sink = RunningSink(
        HTTPStreams(client: Self.client(server, http, source)), target, mapping: .none, change: Self.patient)
      try await wait("a load that is done") { try connection.hasLoadedTable() }
      service.behaviour.withLock { $0.keys = ["KEY2": "token2"] }
      table.write(item(1, 0))
      // The old ones are refused until somebody renews them.
      try await wait("a refusal") { service.refused["ExpiredTokenException"] ?? 0 > 0 }
      try renew(2)
      try await wait("a mirror that follows") { try connection.mirrors(table.items) }
      try await sink.stop()
    }
    await server.stop()
  }

  @Test("Where Amazon has the streams of an endpoint is known; where its name does not tell, the user is asked")
  func streamsEndpoint() throws {
    func streams(_ url: String) throws -> [String]? {
      try ServiceConnection.streams(of: Endpoint.list(url))?.map(\.description)
    }
    #expect(
      try streams("https://dynamodb.eu-west-1.amazonaws.com") == ["https://streams.dynamodb.eu-west-1.amazonaws.com"])
    #expect(try streams("http://127.0.0.1:8000,http://127.0.0.1:8001") == nil)
    let error = #expect(throws: CommandError.self) {
      try streams("https://vpce-1.dynamodb.eu-west-1.vpce.amazonaws.com")
    }
    #expect(error?.description.contains("--streams-endpoint") == true)
  }
}
