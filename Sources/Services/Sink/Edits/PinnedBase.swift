internal import Items
internal import PostgreSQL

/// A row of `gantry_pinned_bases`: the base of a row, while the mirror cannot tell it. The item is deleted or refused, or
/// the mapping has changed. The next item that fills the row uses the pin up.
struct PinnedBase {
  /// Has a row if anything is pinned, which is unusual.
  static let lookup = Statement("SELECT id FROM gantry_pinned_bases ORDER BY id LIMIT 1")

  var base: MappedRow
  /// The item whose deletion removed the row. ``read(_:_:on:)`` gives it only once no shard can still tell of a move.
  var deletedItem: [UInt8]?

  static func read(_ names: [RowName], _ schema: TargetSchema, on connection: Connection) throws -> [PinnedBase] {
    let rows = try connection.query(
      """
      SELECT v.place, row_values, CASE WHEN \(ShardTable.havePassed("pinned_at", table: "$2")) THEN deleted_item END
      FROM unnest($1::bytea[]) WITH ORDINALITY AS v(id, place),
        LATERAL (SELECT * FROM gantry_pinned_bases WHERE id = v.id OFFSET 0) p
      """, [.array(OwnerStatements.digests(names, schema)), .optional(schema.fence?.table)])
    return try (0..<rows.count).map { row in
      let name = names[rows.integer(row, 0)! - 1]
      let values = try JSONValue(parsing: rows.bytes(row, 1)!)
      return PinnedBase(base: base(values, name, schema.tables[name.table].rule), deletedItem: rows.binary(row, 2))
    }
  }

  private static func base(_ values: JSONValue, _ name: RowName, _ rule: TableRule) -> MappedRow {
    var base = MappedRow(unknown: name, rule)
    guard case .object(let members) = values else { return base }
    for (index, column) in rule.columns.enumerated() where index != rule.key {
      guard let member = members.first(where: { $0.name.elementsEqual(column.name.utf8) }) else { continue }
      // The column may have another type by now.
      base.values[index] = member.value.text.map { column.type.key(from: Array($0.utf8)) ?? MappedRow.unknown }
    }
    return base
  }

  /// An earlier pin stays, because its row has not been written since.
  ///
  /// - Parameter columns: the names of each base's values.
  static func insert(_ pins: [PinnedBase], table: String, columns: [String]) -> [Statement] {
    guard !pins.isEmpty else { return [] }
    var values = ArrayColumn(.text)
    var items = ArrayColumn(.bytea)
    for pin in pins {
      let members = zip(columns, pin.base.values).filter { $1 != MappedRow.unknown }.map { name, value in
        JSONValue.Member(name: Array(name.utf8), value: value.map { .string($0) } ?? .null)
      }
      values.append(JSONValue.object(members).compact)
      items.append(pin.deletedItem)
    }
    let sql = """
      INSERT INTO gantry_pinned_bases (id, target_table, target_key, row_values, deleted_item)
      SELECT \(RowDigest.sql("$1::text", "a")), $1, a, b::jsonb, c FROM unnest($2, $3, $4) AS v(a, b, c) ON CONFLICT DO NOTHING
      """
    return [
      Statement(sql, [.text(table), .array(ArrayColumn(.text, pins.map(\.base.key))), .array(values), .array(items)])
    ]
  }

  /// SQL: the row of the pin `p` in the table $1 is away, and has left a value of the column $2.
  static let hasKeptValue = """
    p.target_key IN (
      SELECT k.target_key FROM gantry_kept_values k WHERE k.target_table = $1 AND k.row_values ->> $2::text IS NOT NULL)
    """

  /// Gives the earlier pins the base NULL for a column that no attribute has filled. Those of ``forgetAll(of:)`` stay empty.
  static func addColumn(_ name: String, table: String) -> Statement {
    Statement(
      """
      UPDATE gantry_pinned_bases p SET row_values = jsonb_build_object($2::text, NULL) || row_values
      WHERE target_table = $1 AND (row_values <> '{}' OR \(hasKeptValue))
      """, [.text(table), .text(name)])
  }

  static func delete(_ names: [RowName], _ schema: TargetSchema) -> Statement {
    Statement("DELETE FROM gantry_pinned_bases WHERE id = ANY($1)", [.array(OwnerStatements.digests(names, schema))])
  }

  /// Makes the bases of a mirrored table's rows unknown, so that the next load writes every mapped column.
  static func forgetAll(of table: String) -> Statement {
    Statement(
      """
      INSERT INTO gantry_pinned_bases (id, target_table, target_key)
      SELECT \(RowDigest.sql("mapped_table", "mapped_key")), mapped_table, mapped_key
      FROM gantry_mirror WHERE table_name = $1 AND mapped_key IS NOT NULL ON CONFLICT (id) DO UPDATE SET row_values = '{}'
      """, [.text(table)])
  }
}
