internal import PostgreSQL

/// Carries a mirror over to another mapping. It runs in the transaction that stores the mapping, while no batch is applied.
struct MappingChange {
  /// Keys that are converted at a time.
  static let keysMax: Int = 2_000

  let connection: Connection
  /// The mirrored table.
  let table: String
  let old: Mapping
  let new: Mapping
  /// Of the new mapping.
  let schema: TargetSchema

  func run() throws {
    let filled = try FormerColumns(connection: connection, table: table).change(from: old, to: new)
    for rule in old.tables { try pinBases(rule, filled) }
    for rule in new.rules(addedTo: old) { try erase(rule.name, filled) }
    try forgetSetAside()
    for rule in old.tables where !new.tables.contains(where: { $0.table == rule.table }) {
      try FormerRows(connection: connection, table: table).remember(rule.table)
    }
    for rule in new.tables where old.tables.first(where: { $0.table == rule.table })?.keyType != rule.keyType {
      try convertKeys(rule)
    }
    for target in schema.tables { try pinDefaults(target, filled) }
    _ = try connection.pipeline(
      TableProgress.reload(table) + [
        Statement("UPDATE gantry_tables SET mapping = $2 WHERE table_name = $1", [.text(table), .text(new.text)])
      ])
  }

  /// Only the old rule tells edits from the values of items. A column that no attribute has ever filled has the base
  /// NULL, so it keeps a user's value unless the item has one.
  private func pinBases(_ rule: TableRule, _ filled: [Mapping.FilledColumn]) throws {
    let next = new.tables.first { $0.table == rule.table }
    if next?.givesSameValues(as: rule) == true { return }
    let columns = rule.columns.map(\.name)
    let added = addedColumns(of: rule.table, filled).map(\.name)
    for name in added { _ = try connection.pipeline([PinnedBase.addColumn(name, table: rule.table)]) }
    try forOwners(of: rule, select: "mapped_key, \(MirroredItem.columns)") { rows in
      let pins = (0..<rows.count).map { row in
        var base = MirroredItem(rows, row, from: 1)!.base(of: RowName(table: 0, key: rows.bytes(row, 0)!), rule)
        base.values += added.map { _ in nil }
        return PinnedBase(base: base)
      }
      _ = try connection.pipeline(PinnedBase.insert(pins, table: rule.table, columns: columns + added))
    }
  }

  /// The columns that get an attribute for the first time, in a table that was mapped before.
  private func addedColumns(of target: String, _ filled: [Mapping.FilledColumn]) -> [ColumnRule] {
    guard let before = old.tables.first(where: { $0.table == target }),
      let after = new.tables.first(where: { $0.table == target })
    else { return [] }
    let used = before.columns.map(\.name) + filled.filter { $0.table == target }.map(\.name)
    return after.columns.filter { !used.contains($0.name) }
  }

  /// The default of an added column is for empty rows. Where a user has filled it, the default becomes the base.
  private func pinDefaults(_ target: TargetSchema.Table, _ filled: [Mapping.FilledColumn]) throws {
    let key = target.rule.columns[target.rule.key]
    for rule in addedColumns(of: target.name, filled) {
      guard let value = rule.defaultValue,
        let column = try LiveTable(table: target, connection: connection).valueColumns()
          .first(where: { $0.name == rule.name })
      else { continue }
      try connection.query(
        """
        UPDATE gantry_pinned_bases p SET row_values = row_values || jsonb_build_object($2::text, convert_from($3, 'UTF8'))
        WHERE target_table = $1 AND row_values -> $2::text = 'null' AND (
          \(PinnedBase.hasKeptValue) OR EXISTS (
            SELECT FROM \(Identifier.quoted(target.name)) t
            WHERE t.\(Identifier.quoted(key.name)) = p.target_key\(key.type.cast)
              AND NULLIF(t.\(Identifier.quoted(rule.name))::text, \(column.defaultText ?? "NULL")) IS NOT NULL))
        """, [.text(target.name), .text(rule.name), .bytes(value)])
    }
  }

  /// Applies a new residency rule to the copies that no load reaches.
  private func erase(_ attribute: String, _ filled: [Mapping.FilledColumn]) throws {
    try connection.query(
      "UPDATE gantry_former_items SET attributes = attributes - $2::text WHERE table_name = $1",
      [.text(table), .text(attribute)])
    for column in filled where column.attribute == attribute {
      for store in ["gantry_kept_values", "gantry_pinned_bases"] {
        try connection.query(
          "UPDATE \(store) SET row_values = row_values - $2::text WHERE target_table = $1",
          [.text(column.table), .text(column.name)])
      }
    }
  }

