internal import Dates
internal import PostgreSQL

/// A mirror between its release from one table and the end of the next table's load. That table may be an earlier state
/// of the first one.
struct Rebinding: Sendable {
  static let columns = "rebound_generation, rebound_as_of"

  /// Items of earlier generations are those of the former table.
  private let generation: Int
  /// The new table has all that was written before.
  private let asOf: Timestamp

  /// Reads ``columns`` of `gantry_tables`. Nil unless a new table is taking over.
  init?(_ rows: ResultRows, from first: Int) {
    guard let generation = rows.integer(0, first), let asOf = rows.text(0, first + 1).flatMap({ Timestamp($0) })
    else { return nil }
    self.generation = generation
    self.asOf = asOf
  }

  /// Whether the new table may never have had this version. A stream's times are whole seconds.
  func mayLack(_ item: MirroredItem) -> Bool {
    item.generation < generation && (item.changedAt ?? asOf).microseconds + 1_000_000 > asOf.microseconds
  }

  /// Copies the former table's items to `gantry_former_items` before they are changed. A new residency rule may not have
  /// reached them yet, so attributes with a rule are left out.
  func keepItems(
    replacedBy rows: [MirrorRow], _ deletions: [ItemChange], _ schema: TargetSchema, on connection: Connection
  ) throws {
    let ids = rows.map(\.change.identity.id) + deletions.map(\.identity.id)
    // `unnest` pads the shorter array with NULL.
    try connection.query(
      """
      INSERT INTO gantry_former_items (table_name, pk, sk, attributes, changed_at, is_missing)
      SELECT table_name, pk, sk, attributes - $4, changed_at, v.item IS NULL
      FROM unnest($1, $2) AS v(id, item), LATERAL (SELECT * FROM gantry_mirror WHERE id = v.id OFFSET 0) m
      WHERE generation < $3 AND attributes IS DISTINCT FROM v.item::jsonb
      """,
      [
        .array(ArrayColumn(.bytea, ids)), .array(ArrayColumn(.text, rows.map(\.json))), .integer(generation),
        .array(ArrayColumn(.text, schema.hidden)),
      ])
  }
}
