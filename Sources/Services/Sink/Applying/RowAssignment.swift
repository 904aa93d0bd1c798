internal import Dates
internal import Items
internal import PostgreSQL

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
  /// The items that had the touched rows before the batch.
  var owners: [RowName: MirroredItem] = [:]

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
      owners[name] = MirroredItem(found, row, from: 5)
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
      guard !holder.isRefused, let former = owners[name]?.base(of: name, schema.tables[table].rule),
        !former.values.contains(MappedRow.unknown)
      else { continue }
      contest.enter(RowClaim(item: holder.item, writtenAt: holder.writtenAt, row: former, origin: .holder))
    }
    // A user's row does not give way.
    if evictsRefused { released = released.filter { owners[$0] != nil } }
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
