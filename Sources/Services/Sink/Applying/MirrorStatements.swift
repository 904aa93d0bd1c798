internal import Dates
internal import Items
internal import PostgreSQL
internal import Streams

/// What the mirror knows of an item before a batch.
struct MirrorState: Sendable {
  /// The load and the number of the last change that was applied; nil where the item was never seen.
  var version: MirrorVersion?
  var writtenAt: Timestamp?
  /// The row that it has.
  var mappedTable: String?
  var mappedKey: [UInt8]?
  var hasDeadLetter = false
  /// Whether it waits for a row that another item has.
  var isRival = false
  /// Whether it has a row in `gantry_mirror`.
  var isMirrored: Bool = false
  /// Nil unless it has a mapped row.
  var item: MirroredItem?
}

/// What is newer: a later load's number counts before a record's.
struct MirrorVersion: Comparable, Sendable {
  var generation: Int
  var sequence: SequenceNumber

  static func < (left: MirrorVersion, right: MirrorVersion) -> Bool {
    (left.generation, left.sequence) < (right.generation, right.sequence)
  }
}

/// An item's row of the mirror after a batch.
struct MirrorRow: Sendable {
  var change: ItemChange
  var json: [UInt8]
  var isNew: Bool
  /// The row that it had before the batch.
  var held: RowName?
  /// The row that it maps to now.
  var claimed: RowName?
  /// When a stream said that it was written.
  var writtenAt: Timestamp?
  /// The row that it has.
  var mappedTable: String?
  var mappedKey: [UInt8]?
  var hasDeadLetter = false
}

enum MirrorStatements {
  /// What is known of the items: of those in the mirror, of deleted ones, and of those that wait for another item's row.
  /// The first are held until the transaction ends, so that no other one gives their rows away meanwhile.
  ///
  /// The subqueries make PostgreSQL use the index. For a plain join it reads the whole table, unless that is very large.
  static func states(_ ids: [[UInt8]]) -> [Statement] {
    let items: [Parameter] = [.array(ArrayColumn(.bytea, ids))]
    let places = "unnest($1::bytea[]) WITH ORDINALITY AS v(id, place)"
    return [
      Statement(
        """
        SELECT v.place, m.* FROM (SELECT * FROM \(places) ORDER BY id) v CROSS JOIN LATERAL (
          SELECT generation, sequence_number, written_at, mapped_table, mapped_key, has_dead_letter, \(MirroredItem.columns)
          FROM gantry_mirror WHERE id = v.id FOR UPDATE) m
        """, items),
      Statement(
        """
        SELECT v.place, t.* FROM \(places) CROSS JOIN LATERAL (
          SELECT generation, sequence_number FROM gantry_tombstones WHERE id = v.id OFFSET 0) t
        """, items),
      Statement("SELECT v.place FROM \(places) JOIN gantry_rivals r ON r.id = v.id", items),
    ]
  }

  /// Which of the items, by their places from 1, are in the mirror as these changes have them.
  static func unchanged(_ changes: [ItemChange]) -> Statement {
    let images = changes.map { PlainJSON.object($0.image ?? AttributeMap()) }
    return Statement(
      """
      SELECT v.place FROM unnest($1::bytea[], $2::text[]) WITH ORDINALITY AS v(id, image, place)
      JOIN gantry_mirror m ON m.id = v.id AND m.attributes = v.image::jsonb
      """, [.array(ArrayColumn(.bytea, changes.map(\.identity.id))), .array(ArrayColumn(.text, images))])
  }

  /// - Parameter answers: to the three statements of ``states(_:)``.
  /// - Returns: a state for each item, in their order.
  static func states(_ answers: ArraySlice<ResultRows>, count: Int) -> [MirrorState] {
    var states: [MirrorState] = Array(repeating: MirrorState(), count: count)
    let (mirrored, deleted, rivals) = (
      answers[answers.startIndex], answers[answers.startIndex + 1], answers[answers.startIndex + 2]
    )
    func place(_ rows: ResultRows, _ row: Int) -> Int { rows.integer(row, 0)! - 1 }
    for row in 0..<mirrored.count {
      states[place(mirrored, row)] = MirrorState(
        version: version(mirrored, row, 1), writtenAt: mirrored.bytes(row, 3).flatMap { Timestamp(utf8: $0) },
        mappedTable: mirrored.text(row, 4), mappedKey: mirrored.bytes(row, 5), hasDeadLetter: mirrored.flag(row, 6),
        isMirrored: true, item: MirroredItem(mirrored, row, from: 7))
    }
    for row in 0..<deleted.count {
      let known = states[place(deleted, row)].version
      states[place(deleted, row)].version =
        [known, version(deleted, row, 1)].compactMap { $0 }.max()
    }
    for row in 0..<rivals.count { states[place(rivals, row)].isRival = true }
    return states
  }

