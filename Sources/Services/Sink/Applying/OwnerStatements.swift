internal import Dates
internal import Items
package import PostgreSQL

/// The statements that give rows to items and take them away.
package enum OwnerStatements {
  /// The constraint that a second item of one row breaks.
  package static let uniqueRow = "gantry_mirror_row"

  /// These items have their rows no more.
  package static func release(_ items: [[UInt8]]) -> Statement {
    Statement(
      "UPDATE gantry_mirror SET mapped_table = NULL, mapped_key = NULL WHERE id = ANY($1)",
      [.array(ArrayColumn(.bytea, items.inOrder))])
  }

  /// The items that have these rows, but for those of the batch. They are held, as those of the batch are.
  static func holders(_ names: [RowName], _ schema: TargetSchema, besides items: [[UInt8]]) -> Statement {
    Statement(
      """
      SELECT id, mapped_table, mapped_key, written_at, has_dead_letter, \(MirroredItem.columns) FROM gantry_mirror
      WHERE mapped_key IS NOT NULL AND \(RowDigest.sql("mapped_table", "mapped_key")) = ANY($1) AND NOT id = ANY($2)
      ORDER BY id FOR UPDATE
      """, [.array(digests(names, schema)), .array(ArrayColumn(.bytea, items))])
  }

  /// The place from 1 of each row that an item has, and that item.
  static func owners(_ names: [RowName], _ schema: TargetSchema) -> Statement {
    Statement(
      """
      SELECT v.place, m.* FROM unnest($1::bytea[]) WITH ORDINALITY AS v(id, place), LATERAL (
        SELECT \(MirroredItem.columns) FROM gantry_mirror
        WHERE mapped_key IS NOT NULL AND \(RowDigest.sql("mapped_table", "mapped_key")) = v.id OFFSET 0) m
      """, [.array(digests(names, schema))])
  }

  static func digests(_ names: [RowName], _ schema: TargetSchema) -> ArrayColumn {
    ArrayColumn(.bytea, names.map { RowDigest.of(schema.tables[$0.table].name, $0.key) })
  }

  /// An item gets the row that it waited for.
  static func promote(_ claims: [RowClaim], _ schema: TargetSchema) -> Statement {
    Statement(
      """
      UPDATE gantry_mirror m SET mapped_table = v.b, mapped_key = v.c
      FROM unnest($1::bytea[], $2::text[], $3::text[]) AS v(a, b, c) WHERE m.id = v.a
      """,
      [
        .array(ArrayColumn(.bytea, claims.map(\.item))),
        .array(ArrayColumn(.text, claims.map { Array(schema.tables[$0.row.table].name.utf8) })),
        .array(ArrayColumn(.text, claims.map(\.row.key))),
      ])
  }

  // MARK: Rivals

  /// Items that wait for these rows, but for those of the batch.
  static func rivals(_ names: [RowName], _ schema: TargetSchema, besides items: [[UInt8]]) -> Statement {
    Statement(
      """
      SELECT target_table, target_key, to_json(columns)::text, to_json(row_values)::text, id, written_at
      FROM gantry_rivals WHERE row_id = ANY($1) AND NOT id = ANY($2) ORDER BY id FOR UPDATE
      """, [.array(digests(names, schema)), .array(ArrayColumn(.bytea, items))])
  }

  static func claims(_ rows: ResultRows, _ schema: TargetSchema) -> [RowClaim] {
    (0..<rows.count).compactMap { row in
      ParkedRows.row(rows, row, schema).map {
        RowClaim(
          item: rows.binary(row, 4)!, writtenAt: rows.text(row, 5).flatMap { Timestamp($0) }, row: $0, origin: .rival)
      }
    }
  }

  static func forget(_ items: [[UInt8]]) -> Statement {
    Statement("DELETE FROM gantry_rivals WHERE id = ANY($1)", [.array(ArrayColumn(.bytea, items.inOrder))])
  }

  static func keep(_ claim: RowClaim, _ schema: TargetSchema) -> Statement {
    let table = schema.tables[claim.row.table]
    return Statement(
      """
      INSERT INTO gantry_rivals (id, row_id, target_table, target_key, written_at, columns, row_values)
      VALUES ($1, $2, $3, convert_from($4, 'UTF8'), $5::timestamptz, $6, $7)
      ON CONFLICT (id) DO UPDATE SET row_id = EXCLUDED.row_id, target_table = EXCLUDED.target_table,
        target_key = EXCLUDED.target_key, written_at = EXCLUDED.written_at, columns = EXCLUDED.columns,
        row_values = EXCLUDED.row_values
      """,
      [
        .bytes(claim.item), .bytes(RowDigest.of(table.name, claim.row.key)), .text(table.name),
        .bytes(claim.row.key), .optional(claim.writtenAt?.description),
        .array(ArrayColumn(.text, table.rule.columns.map { Array($0.name.utf8) })),
        .array(ParkedRows.values(claim.row)),
      ])
  }
}
