extension RelationalPlan {
  /// The plan as statements: parents are written before their children, and deleted after them. What is parked no more
  /// goes first: where another transaction is just giving such a row its place, what follows finds it there.
  ///
  /// A row whose item stays must not set off an `ON DELETE` action. That check needs the effect of the statements before
  /// it, so they are then sent here, and only the rest is returned.
  ///
  /// - Parameters:
  ///   - evicted: rows that are deleted although their items stay.
  ///   - known: the schema's tables, if the transaction has looked at them.
  package func statements(
    _ schema: TargetSchema, evicted: [RowName] = [], known: [LiveTable]? = nil, on connection: Connection
  ) throws -> [Statement] {
    let tables = known ?? schema.tables.map { LiveTable(table: $0, connection: connection) }
    var statements: [Statement] = []
    func send() throws {
      if !statements.isEmpty { _ = try connection.pipeline(statements) }
      statements = []
    }
    if schema.children.contains(where: { !$0.isEmpty }) { statements.append(Statement("RELEASE SAVEPOINT parents")) }
    if !unparked.isEmpty { statements.append(ParkedRows.delete(unparked, schema)) }
    let away = Set(evicted.filter { deletes[$0.table].contains($0.key) })
      .union(parked.map { RowName(table: $0.row.table, key: $0.row.key) })
    var leaving: [Int: [[UInt8]]] = [:]
    for (index, table) in schema.tables.enumerated() {
      let (live, kept) = (tables[index], KeptValues(table: table))
      var rows = upserts[index]
      try live.refuseRounding(rows)
      let settled = unparked.filter { $0.table == index && !away.contains($0) }.map(\.key)
      let found = try kept.read(settled, on: connection)
      for key in found.keys.inOrder {
        guard let row = rows.removeValue(forKey: key) else { continue }
        statements.append(Self.upsert([key: row], table, kept: found[key]!))
      }
      statements += kept.forget(found.keys.inOrder)
      let keys = away.filter { $0.table == index }.map(\.key).inOrder
      if !keys.isEmpty { try send() }
      if try live.hold(keys) {
        leaving[index] = keys
        statements += kept.save(try live.unmapped(), of: keys)
      }
      if !rows.isEmpty { statements.append(Self.upsert(rows, table)) }
    }
    for table in schema.tables.indices.reversed() where !deletes[table].isEmpty {
      for action in try tables[table].deleteActions() {
        guard let keys = action.bypasses(schema, parent: table) ? deletes[table].inOrder : leaving[table] else {
          continue
        }
        try send()
        if try tables[table].hold(keys) { try action.restrict(keys, of: schema.tables[table], on: connection) }
      }
      statements.append(
        Statement(
          TableStatements.delete(schema.tables[table]), [.array(ArrayColumn(.text, deletes[table].inOrder))]))
    }
    statements += parked.map { ParkedRows.insert($0, schema) }
    return statements + RowNews.statements(self, schema)
  }

  private static func upsert(_ rows: [[UInt8]: MappedRow], _ table: TargetSchema.Table, kept: KeptValues.Row = [])
    -> Statement
  {
    var columns = table.rule.columns.map { _ in ArrayColumn(.text, capacity: 24 * rows.count) }
    for key in rows.keys.inOrder {
      for (index, value) in rows[key]!.values.enumerated() { columns[index].append(value) }
    }
    return Statement(
      TableStatements.upsert(table, kept: kept.map(\.column)),
      columns.map { Parameter.array($0) } + kept.map { Parameter.optional($0.value) })
  }

  /// Makes a plan under the locks that it needs, which stay until the transaction ends. It may find out that it needs more
  /// of them; then it gives back those that it has and is made again.
  package static func underLocks(
    _ schema: TargetSchema, _ connection: Connection, patience: LockPatience = .full,
    _ make: (DatabaseState) throws -> RelationalPlan
  ) throws -> RelationalPlan {
    var exclusive: Set<Int> = []
    while true {
      let plan = try make(lockedState(schema, connection, exclusive: exclusive, patience))
      let missing = plan.exclusiveTables.subtracting(exclusive)
      if missing.isEmpty { return plan }
      try connection.query("ROLLBACK TO SAVEPOINT parents")
      exclusive.formUnion(missing)
    }
  }

  /// Has a row if any row is parked or has kept values.
  static var parkedLookup: Statement {
    let stores = ["gantry_parked", "gantry_kept_values"]
    return Statement(stores.map { "(SELECT id FROM \($0) ORDER BY id LIMIT 1)" }.joined(separator: " UNION ALL "))
  }

  /// Waits the full time for the locks: they have an order, so every deadlock also has a wait for a row, which ends it.
  /// Nobody else parks a row while they are held.
  private static func lockedState(
    _ schema: TargetSchema, _ connection: Connection, exclusive: Set<Int>, _ patience: LockPatience
  ) throws -> DatabaseState {
    let locks: [Statement] = locks(schema, exclusive: exclusive)
    var statements = locks.isEmpty ? [] : [Statement("SAVEPOINT parents")] + patience.end + locks + patience.begin
    statements.append(parkedLookup)
    let parked: ResultRows = try connection.pipeline(statements)[statements.count - 1]
    return DatabaseState(connection: connection, schema: schema, mayHaveParkedRows: parked.count > 0)
  }

  /// Locks that keep a parent and its child from missing each other: whoever adds or removes rows shares the lock of
  /// each parent table, whoever parks a row has it alone. Taken in one order, and in one mode each, before anything is
  /// read; so nobody waits for somebody who waits for him.
  static func locks(_ schema: TargetSchema, exclusive: Set<Int>) -> [Statement] {
    let parents = schema.tables.indices.filter { !schema.children[$0].isEmpty }
    return parents.sorted { schema.tables[$0].name < schema.tables[$1].name }.map { table in
      let function = exclusive.contains(table) ? "pg_advisory_xact_lock" : "pg_advisory_xact_lock_shared"
      return Statement("SELECT \(function)(1734438516, hashtext($1))", [.text(schema.tables[table].name)])
    }
  }
}
