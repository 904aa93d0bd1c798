internal import PostgreSQL

/// Makes the tables of a mapping that a database lacks, and keeps up with the mapping those that it made.
///
/// A table that somebody else made is never changed: what it lacks is told (``TargetCatalog``).
struct MappedTables {
  /// The comment that tells which tables are the sink's own.
  static let mark = "Made by gantry sink from a mapping"
  /// PostgreSQL cuts longer names short.
  static let nameBytesMax: Int = 63

  let connection: Connection
  let mapping: Mapping

  /// Runs in a transaction that holds ``Migrator/lock``.
  func make() throws {
    let implied = ImpliedSchema(mapping.tables)
    for table in implied.parentsFirst {
      let name = Identifier.quoted(implied.tables[table].table)
      let found = try connection.query(
        "SELECT oid::bigint, obj_description(oid, 'pg_class') FROM (SELECT to_regclass($1)::oid) x (oid)",
        [.text(name)])
      if let oid = found.integer(0, 0) {
        if found.text(0, 1) == Self.mark { try adapt(implied.tables[table], oid) }
      } else {
        try make(table, implied, name)
      }
    }
  }

  private func make(_ table: Int, _ implied: ImpliedSchema, _ name: String) throws {
    guard implied.tables[table].table.utf8.count <= Self.nameBytesMax else {
      throw SinkError(
        "\(mapping.file):\(implied.tables[table].line): the name \(name) is longer than \(Self.nameBytesMax) bytes")
    }
    let creation = implied.creation(of: table)
    do throws(PostgresError) {
      try connection.script(creation + implied.indexes(of: table).joined())
      try connection.script("COMMENT ON TABLE \(name) IS '\(Self.mark)'")
    } catch {
      guard !error.isPassing else { throw error }
      throw SinkError(
        "\(mapping.file):\(implied.tables[table].line): the table \(name) could not be created: \(error). By hand: \(creation)"
      )
    }
  }

  /// Adds columns that the mapping has since, and gives others the type that it says now.
  private func adapt(_ rule: TableRule, _ oid: Int) throws {
    let rows = try connection.query(
      """
      SELECT attname, format_type(atttypid, NULL), format_type(to_regtype(v.type), NULL), v.name
      FROM unnest($2::text[], $3::text[]) AS v (name, type)
      LEFT JOIN pg_attribute ON attrelid = $1 AND attnum > 0 AND NOT attisdropped AND attname = v.name
      """,
      [
        .integer(oid), .array(ArrayColumn(.text, rule.columns.map { Array($0.name.utf8) })),
        .array(ArrayColumn(.text, rule.columns.map { Array($0.type.sqlType.utf8) })),
      ])
    for row in 0..<rows.count where rows.text(row, 1) != rows.text(row, 2) {
      let (column, type) = (Identifier.quoted(rows.text(row, 3)!), rows.text(row, 2)!)
      let change =
        rows.isNull(row, 0)
        ? "ADD COLUMN \(column) \(type)" : "ALTER COLUMN \(column) TYPE \(type) USING \(column)::text::\(type)"
      let statement = "ALTER TABLE \(Identifier.quoted(rule.table)) \(change)"
      do throws(PostgresError) {
        try connection.script(statement)
      } catch {
        guard !error.isPassing else { throw error }
        throw SinkError(
          "\(mapping.file):\(rule.line): the mapping has changed, and the table could not be altered: \(statement): \(error)"
        )
      }
    }
  }
}
