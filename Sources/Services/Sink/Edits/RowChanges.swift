internal import PostgreSQL

/// What a batch changes in rows that existed before it. A column is written only if its value differs from the row's
/// base. So an edit by SQL stays until the table changes that value.
struct RowChanges {
  let schema: TargetSchema
  let connection: Connection
  private(set) var bases: [RowName: MappedRow] = [:]
  /// The indices of the columns to write. A row without a base has no entry.
  var columns: [RowName: [Int]] = [:]
  /// The items that the stream has deleted, by the rows that they had.
  var deletedItems: [RowName: [UInt8]] = [:]
  private var pinned: Set<RowName> = []

  /// - Parameter owners: the items that had the rows before the batch.
  init(_ schema: TargetSchema, _ connection: Connection, owners: [RowName: MirroredItem] = [:]) {
    self.schema = schema
    self.connection = connection
    for (name, item) in owners { bases[name] = item.base(of: name, schema.tables[name.table].rule) }
  }

  /// Runs after the mirror is written, so it sees the pin of a transaction that gave up one of these rows.
  ///
  /// - Parameter isLoad: a load may bring back a deleted item from a backup. In a stream it is a new item.
  mutating func readPins(claims: [RowName: RowClaim], removals: [RowName], isLoad: Bool) throws {
    let names = Array(claims.keys) + removals
    var pins = try PinnedBase.read(names, schema, on: connection)
    let adopted = pins.map(\.base.name).filter { bases[$0] == nil && claims[$0] != nil }
    if !adopted.isEmpty {
      // This waits for a retry that is just deleting such a row.
      _ = try connection.pipeline([LetterStatements.deleteAbandoned(adopted, schema)])
      pins = try PinnedBase.read(names, schema, on: connection)
    }
    var outdated: [Statement] = []
    for pin in pins {
      let name = pin.base.name
      pinned.insert(name)
      if !isLoad, let item = pin.deletedItem, item == claims[name]?.item {
        outdated += KeptValues(table: schema.tables[name.table]).forget([name.key])
      } else {
        bases[name] = pin.base
      }
    }
    if !outdated.isEmpty { _ = try connection.pipeline(outdated) }
  }

  mutating func compare(_ rows: [MappedRow]) {
    for row in rows {
      guard let base = bases[row.name] else { continue }
      columns[row.name] = row.values.indices.filter { row.values[$0] != base.values[$0] }
    }
  }

  /// Pins the bases of the rows that the batch leaves behind, and drops the pins that it uses up.
  func writePins(leaving left: Set<RowName>) throws {
    let used = pinned.subtracting(left)
    var statements = used.isEmpty ? [] : [PinnedBase.delete(Array(used), schema)]
    for (index, table) in schema.tables.enumerated() {
      let pins = left.filter { $0.table == index }.compactMap { bases[$0] }.map { PinnedBase(base: $0) }
      statements += PinnedBase.insert(pins, table: table.name, columns: table.rule.columns.map(\.name))
    }
    if !statements.isEmpty { _ = try connection.pipeline(statements) }
  }

  /// Finds the bases of rows outside the batch that lose a parent. A row without an item gets none.
  mutating func addDisplaced(_ names: [RowName]) throws {
    guard !names.isEmpty else { return }
    for name in names { bases[name] = nil }
    let owners = try connection.pipeline([OwnerStatements.owners(names, schema)])[0]
    for row in 0..<owners.count {
      let name = names[owners.integer(row, 0)! - 1]
      bases[name] = MirroredItem(owners, row, from: 1)?.base(of: name, schema.tables[name.table].rule)
    }
    for pin in try PinnedBase.read(names.filter { bases[$0] != nil }, schema, on: connection) {
      bases[pin.base.name] = pin.base
    }
  }

  /// The kept values of a row that the batch does not replace.
  func remaining(_ values: KeptValues.Row, of name: RowName) -> KeptValues.Row {
    let replaced = (columns[name] ?? []).map { schema.tables[name.table].rule.columns[$0].name }
    return values.filter { !replaced.contains($0.column.name) }
  }

  /// Saves what users wrote into rows that leave their table, or that are out of it already.
  ///
  /// - Parameters:
  ///   - away: those whose items stay. The item of any other may be moving to another key.
  ///   - kept: what was saved before.
  func save(_ names: [RowName], of live: LiveTable, away: Set<RowName>, kept: [[UInt8]: KeptValues.Row]) throws
    -> [Statement]
  {
    let rule = live.table.rule
    let stored = try live.ownValues(names.map { bases[$0] ?? MappedRow(unknown: $0, rule) })
    var saved: [[UInt8]: KeptValues.Row] = [:]
    var pins: [PinnedBase] = []
    for name in names {
      let values = remaining(stored[name.key] ?? kept[name.key] ?? [], of: name)
      if away.contains(name) {
        // A user has inserted this row, so it is never parked.
        if stored[name.key] != nil, bases[name] == nil {
          throw PostgresError(kind: .server, sqlState: "23001", message: "", table: rule.table)
        }
        if !values.isEmpty { saved[name.key] = values }
      } else if var base = bases[name], values.contains(where: { $0.origin != .columnDefault }) {
        saved[name.key] = values
        // No more of a deleted item remains than the edits need.
        for (index, column) in rule.columns.enumerated()
        where !values.contains(where: { $0.column.name == column.name }) {
          base.values[index] = MappedRow.unknown
        }
        pins.append(PinnedBase(base: base, deletedItem: deletedItems[name]))
      }
    }
    return KeptValues(table: live.table).save(saved)
      + PinnedBase.insert(pins, table: rule.table, columns: rule.columns.map(\.name))
  }

  /// The names of the columns that users may have edited, for those of these rows that have any.
  func edits(in names: [RowName], _ tables: [LiveTable]) throws -> [RowName: [String]] {
    var edits: [RowName: [String]] = [:]
    for (index, live) in tables.enumerated() {
      let rows = names.filter { $0.table == index }.compactMap { bases[$0] }
      let kept = try KeptValues(table: live.table).read(rows.map(\.key), on: connection)
      for (key, values) in try kept.merging(live.ownValues(rows), uniquingKeysWith: { $1 }) {
        let edited = values.filter { Self.mayBeEdit($0, of: live.table.name) }.map(\.column.name)
        if !edited.isEmpty { edits[RowName(table: index, key: key)] = edited }
      }
    }
    return edits
  }

  /// Nothing tells an edit from a computed default, such as a `bigserial`. A stale row is better than a lost edit.
  private static func mayBeEdit(_ value: KeptValues.Value, of table: String) -> Bool {
    switch value.origin {
    case .user: true
    case .columnDefault: false
    case .unknown: !RadiologySchema.isTimeOfInsertion(value.column.name, in: table)
    }
  }

  /// The rows whose deletion would set off an `ON DELETE` action on what users wrote.
  func referenced(among names: [RowName], _ tables: [LiveTable]) throws -> Set<RowName> {
    var referenced: Set<RowName> = []
    for (index, live) in tables.enumerated() {
      let keys = names.filter { $0.table == index }.map(\.key).inOrder
      guard !keys.isEmpty else { continue }
      for action in try live.deleteActions() where action.reachesOnlyUsersData(schema) {
        guard try live.hold(keys) else { break }
        let found = try action.referenced(keys, of: live.table, on: connection)
        referenced.formUnion(found.map { RowName(table: index, key: $0) })
      }
    }
    return referenced
  }
}
