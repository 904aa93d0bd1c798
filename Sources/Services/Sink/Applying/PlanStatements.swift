package import PostgreSQL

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
  func statements(_ changes: RowChanges, evicted: [RowName] = [], known: [LiveTable]? = nil) throws -> [Statement] {
    var changes = changes
    try changes.addDisplaced(displaced)
    let schema = changes.schema
    let connection = changes.connection
    let tables = known ?? schema.tables.map { LiveTable(table: $0, connection: connection) }
    var statements: [Statement] = []
    func send() throws {
      if !statements.isEmpty { _ = try connection.pipeline(statements) }
      statements = []
    }
    if schema.children.contains(where: { !$0.isEmpty }) { statements.append(Statement("RELEASE SAVEPOINT parents")) }
    if !unparked.isEmpty {
      statements.append(ParkedRows.delete(unparked, schema))
      try send()
    }
    let away = Set(evicted.filter { deletes[$0.table].contains($0.key) }).union(parked.map(\.row.name))
    for (index, live) in tables.enumerated() {
      try live.refuseRounding(upserts[index])
      let store = KeptValues(table: live.table)
      let kept = try store.read(unparked.filter { $0.table == index }.map(\.key), on: connection)
      let leaving = deletes[index].inOrder.map { RowName(table: index, key: $0) }
      statements += store.forget(kept.keys.inOrder)
      statements += try changes.save(leaving, of: live, away: away, kept: kept)
      statements += Self.upsert(upserts[index], live.table, changes, kept: kept)
    }
    for table in schema.tables.indices.reversed() where !deletes[table].isEmpty {
      for action in try tables[table].deleteActions() {
        let isBypass = action.bypasses(schema, parent: table)
        let keys = deletes[table].filter { isBypass || away.contains(RowName(table: table, key: $0)) }.inOrder
        if keys.isEmpty { continue }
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

  /// Rows with the same changed columns share a statement.
  private static func upsert(
    _ rows: [[UInt8]: MappedRow], _ table: TargetSchema.Table, _ changes: RowChanges, kept: [[UInt8]: KeptValues.Row]
  ) -> [Statement] {
    func statement(_ rows: [MappedRow], kept: KeptValues.Row = []) -> Statement {
      Statement(
        TableStatements.upsert(table, changed: changes.columns[rows[0].name], kept: kept.map(\.column.name)),
        TableStatements.parameters(rows, table) + kept.map { .optional($0.text) })
    }
    let sorted = rows.keys.inOrder.map { rows[$0]! }
    let groups = Dictionary(grouping: sorted.filter { kept[$0.key] == nil }) { changes.columns[$0.name] }
    let returning = sorted.compactMap { row in
      kept[row.key].map { statement([row], kept: changes.remaining($0, of: row.name)) }
    }
    return returning + groups.values.sorted { $0[0].key.lexicographicallyPrecedes($1[0].key) }.map { statement($0) }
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
