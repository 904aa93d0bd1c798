internal import Client
internal import Logging
internal import PostgreSQL
internal import Streams

/// What has to hold before anything is mirrored: the table has a stream with images, the database has the schema, and
/// the mapping fits both.
struct SinkSetup: Sendable {
  struct Prepared: Sendable {
    var shape: TableShape
    var stream: String
    var schema: TargetSchema
    var residency: MappingResidency
  }

  /// How many pages of the table are searched for the attributes of residency rules.
  static let samplePagesMax = 10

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
    try await checkSpelling(shape)
    let schema = try await patiently {
      try await session.run { [plan, logger] in try Self.prepare(plan, facts, $0, logger: logger) }
    }
    if let check = residency.keyCheck { try await patiently { try await session.run { try followSecret(check, $0) } } }
    for index in schema.matchOrder {
      logger.info("filling a table", metadata: ["table": "\(schema.tables[index].name)"])
    }
    return Prepared(shape: shape, stream: stream, schema: schema, residency: residency)
  }

  /// Refuses a new rule that looks mistyped, before any value leaves. A rule that the mirror has already only gets a
  /// warning, so that a change of the items cannot stop a restart.
  private func checkSpelling(_ shape: TableShape) async throws {
    var spelling = RuleSpelling(plan.mapping, shape)
    var key: [UInt8]?
    for _ in 0..<Self.samplePagesMax where !spelling.unmatched.isEmpty {
      let page = try await patiently {
        try await api.scan(plan.table, segment: 0, of: 1, after: key, limit: LoadScan.pageItemsMax)
      }
      spelling.see(page.items)
      key = page.nextKey
      if key == nil { break }
    }
    for (rule, similar) in spelling.unmatched {
      if let similar, try await !patiently({ try await isStored(rule) }) {
        throw SinkError(
          "\(plan.mapping.file):\(rule.line): found no item with the attribute '\(rule.name)', so its rule would hide "
            + "nothing; \(RuleSpelling.advice(similar))")
      }
      logger.warning(
        "found no item with the attribute of a residency rule; check its spelling",
        metadata: ["attribute": "\(rule.name)"])
    }
  }

  private func isStored(_ rule: ResidencyRule) async throws -> Bool {
    try await session.run { [plan] connection in
      guard try connection.hasTable("gantry_tables") else { return false }
      let stored = try connection.query("SELECT mapping FROM gantry_tables WHERE table_name = $1", [.text(plan.table)])
      guard stored.count == 1, let old = try? Mapping.parse(stored.text(0, 0)!, file: "") else { return false }
      return old.residency.contains { $0.attribute == rule.attribute }
    }
  }

  /// Loads the table again if the secret of `hash` rules has changed. Else equal values would have different hashes.
  private func followSecret(_ check: [UInt8], _ connection: Connection) throws {
    try connection.transaction {
      let parameters: [Parameter] = [.text(plan.table), .bytes(check)]
      let other = try connection.query(
        "SELECT 1 FROM gantry_tables WHERE table_name = $1 AND hash_check <> $2", parameters)
      if other.count > 0 {
        _ = try connection.pipeline(TableProgress.reload(plan.table))
        logger.warning("the secret for hashes has changed; the table is loaded again")
      }
      try connection.query("UPDATE gantry_tables SET hash_check = $2 WHERE table_name = $1", parameters)
    }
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
    try Migrator(connection: connection).migrate(Migration.Family.needed(by: plan.mapping))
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
      try MappingChange(
        connection: connection, table: plan.table, old: lifted.old ?? Mapping.none, new: plan.mapping, schema: schema
      ).run()
      for rule in plan.mapping.rules(addedTo: lifted.old ?? Mapping.none)
      where ["patientId", "encounterId", "orderStatus"].contains(rule.name) {
        logger?.warning(
          "a new residency rule does not change the rows that billing_ledger_audit has already",
          metadata: ["attribute": "\(rule.name)"])
      }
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
