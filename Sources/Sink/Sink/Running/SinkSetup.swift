internal import Client
internal import Logging
internal import SinkRows

/// What has to hold before anything is mirrored: the table has a stream with images, the database has the schema, and
/// the mapping fits both.
struct SinkSetup: Sendable {
  struct Prepared: Sendable {
    var shape: TableShape
    var stream: String
    var schema: TargetSchema
    var residency: MappingResidency
  }

  let plan: SinkPlan
  let api: any StreamsAPI
  let session: Session
  let logger: Logger

  /// Waits for an endpoint or a PostgreSQL that does not answer yet; throws what only a person can mend.
  func run() async throws -> Prepared {
    let residency = try MappingResidency(plan.mapping.residency, key: plan.residencyKey, file: plan.mapping.file)
    let facts = try await patiently { try await api.describe(table: plan.table) }
    guard let stream = facts.stream else {
      throw SinkError(
        "the table \(plan.table) has no stream; switch it on with StreamViewType NEW_AND_OLD_IMAGES (UpdateTable)")
    }
    try checkView(facts)
    try residency.check(facts.shape, file: plan.mapping.file)
    try plan.mapping.check(facts.shape, types: facts.keyTypes)
    let shape = facts.shape
    let schema = try await patiently {
      try await session.run { [plan, logger] in try Self.prepare(plan, facts, $0, logger: logger) }
    }
    for index in schema.matchOrder {
      logger.info("filling a table", metadata: ["table": "\(schema.tables[index].name)"])
    }
    return Prepared(shape: shape, stream: stream, schema: schema, residency: residency)
  }

  /// Refuses a stream whose records lack the new item.
  func checkView(_ facts: TableFacts) throws(SinkError) {
    switch facts.viewType {
    case "KEYS_ONLY", "OLD_IMAGE":
      throw SinkError("the stream of \(plan.table) carries \(facts.viewType!); a mirror needs NEW_AND_OLD_IMAGES")
    case "NEW_IMAGE":
      logger.warning("the stream carries no old images: order status changes cannot be audited")
    default: break
    }
  }

  /// - Parameter isStart: only a sink that starts may replace the stored mapping, not one that connects again.
  static func prepare(
    _ plan: SinkPlan, _ facts: TableFacts, _ connection: Connection, isStart: Bool = true, logger: Logger? = nil
  ) throws -> TargetSchema {
    let own = plan.mapping.schema.map { name in
      Migration.Family.named(name) ?? { fatalError("The schema \(name) was not checked.") }()
    }
    try Migrator(connection: connection).migrate([.core] + (own.map { [$0] } ?? []))
    _ = try AuditTable.read(connection)
    try connection.transaction { try adopt(plan, facts, connection, isStart: isStart, logger: logger) }
    let schema = try SchemaWatch(connection: connection, mapping: plan.mapping, table: plan.table).read()
    try CarriedMirror(connection: connection, schema: schema, table: plan.table).check()
    return schema
  }

  /// Runs in one transaction, so that a mapping that is refused changes nothing.
  private static func adopt(
    _ plan: SinkPlan, _ facts: TableFacts, _ connection: Connection, isStart: Bool, logger: Logger?
  ) throws {
    try connection.query("SELECT pg_advisory_xact_lock($1)", [.integer(Migrator.lock)])
    try TableProgress.register(facts, mapping: plan.mapping, on: connection)
    if !isStart { try MappingFence(table: plan.table, text: plan.mapping.text).check(on: connection) }
    let other: ResultRows = try connection.query(
      "SELECT mapping FROM gantry_tables WHERE table_name = $1 AND mapping <> $2",
      [.text(plan.table), .text(plan.mapping.text)])
    if other.count > 0 { _ = try connection.pipeline([TableProgress.lock(plan.table, isExclusive: true)]) }
    if plan.createsTables { try MappedTables(connection: connection, mapping: plan.mapping).make() }
    let schema: TargetSchema = try TargetCatalog(connection: connection, mapping: plan.mapping).read()
    if other.count > 0 {
      let lifted: LiftedRules = LiftedRules(from: other.text(0, 0) ?? "", to: plan.mapping)
      try lifted.check(table: plan.table)
      try MappingChange(connection: connection, table: plan.table, old: lifted.old ?? Mapping.none, new: plan.mapping)
        .run()
      if !lifted.attributes.isEmpty {
        logger?.warning(
          "the new mapping hides less of these attributes than the stored one: their values are now copied in clear text",
          metadata: ["attributes": "\(lifted.attributes.joined(separator: ", "))"])
      }
    } else if try CarriedMirror(connection: connection, schema: schema, table: plan.table).hasEmptiedTable() {
      _ = try connection.pipeline(TableProgress.reload(plan.table))
    }
  }

  private func patiently<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
    var attempt = 0
    while true {
      do {
        return try await body()
      } catch let error as PostgresError where error.isPassing && !error.isHopeless {
        logger.warning("waiting for PostgreSQL", metadata: ["reason": "\(error)"])
      } catch let error as StreamsFailure where error.isTransient {
        logger.warning("waiting for the endpoint", metadata: ["reason": "\(error)"])
      } catch let error as StreamsFailure where plan.awaitsTable && error.isNotFound {
        logger.info("waiting for the table", metadata: ["table": "\(plan.table)"])
      }
      attempt += 1
      try await TaskTimer.sleep(for: .milliseconds(min(1_000, 50 << min(attempt, 6))))
    }
  }
}

extension PostgresError {
  /// Only a person can mend it: a password, a role or a database that is wrong.
  var isHopeless: Bool {
    kind == .connection
      && (ConnectionAdvice.of(message) != nil
        || ["authentication failed", "does not exist", "no password supplied", "certificate"].contains {
          message.contains($0)
        })
  }
}
