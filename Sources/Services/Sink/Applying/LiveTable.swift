internal import PostgreSQL

/// A mapped table as it is during a transaction. A ``TargetSchema`` may be some seconds older than an `ALTER TABLE`.
package struct LiveTable {
  struct Column {
    let name: String
    let type: String
    /// It outlasts a renaming. A table that is restored from a dump has other ids, as it may number its columns anew.
    let id: String
    /// SQL for the text that the column has if it gets no value. Nil if its default is no constant.
    let defaultText: String?
  }

  let table: TargetSchema.Table
  let connection: Connection
  /// Answers that came with an earlier pipeline, after ``lock``. What is missing costs a round trip.
  var knownColumns: ResultRows?
  var knownActions: ResultRows?

  /// The lock of every writer. The table's definition cannot change while it is held.
  var lock: Statement { Statement("LOCK \(Identifier.quoted(table.name)) IN ROW EXCLUSIVE MODE") }

  /// Locks the rows with these keys, and returns whether there are any.
  func hold(_ keys: [[UInt8]]) throws -> Bool {
    guard !keys.isEmpty else { return false }
    let rows = Statement(TableStatements.existing(table) + " ORDER BY 1 FOR UPDATE", [.array(ArrayColumn(.text, keys))])
    return try connection.pipeline([lock, rows])[1].count > 0
  }

  func valueColumns() throws -> [Column] { try columns().filter { $0.name != table.rule.columns[table.rule.key].name } }

  /// Locks the rows that exist. Returns their unmapped columns, and the mapped ones that differ from their bases.
  func ownValues(_ bases: [MappedRow]) throws -> [[UInt8]: KeptValues.Row] {
    guard !bases.isEmpty else { return [:] }
    let columns = try valueColumns()
    let places = columns.map { column in table.rule.columns.firstIndex { $0.name == column.name } }
    let rows = try connection.query(
      TableStatements.besideBases(table, columns), TableStatements.parameters(bases, table))
    var found: [[UInt8]: KeptValues.Row] = [:]
    for row in 0..<rows.count {
      let base = bases[rows.integer(row, 0)! - 1]
      found[base.key] = columns.enumerated().compactMap { index, column in
        let given = places[index].flatMap { base.values[$0] }
        let text = rows.text(row, 2 * index + 1)
        if given == MappedRow.unknown { return nil }
        if given == nil, column.defaultText == nil { return .init(column: column, text: text, origin: .unknown) }
        if text != rows.text(row, 2 * index + 2) { return .init(column: column, text: text, origin: .user) }
        return places[index] == nil ? .init(column: column, text: text, origin: .columnDefault) : nil
      }
    }
    return found
  }

  func deleteActions() throws -> [DeleteAction] {
    DeleteAction.all(in: try knownActions ?? connection.pipeline([lock, DeleteAction.lookup(table)])[1])
  }

  var numbers: [Int] {
    table.rule.columns.indices.filter { [.number, .integer].contains(table.rule.columns[$0].type) }
  }

  /// Throws if a column has a new type that would round a number of these rows.
  func refuseRounding(_ rows: [[UInt8]: MappedRow]) throws {
    let (rules, numbers) = (table.rule.columns, numbers)
    guard !rows.isEmpty, !numbers.isEmpty else { return }
    for column in try columns() {
      let name = column.name
      let type = column.type
      guard let index = numbers.first(where: { rules[$0].name == name }), type != table.columns[index].type
      else { continue }
      // Only the text of a floating-point number has all its digits. The text of money is no number.
      let stored = "v::\(type)\(type == "money" ? "" : "::text")::numeric"
      let rounded = try connection.query(
        "SELECT FROM unnest($1::text[]::numeric[]) v WHERE \(stored) <> v LIMIT 1",
        [.array(ArrayColumn(.text, rows.values.compactMap { $0.values[index] }))])
      guard rounded.count > 0 else { continue }
      throw PostgresError(kind: .server, sqlState: "22003", message: "", table: table.name, column: name)
    }
  }

  /// Without those that PostgreSQL computes.
  var columnLookup: Statement {
    let sql = """
      SELECT a.attname, type, concat_ws('.', a.attrelid, origin.xmin, a.attnum), CASE
        WHEN fallback ~ $2 THEN format('(%s)::%s::text', fallback, type)
        WHEN fallback IS NULL AND a.attidentity = '' THEN 'NULL' END
      FROM pg_attribute a LEFT JOIN pg_attribute origin ON origin.attrelid = a.attrelid AND origin.attname = 'ctid'
        LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum,
        format_type(a.atttypid, a.atttypmod) type, pg_get_expr(d.adbin, d.adrelid) fallback
      WHERE a.attrelid = to_regclass($1) AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
      """
    // PostgreSQL prints every operation in brackets, so only a type can follow the cast.
    let constant = #"^(('([^']|'')*'|ARRAY\[\]|NULL|\([0-9.]+\))::[^']+|[0-9.]+|true|false)$"#
    return Statement(sql, [.text(Identifier.quoted(table.name)), .text(constant)])
  }

  private func columns() throws -> [Column] {
    let rows = try knownColumns ?? connection.pipeline([lock, columnLookup])[1]
    return (0..<rows.count).map {
      Column(name: rows.text($0, 0)!, type: rows.text($0, 1)!, id: rows.text($0, 2)!, defaultText: rows.text($0, 3))
    }
  }
}

/// What the plan of a batch will ask the database. It is sent with the mirror's writes, so it costs no round trip.
struct PlanLookups {
  private(set) var statements: [Statement] = []
  private(set) var tables: [LiveTable]
  /// The answer to ``RelationalPlan/parkedLookup``, unless that has to wait for the locks of parents.
  private(set) var parked: ResultRows?
  private var pins: ResultRows?
  private var places: [WritableKeyPath<Self, ResultRows?>?] = []

  init(_ schema: TargetSchema, rows: [MappedRow], removals: [RowName], connection: Connection) {
    tables = schema.tables.map { LiveTable(table: $0, connection: connection) }
    guard !rows.isEmpty || !removals.isEmpty else { return }
    for (index, live) in tables.enumerated() {
      let writesNumbers = !live.numbers.isEmpty && rows.contains { $0.table == index }
      let deletes = removals.contains { $0.table == index }
      guard writesNumbers || deletes else { continue }
      ask(live.lock, into: nil)
      ask(live.columnLookup, into: \.tables[index].knownColumns)
      if deletes { ask(DeleteAction.lookup(live.table), into: \.tables[index].knownActions) }
    }
    if schema.children.allSatisfy(\.isEmpty) { ask(RelationalPlan.parkedLookup, into: \.parked) }
    ask(PinnedBase.lookup, into: \.pins)
  }

  var hasPins: Bool { pins?.count == 1 }

  mutating func take(_ answers: ArraySlice<ResultRows>) {
    for case (let place?, let answer) in zip(places, answers) { self[keyPath: place] = answer }
  }

  private mutating func ask(_ statement: Statement, into place: WritableKeyPath<Self, ResultRows?>?) {
    statements.append(statement)
    places.append(place)
  }
}