  /// Which of the items were deleted by a record that was applied since a load began.
  static func deleted(_ ids: [[UInt8]], since generation: Int) -> Statement {
    Statement(
      "SELECT 1 FROM gantry_tombstones WHERE id = ANY($1) AND generation >= $2 AND sequence_number > 0",
      [.array(ArrayColumn(.bytea, ids)), .integer(generation)])
  }

  private static func version(_ rows: ResultRows, _ row: Int, _ column: Int) -> MirrorVersion? {
    guard let generation = rows.integer(row, column),
      let sequence = rows.text(row, column + 1).flatMap({ SequenceNumber($0) })
    else { return nil }
    return MirrorVersion(generation: generation, sequence: sequence)
  }

  /// The condition repeats what was decided before: an older record never overwrites a newer row, whoever errs.
  private static let orUpdate: String = """
    ON CONFLICT (id) DO UPDATE SET attributes = EXCLUDED.attributes, sequence_number = EXCLUDED.sequence_number,
      changed_at = EXCLUDED.changed_at, generation = EXCLUDED.generation, mapped_table = EXCLUDED.mapped_table,
      mapped_key = EXCLUDED.mapped_key, has_dead_letter = EXCLUDED.has_dead_letter,
      written_at = EXCLUDED.written_at
    WHERE (m.generation, m.sequence_number) <= (EXCLUDED.generation, EXCLUDED.sequence_number)
    """

  /// - Parameter areNew: then the statement fails if the mirror has one of the items.
  static func write(_ rows: [MirrorRow], areNew: Bool, table: String, generation: Int) -> Statement {
    var ids = ArrayColumn(.bytea, capacity: 40 * rows.count)
    var pks = ArrayColumn(.text, capacity: 40 * rows.count)
    var sks = ArrayColumn(.text, capacity: 40 * rows.count)
    var attributes = ArrayColumn(.text, capacity: 512 * rows.count)
    var sequences = ArrayColumn(.text, capacity: 32 * rows.count)
    var times = ArrayColumn(.timestamp, capacity: 12 * rows.count)
    var tables = ArrayColumn(.text, capacity: 24 * rows.count)
    var keys = ArrayColumn(.text, capacity: 24 * rows.count)
    var letters = ArrayColumn(.text, capacity: 8 * rows.count)
    var written = ArrayColumn(.timestamp, capacity: 12 * rows.count)
    for row in rows {
      ids.append(row.change.identity.id)
      pks.append(row.change.identity.pk)
      sks.append(row.change.identity.sk)
      attributes.append(row.json)
      sequences.append(row.change.sequence.description)
      times.append(time: row.change.changedAt)
      tables.append(row.mappedTable.map { Array($0.utf8) })
      keys.append(row.mappedKey)
      letters.append(row.hasDeadLetter ? "t" : "f")
      written.append(time: row.writtenAt)
    }
    return Statement(
      """
      INSERT INTO gantry_mirror AS m (table_name, generation, id, pk, sk, attributes, sequence_number, changed_at,
        mapped_table, mapped_key, has_dead_letter, written_at)
      SELECT $1, $2, v.a, v.b, v.c, v.d::jsonb, v.e::numeric, v.f, v.g, v.h, v.i::boolean, v.j
      FROM unnest($3::bytea[], $4::text[], $5::text[], $6::text[], $7::text[], $8::timestamptz[], $9::text[],
        $10::text[], $11::text[], $12::timestamptz[]) AS v(a, b, c, d, e, f, g, h, i, j)
      \(areNew ? "" : orUpdate)
      """,
      [
        .text(table), .integer(generation), .array(ids), .array(pks), .array(sks), .array(attributes),
        .array(sequences), .array(times), .array(tables), .array(keys), .array(letters),
        .array(written),
      ])
  }

  /// Takes rows out and keeps their numbers for as long as an older record may come.
  static func delete(_ changes: [ItemChange], table: String, generation: Int) -> [Statement] {
    let ids = ArrayColumn(.bytea, changes.map(\.identity.id))
    let sequences = ArrayColumn(.text, changes.map { Array($0.sequence.description.utf8) })
    return [
      Statement("DELETE FROM gantry_mirror WHERE id = ANY($1)", [.array(ids)]),
      Statement(
        """
        INSERT INTO gantry_tombstones (id, table_name, sequence_number, generation)
        SELECT v.a, $3, v.b::numeric, $4 FROM unnest($1::bytea[], $2::text[]) AS v(a, b)
        ON CONFLICT (id) DO UPDATE SET sequence_number = EXCLUDED.sequence_number, generation = EXCLUDED.generation,
          deleted_at = clock_timestamp()
        """, [.array(ids), .array(sequences), .text(table), .integer(generation)]),
    ]
  }
}
