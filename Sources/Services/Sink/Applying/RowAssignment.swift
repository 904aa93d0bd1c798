internal import Dates
internal import Items

/// Gives each row that a batch touches to one item, by what the batch and the database know of the items that map to it.
///
/// The rule: of all items that map to a row, the one that was written last has it (``ClaimOrder``); the others wait in
/// `gantry_rivals`, each with the row that it would be. So an item that goes, or becomes another row, takes its row
/// along only where no other item maps to it.
struct RowAssignment {
  let connection: Connection
  let schema: TargetSchema
  /// The items that the batch changes: the transaction holds those that are in the mirror.
  var items: [[UInt8]] = []

  private(set) var contest = RowContest()
  /// Rows that items of the batch had and are no more.
  private var released: Set<RowName> = []
  /// Items outside the batch that lose their rows to it.
  private(set) var displaced: [[UInt8]] = []

  init(connection: Connection, schema: TargetSchema) {
    self.connection = connection
    self.schema = schema
  }

  mutating func enter(_ claim: RowClaim) { contest.enter(claim) }

  mutating func release(_ name: RowName) { released.insert(name) }

  var isEmpty: Bool { contest.winners.isEmpty && contest.losers.isEmpty && released.isEmpty }

  /// Rows that are no item's any more.
  var removals: [RowName] { released.filter { contest.winners[$0] == nil } }

  /// Rows that an item has whose row has to be written.
  var rows: [MappedRow] { contest.winners.values.map(\.row) }

  /// Whom ``OwnerStatements/promote(_:_:)`` is for.
  var promoted: [RowClaim] { contest.winners.values.filter { $0.origin == .rival }.sorted { $0.order < $1.order } }

  /// Who has to wait from now on; rivals that stay are in the database already.
  var newRivals: [RowClaim] { contest.losers.filter { $0.origin != .rival } }

  /// Asks who else has the rows that the batch's items are new to.
  ///
  /// - Parameter evictsRefused: whether items that were refused lose these rows although no other item is one of them.
  mutating func meetHolders(of names: [RowName], evictsRefused: Bool) throws {
    guard !names.isEmpty else { return }
    let statement = OwnerStatements.holders(names, schema, besides: items)
    let found = try connection.query(statement.sql, statement.parameters)
    for row in 0..<found.count {
      guard let table = schema.index(of: found.text(row, 1)!) else { continue }
      let name = RowName(table: table, key: found.bytes(row, 2)!)
      let holder = ClaimOrder(
        isRefused: found.flag(row, 4), writtenAt: found.text(row, 3).flatMap { Timestamp($0) },
        item: found.binary(row, 0)!)
      if holder.isRefused, evictsRefused {
        displaced.append(holder.item)
        continue
      }
      guard let claim = contest.winners[name], holder < claim.order else {
        // It keeps the row: nobody of the batch gives it up.
        released.remove(name)
        contest.yield(name)
        continue
      }
      displaced.append(holder.item)
      // What is refused now will be tried again by its letter, and needs no row to come back to.
      guard !holder.isRefused, let former = try stored(name) else { continue }
      contest.enter(RowClaim(item: holder.item, writtenAt: holder.writtenAt, row: former, origin: .holder))
    }
  }

  /// The row as it is, in its table or parked. One statement sees it in one of the two, whoever moves it meanwhile.
  private func stored(_ name: RowName) throws -> MappedRow? {
    let table = schema.tables[name.table]
    let found = try connection.query(
      "\(TableStatements.stored(table)) UNION ALL \(ParkedRows.select) WHERE id = $2",
      [.array(ArrayColumn(.text, [name.key])), .bytes(ParkedRows.id(table.name, name.key))])
    guard found.count > 0, var row = ParkedRows.row(found, 0, schema) else { return nil }
    for foreignKey in table.foreignKeys {
      let type = table.rule.columns[foreignKey.column].type
      row.values[foreignKey.column] = row.values[foreignKey.column].map(type.canonical)
    }
    row.key = name.key
    row.values[table.rule.key] = name.key
    return row
  }

  /// Asks who waits for the released rows; nil where none is released.
  var rivals: Statement? {
    released.isEmpty ? nil : OwnerStatements.rivals(Array(released), schema, besides: items)
  }

  /// Lets those who wait take part.
  mutating func enterRivals(_ found: ResultRows) {
    for claim in OwnerStatements.claims(found, schema) { contest.enter(claim) }
  }
}