  /// Parked rows, rivals and images were made by the old columns and residency rules. The load makes them again.
  private func forgetSetAside() throws {
    for sql in [
      "DELETE FROM gantry_parked p USING gantry_mirror m WHERE m.table_name = $1 AND \(RowDigest.owns("m", "p"))",
      "DELETE FROM gantry_rivals r USING gantry_mirror m WHERE m.table_name = $1 AND m.id = r.id",
      "DELETE FROM gantry_dead_letters WHERE table_name = $1 AND image IS NOT NULL",
    ] { try connection.query(sql, [.text(table)]) }
    try connection.query(ParkedLetters.deleteOutdated)
  }

  /// A row must have one name: `007` and `7` are the same integer, and deleting one would delete the other.
  private func convertKeys(_ rule: TableRule) throws {
    try connection.query(
      """
      DELETE FROM gantry_parked p WHERE $1 IN (p.target_table, p.waiting_table)
        AND NOT EXISTS (SELECT 1 FROM gantry_mirror m WHERE \(RowDigest.owns("m", "p")))
      """, [.text(rule.table)])
    guard rule.keyType != .text else { return }
    try convertKeys(rule, in: "gantry_kept_values", id: ParkedRows.id)
    try convertKeys(rule, in: "gantry_pinned_bases", id: RowDigest.of)
    try forOwners(of: rule, select: "id, mapped_key") { try convert($0, rule) }
  }

  /// Goes through the items that have a row of the rule's table.
  private func forOwners(of rule: TableRule, select columns: String, _ body: (ResultRows) throws -> Void) throws {
    try connection.query(
      """
      DECLARE gantry_keys CURSOR FOR SELECT \(columns) FROM gantry_mirror
      WHERE table_name = $1 AND mapped_table = $2 AND mapped_key IS NOT NULL
      """, [.text(table), .text(rule.table)])
    while true {
      let rows: ResultRows = try connection.query("FETCH \(Self.keysMax) FROM gantry_keys")
      if rows.count == 0 { break }
      try body(rows)
    }
    try connection.query("CLOSE gantry_keys")
  }

  /// An entry goes if the type cannot hold its key, or if another one has the converted key.
  private func convertKeys(_ rule: TableRule, in store: String, id: (String, [UInt8]) -> [UInt8]) throws {
    let rows = try connection.query("SELECT target_key FROM \(store) WHERE target_table = $1", [.text(rule.table)])
    for row in 0..<rows.count {
      let former = rows.bytes(row, 0)!
      let key = rule.keyType.key(from: former)
      // The transaction must not look idle.
      if row.isMultiple(of: Self.keysMax) { try connection.query("SELECT") }
      if key == former { continue }
      try connection.query(
        """
        WITH gone AS (DELETE FROM \(store) WHERE id = $1 RETURNING *)
        INSERT INTO \(store) SELECT $2, target_table, convert_from($3, 'UTF8'), row_values FROM gone WHERE $3 <> ''
        ON CONFLICT DO NOTHING
        """, [.bytes(id(rule.table, former)), .bytes(id(rule.table, key ?? [])), .bytes(key ?? [])])
    }
  }

  /// An item loses its row if the type cannot hold its key, or if another item has the converted key.
  private func convert(_ rows: ResultRows, _ rule: TableRule) throws {
    var items: ArrayColumn = ArrayColumn(.bytea)
    var keys: ArrayColumn = ArrayColumn(.text)
    var changed: [[UInt8]] = []
    for row in 0..<rows.count {
      let key: [UInt8]? = rule.keyType.key(from: rows.bytes(row, 1)!)
      guard key != rows.bytes(row, 1) else { continue }
      let item: [UInt8] = rows.binary(row, 0)!
      changed.append(item)
      items.append(item)
      keys.append(key)
    }
    let claim: Statement = Statement(
      """
      UPDATE gantry_mirror i SET mapped_table = v.target_table, mapped_key = v.target_key
      FROM (SELECT DISTINCT ON (b) a, $1::text, b FROM unnest($2::bytea[], $3::text[]) AS u(a, b) WHERE b IS NOT NULL)
        AS v(id, target_table, target_key)
      WHERE i.id = v.id AND NOT EXISTS (SELECT 1 FROM gantry_mirror m WHERE \(RowDigest.owns("m", "v")))
      """, [.text(rule.table), .array(items), .array(keys)])
    _ = try connection.pipeline([OwnerStatements.release(changed), claim])
  }
}
