internal import Items
internal import PostgreSQL
internal import Streams

/// Holds items of a table against what PostgreSQL has of them, many at once and in one moment.
struct MirrorComparison {
  /// An item that is not in PostgreSQL as it should be.
  struct Finding: Sendable, Equatable {
    var identity: ItemIdentity
    var differences: [MirrorVerification.Difference]
    /// Of the item and of its mirror: while neither changes, nobody is about to mend it.
    var state: String
  }

  /// What the mirror says of an item.
  private struct Copy {
    var version = ""
    var isEqual = false
    var hasDeadLetter = false
    var isRival = false
  }

  let connection: Connection
  let shape: TableShape
  let schema: TargetSchema
  let residency: MappingResidency

  func findings(_ items: [AttributeMap]) throws -> [Finding] {
    let known = items.compactMap { item in
      ItemIdentity(item, of: shape).map { (identity: $0, image: residency.apply(item)) }
    }
    guard !known.isEmpty else { return [] }
    try connection.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
    defer { connection.rollBack() }
    let texts = known.map { PlainJSON.object($0.image) }
    let copies = try copies(known.map(\.identity.id), texts)
    var differences: [Int: [MirrorVerification.Difference]] = [:]
    var rows: [[(place: Int, row: MappedRow)]] = schema.tables.map { _ in [] }
    for (place, item) in known.enumerated() {
      let copy = copies[place]
      if !copy.isEqual {
        let what = copy.version.isEmpty ? "is missing" : "differs"
        differences[place, default: []].append(.init(table: "gantry_mirror", key: item.identity.name, what: what))
      }
      switch schema.map(item.image, of: shape) {
      case .unmapped: break
      case .fault(let table, let reason):
        differences[place, default: []].append(
          .init(
            table: schema.tables[table].name, key: item.identity.name,
            what: "has no row, because the mapping refuses it: \(reason)",
            isRefusal: true))
      case .row(let row):
        if copy.hasDeadLetter {
          differences[place, default: []].append(
            .init(
              table: schema.tables[row.table].name, key: item.identity.name, what: "was refused (dead letters)",
              isRefusal: true))
        } else if !copy.isRival {
          rows[row.table].append((place, row))
        }
      }
    }
    for table in rows.indices where !rows[table].isEmpty {
      for (place, what, isEdit) in try compare(table, rows[table].map(\.row)) {
        let item = rows[table][place].place
        differences[item, default: []].append(
          .init(
            table: schema.tables[table].name, key: known[item].identity.name, what: what,
            isEdit: isEdit && copies[item].isEqual))
      }
    }
    return differences.sorted { $0.key < $1.key }.map { place, found in
      let digest = RowDigest.of(copies[place].version, texts[place])
      return Finding(
        identity: known[place].identity, differences: found,
        state: String(decoding: HexText.encode(digest), as: UTF8.self))
    }
  }

  private func copies(_ ids: [[UInt8]], _ texts: [[UInt8]]) throws -> [Copy] {
    let rows = try connection.query(
      """
      SELECT v.place, concat_ws('/', m.generation, m.sequence_number), m.attributes = v.a::jsonb, m.has_dead_letter,
        r.id IS NOT NULL
      FROM unnest($1::bytea[], $2::text[]) WITH ORDINALITY AS v(id, a, place)
      JOIN gantry_mirror m ON m.id = v.id LEFT JOIN gantry_rivals r ON r.id = v.id
      """, [.array(ArrayColumn(.bytea, ids)), .array(ArrayColumn(.text, texts))])
    var copies = ids.map { _ in Copy() }
    for row in 0..<rows.count {
      copies[rows.integer(row, 0)! - 1] = Copy(
        version: rows.text(row, 1)!, isEqual: rows.flag(row, 2), hasDeadLetter: rows.flag(row, 3),
        isRival: rows.flag(row, 4))
    }
    return copies
  }

  /// Which of the rows are not in their table so. A row that waits for its parent is where it should be.
  private func compare(_ index: Int, _ rows: [MappedRow]) throws -> [(place: Int, what: String, isEdit: Bool)] {
    let table = schema.tables[index]
    let found = try connection.query(TableStatements.differing(table), TableStatements.parameters(rows, table))
    let differing = (0..<found.count).map { (place: found.integer($0, 0)! - 1, columns: found.text($0, 1)) }
    let missing = try orphans(differing.filter { $0.columns == nil }.map { rows[$0.place] }, of: table)
      .map { ParkedRows.id(table.name, $0.key) }
    let parked = try connection.query(
      "SELECT id FROM gantry_parked WHERE id = ANY($1)", [.array(ArrayColumn(.bytea, missing))])
    let waiting = Set((0..<parked.count).compactMap { parked.binary($0, 0) })
    // A load has yet to write these.
    let pinned = Set(try PinnedBase.read(differing.map { rows[$0.place].name }, schema, on: connection).map(\.base.key))
    return differing.compactMap { place, columns in
      if let columns { return (place, "differs in \(columns)", !pinned.contains(rows[place].key)) }
      return waiting.contains(ParkedRows.id(table.name, rows[place].key)) ? nil : (place, "is missing", false)
    }
  }

  /// The rows that lack a parent.
  private func orphans(_ rows: [MappedRow], of table: TargetSchema.Table) throws -> [MappedRow] {
    guard !rows.isEmpty else { return [] }
    let state: DatabaseState = DatabaseState(connection: connection, schema: schema)
    return try table.foreignKeys.flatMap { foreignKey -> [MappedRow] in
      let present: Set<[UInt8]> = try state.existing(foreignKey.parent, rows.compactMap { $0.parent(foreignKey) })
      return rows.filter { row in row.parent(foreignKey).map { !present.contains($0) } ?? false }
    }
  }

  // MARK: What no item is

  /// Rows of the mapping's own tables that no item has, by their keys.
  func strangers(_ index: Int, limit: Int) throws -> [[UInt8]] {
    let table = schema.tables[index]
    let key = table.rule.columns[table.rule.key]
    let rows = try connection.query(
      "SELECT t.\(Identifier.quoted(key.name))::text FROM \(Self.strangers(of: table.rule)) LIMIT \(limit)")
    return (0..<rows.count).compactMap { rows.bytes($0, 0).map(key.type.canonical) }
  }

  /// The keys of those that PostgreSQL refuses to delete, for another reason than that users' rows refer to them.
  func undeleted(_ index: Int) throws -> [[UInt8]] {
    let rows = try connection.query(
      """
      SELECT DISTINCT target_key FROM gantry_dead_letters d
      WHERE target_table = $1 AND target_key IS NOT NULL AND sql_state NOT IN ('23001', '23503')
        AND NOT EXISTS (SELECT FROM gantry_mirror m WHERE \(RowDigest.owns("m", "d")))
      """, [.text(schema.tables[index].name)])
    return (0..<rows.count).compactMap { rows.bytes($0, 0) }
  }

  /// The rows without an item, as SQL that follows `FROM`. It calls them `t`.
  static func strangers(of rule: TableRule) -> String {
    let key = rule.columns[rule.key]
    return """
      \(Identifier.quoted(rule.table)) t WHERE NOT EXISTS (
        SELECT 1 FROM (SELECT mapped_key FROM gantry_mirror WHERE mapped_table = \(Identifier.literal(rule.table)) OFFSET 0) m
        WHERE m.mapped_key\(key.type.cast) = t.\(Identifier.quoted(key.name)))
      """
  }
}

extension ItemIdentity {
  /// Its keys as a person reads them.
  var name: String { String(decoding: sk.isEmpty ? pk : pk + [0x20] + sk, as: UTF8.self) }
}
