package import PostgreSQL

/// A foreign key with `ON DELETE CASCADE`, `SET NULL` or `SET DEFAULT` that refers to a mapped table.
package struct DeleteAction {
  /// Of the referring table.
  package let oid: Int
  /// The referring table, as SQL.
  package let table: String
  package let cascades: Bool
  /// SQL for whether its row `d` refers to the mapped row `t`.
  package let join: String
  private let constraint: String
  /// The first referring column.
  private let column: String
  /// An action also reaches rows that the sink may not read.
  private let hasHiddenRows: Bool

  package static func read(referringTo table: TargetSchema.Table, on connection: Connection) throws -> [Self] {
    all(in: try connection.pipeline([lookup(table)])[0])
  }

  /// Leaves out the copies of a foreign key on the partitions of its table.
  static func lookup(_ table: TargetSchema.Table) -> Statement {
    Statement(
      """
      SELECT conrelid::bigint, conrelid::regclass, confdeltype = 'c', (
          SELECT string_agg(format('d.%I = t.%I', c.attname, p.attname), ' AND ') FROM unnest(conkey, confkey) AS v(a, b)
          JOIN pg_attribute c ON c.attrelid = conrelid AND c.attnum = a
          JOIN pg_attribute p ON p.attrelid = confrelid AND p.attnum = b),
        conname, row_security_active(conrelid)
          OR NOT (has_table_privilege(conrelid, 'SELECT') AND has_schema_privilege(connamespace, 'USAGE')),
        (SELECT attname FROM pg_attribute WHERE attrelid = conrelid AND attnum = conkey[1])
      FROM pg_constraint k WHERE confrelid = to_regclass($1) AND confdeltype IN ('c', 'n', 'd')
        AND NOT EXISTS (SELECT FROM pg_constraint o WHERE o.oid = k.conparentid AND o.confrelid = k.confrelid)
      ORDER BY conname
      """, [.text(Identifier.quoted(table.name))])
  }

  static func all(in rows: ResultRows) -> [Self] {
    (0..<rows.count).map {
      Self(
        oid: rows.integer($0, 0)!, table: rows.text($0, 1)!, cascades: rows.flag($0, 2), join: rows.text($0, 3)!,
        constraint: rows.text($0, 4)!, column: rows.text($0, 6)!, hasHiddenRows: rows.flag($0, 5))
    }
  }

  /// Whether it would delete or change what items map to, by a foreign key that plans do not know.
  func bypasses(_ schema: TargetSchema, parent: Int) -> Bool {
    guard let child = schema.tables.first(where: { $0.oid == oid }) else { return false }
    guard let mapped = child.rule.columns.firstIndex(where: { $0.name == column }) else { return cascades }
    return !child.foreignKeys.contains { $0.column == mapped && $0.parent == parent }
  }

  func reachesOnlyUsersData(_ schema: TargetSchema) -> Bool {
    guard let child = schema.tables.first(where: { $0.oid == oid }) else { return true }
    return !cascades && !child.rule.columns.contains { $0.name == column }
  }

  /// The keys of the rows that others may refer to. The caller has locked them, so nobody can add a reference.
  func referenced(_ keys: [[UInt8]], of parent: TargetSchema.Table, on connection: Connection) throws -> [[UInt8]] {
    let condition = hasHiddenRows ? "" : " AND EXISTS (SELECT FROM \(table) d WHERE \(join))"
    let rows = try connection.query(TableStatements.existing(parent) + condition, [.array(ArrayColumn(.text, keys))])
    return (0..<rows.count).map { parent.rule.keyType.canonical(rows.bytes($0, 0)!) }
  }

  /// Throws as `ON DELETE RESTRICT` would.
  func restrict(_ keys: [[UInt8]], of parent: TargetSchema.Table, on connection: Connection) throws {
    if try referenced(keys, of: parent, on: connection).isEmpty { return }
    throw PostgresError(kind: .server, sqlState: "23001", message: "", table: table, constraint: constraint)
  }
}
