internal import PostgreSQL

/// Notices that the definitions of mapped tables have changed, or that another sink of the database has another mapping:
/// what a ``TargetSchema`` was read from.
struct SchemaWatch {
  let connection: Connection
  let mapping: Mapping
  /// The mirrored table.
  let table: String

  /// Differs after every change that matters to the mapping.
  func fingerprint() throws -> String {
    let names = try neighbours().tables.map(\.table) + mapping.tables.map(\.table)
    let rows = try connection.query(
      """
      WITH mapped AS (SELECT to_regclass(n)::oid AS id FROM unnest($1::text[]) n)
      SELECT md5(concat_ws('/',
        (SELECT string_agg(concat_ws(' ', a.attrelid, a.attnum, a.attname, a.atttypid, a.atttypmod, a.attnotnull,
            pg_get_expr(d.adbin, d.adrelid)), ',' ORDER BY a.attrelid, a.attnum)
          FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
          WHERE a.attrelid IN (SELECT id FROM mapped) AND a.attnum > 0 AND NOT a.attisdropped),
        (SELECT string_agg(c.oid || pg_get_constraintdef(c.oid), ',' ORDER BY c.oid)
          FROM pg_constraint c WHERE c.conrelid IN (SELECT id FROM mapped))))
      """, [.array(ArrayColumn(.text, names.map { Array(Identifier.quoted($0).utf8) }))])
    return "\(rows.text(0, 0) ?? "") \(names.joined(separator: " "))"
  }

  /// What other sinks of the database fill. Their rows may be parents or children of this one's.
  func neighbours() throws -> Mapping {
    let rows = try connection.query(
      "SELECT mapping FROM gantry_tables WHERE table_name <> $1 AND mapping <> '' ORDER BY table_name", [.text(table)])
    var known = Set(mapping.tables.map(\.table))
    var tables: [TableRule] = []
    for row in 0..<rows.count {
      // One that this release cannot read is its own sink's to tell of.
      guard let other = try? Mapping.parse(rows.text(row, 0)!, file: "") else { continue }
      tables += other.tables.filter { known.insert($0.table).inserted }
    }
    return Mapping(file: mapping.file, text: "", schema: nil, residency: [], tables: tables)
  }

  /// The mapping's tables as the database has them, and those of its neighbours where they fit.
  func read() throws -> TargetSchema {
    var schema = try tables()
    schema.audit = try AuditTable.read(connection)
    schema.fence = MappingFence(table: table, text: mapping.text)
    schema.hidden = mapping.residency.map(\.attribute)
    return schema
  }

  private func tables() throws -> TargetSchema {
    var catalog = TargetCatalog(connection: connection, mapping: mapping)
    let alone = try catalog.read()
    catalog.neighbours = try neighbours().tables
    guard !catalog.neighbours.isEmpty else { return alone }
    do {
      return try catalog.read()
    } catch is SinkError {
      return alone
    }
  }
}
