internal import Dates
internal import Items
package import PostgreSQL
package import Streams

/// One transaction of a batch: reads what the database knows of the batch's items, decides, writes.
///
/// The mirror is written first. It says which item has which row, so that the rows themselves are written by whoever has
/// them, and by nobody else until the transaction ends.
package struct BatchTransaction {
  private let shape: TableShape
  private let schema: TargetSchema
  private let place: BatchPlace
  private let entries: ArraySlice<BatchEntry>
  private let attempt: BatchAttempt
  private let connection: Connection
  /// The last change of each item, in the batch's order.
  private var newest: [ItemChange] = []
  private var auditRows: [AuditRow] = []

  private var outcome: ApplyOutcome
  private var generation = 0
  private var rebinding: Rebinding?
  /// Items that a load found as the mirror has them.
  private var unchanged: Set<[UInt8]> = []
  private var letters: [DeadLetter] = []
  private var mirrorRows: [MirrorRow] = []
  private var deletions: [ItemChange] = []
  /// The stream's deletions, by the rows that their items had.
  private var deletedRows: [RowName: ItemChange] = [:]
  private var assignment: RowAssignment
  private var recovered: [[UInt8]] = []
  /// Items of the batch that waited for another item's row.
  private var waited: [[UInt8]] = []
  /// Rows that stay although their items change. Caches hold attributes of those items too.
  private var outdated: [RowName] = []

  package init(
    shape: TableShape, schema: TargetSchema, place: BatchPlace, entries: ArraySlice<BatchEntry>, attempt: BatchAttempt,
    connection: Connection
  ) {
    self.shape = shape
    self.schema = schema
    self.place = place
    self.entries = entries
    self.attempt = attempt
    self.connection = connection
    outcome = ApplyOutcome(tables: schema.tables.count)
    assignment = RowAssignment(connection: connection, schema: schema)
    sortEntries()
  }

  private var table: String { shape.name }
  private var mode: BatchAttempt.Mode { attempt.mode }

  /// Ask what the mirror knows of the items. The caller sends them, together with the beginning of the transaction.
  package var lookups: [Statement] {
    let compared: [ItemChange] = compared
    return MirrorStatements.states(newest.map(\.identity.id))
      + (compared.isEmpty ? [] : [MirrorStatements.unchanged(compared)])
  }

  /// Writes and commits.
  ///
  /// - Parameters:
  ///   - found: the answers to ``lookups``.
  ///   - patience: the one in force.
  mutating func run(
    generation: Int, rebinding: Rebinding?, found: ArraySlice<ResultRows>, patience: LockPatience
  ) throws -> ApplyOutcome {
    self.generation = generation
    self.rebinding = rebinding
    decideAll(found)
    try rebinding?.keepItems(replacedBy: mirrorRows, deletions, schema, on: connection)
    for name in place.abandoned { assignment.release(name) }
    try assignRows()
    let (rows, removals) = (assignment.rows, assignment.removals)
    var known = PlanLookups(schema, rows: rows, removals: removals, connection: connection)
    known.take(try writeMirror(asking: known.statements))
    let changes = try rowChanges(rows, removals, known)
    let staying = try stayingRows(among: removals, changes, known)
    let refused = outdated.filter { assignment.contest.winners[$0] == nil }
    try changes.writePins(leaving: staying.union(refused).union(place.evictsRefused ? removals : []))
    var statements = try relationalStatements(rows, removals.filter { !staying.contains($0) }, changes, known, patience)
    statements += staying.compactMap(postponeDeletion)
    statements += RowNews.statements(outdated + staying, schema)
    let auditIndex = statements.count
    statements += auditStatements()
    statements += letters.map {
      // What only the audit refused is taken without it next time.
      LetterStatements.insert(
        $0, table: table, stream: place.stream, shard: place.shard, attempts: place.attempts,
        retries: mode == .withoutAudit)
    }
    let answers = try connection.pipeline(statements + [.commit])
    outcome.records = entries.count
    outcome.letters = letters.count
    for letter in letters {
      outcome.refusals[DeadLetterReason(table: letter.targetTable, reason: letter.reason), default: 0] += 1
    }
    if auditIndex < statements.count, !auditRows.isEmpty { outcome.audited = answers[auditIndex].affected }
    return outcome
  }

  /// Sorts the entries into changes that count, audit rows and letters.
  private mutating func sortEntries() {
    var seen: Set<[UInt8]> = Set(minimumCapacity: entries.count)
    newest.reserveCapacity(entries.count)
    for entry in entries.reversed() {
      switch entry {
      case .letter(let letter): letters.append(letter)
      case .change(let change):
        if mode < .withoutAudit, let row: AuditRow = change.audit { auditRows.append(row) }
        if mode == .withoutAudit, change.audit != nil { noteRefusedAuditRow() }
        if mode == .lettersOnly || seen.insert(change.identity.id).inserted {
          newest.append(change)
        } else {
          outcome.stale += 1
        }
      }
    }
    newest.reverse()
    auditRows.reverse()
    letters.reverse()
  }

  private mutating func noteRefusedAuditRow() {
    outcome.unaudited += 1
    let reason: String = attempt.refusal?.letterReason ?? ""
    outcome.refusals[DeadLetterReason(table: AuditTable.name, reason: reason), default: 0] += 1
  }

  /// The items of a load that mends a gap: it has to know which of them have changed.
  private var compared: [ItemChange] { place.lastTold == nil ? [] : newest.filter { $0.item != nil } }

  private mutating func decideAll(_ found: ArraySlice<ResultRows>) {
    let compared: [ItemChange] = compared
    if !compared.isEmpty, let same: ResultRows = found.last {
      unchanged = Set((0..<same.count).map { compared[same.integer($0, 0)! - 1].identity.id })
    }
    mirrorRows.reserveCapacity(newest.count)
    for (change, state) in zip(newest, MirrorStatements.states(found, count: newest.count)) { decide(change, state) }
  }

  // MARK: Deciding

  private mutating func decide(_ change: ItemChange, _ state: MirrorState) {
    let version = MirrorVersion(generation: generation, sequence: change.sequence)
    if mode == .lettersOnly {
      letters.append(DeadLetter(change, refusal: attempt.refusal))
      return
    }
    if let known = state.version, place.repeats ? known.sequence != change.sequence : known >= version {
      outcome.stale += 1
      return
    }
    assignment.items.append(change.identity.id)
    if let name = held(state) { assignment.owners[name] = state.item }
    if state.isRival { waited.append(change.identity.id) }
    guard let mapped = change.mapped ?? change.image.map({ MappedItem($0, shape, schema) }) else {
      return remove(change, state)
    }
    var row = MirrorRow(
      change: change, json: mapped.json, isNew: !state.isMirrored, held: held(state),
      writtenAt: writtenAt(change, state))
    claim(mapped.outcome, for: &row, state)
    // A load's letter replaces the earlier ones.
    if state.hasDeadLetter, !row.hasDeadLetter || change.sequence == .zero && !place.repeats {
      recovered.append(change.identity.id)
    }
    mirrorRows.append(row)
  }

  /// A load tells no time: the item's own stays, and one that was never seen in a stream is older than all others. After a
  /// gap, what has changed was written later than all that was told before.
  private func writtenAt(_ change: ItemChange, _ state: MirrorState) -> Timestamp? {
    guard change.sequence == .zero else { return change.changedAt }
    guard let lastTold = place.lastTold, !unchanged.contains(change.identity.id) else { return state.writtenAt }
    return Timestamp(microseconds: lastTold.microseconds + 1)
  }

  private mutating func remove(_ change: ItemChange, _ state: MirrorState) {
    deletions.append(change)
    if state.hasDeadLetter { recovered.append(change.identity.id) }
    guard let old = held(state) else { return }
    if change.sequence != .zero { deletedRows[old] = change }
    guard mode >= .withoutRows else { return assignment.release(old) }
    outdated.append(old)
    letters.append(
      DeadLetter(change, table: schema.tables[old.table].name, abandonedKey: old.key, refusal: attempt.refusal))
  }

  /// The row that an item has.
  private func held(_ state: MirrorState) -> RowName? {
    guard let key = state.mappedKey, let table = state.mappedTable.flatMap({ schema.index(of: $0) }) else { return nil }
    return RowName(table: table, key: key)
  }

  /// What the item is to the mapped tables now.
  private mutating func claim(_ mapping: MappingOutcome, for row: inout MirrorRow, _ state: MirrorState) {
    let old = row.held
    switch mapping {
    case .unmapped:
      if let old { assignment.release(old) }
    case .fault(let table, let reason):
      bury(&row, state, DeadLetter(row.change, table: schema.tables[table].name, reason: reason))
    case .row(let mapped):
      if mode >= .withoutRows {
        return bury(
          &row, state, DeadLetter(row.change, table: schema.tables[mapped.table].name, refusal: attempt.refusal))
      }
      let claim = RowClaim(item: row.change.identity.id, writtenAt: row.writtenAt, row: mapped)
      if let old, old != claim.name { assignment.release(old) }
      row.claimed = claim.name
      assignment.enter(claim)
    }
  }

  /// The row that the item was before stays: it is the last that could be told.
  private mutating func bury(_ row: inout MirrorRow, _ state: MirrorState, _ letter: DeadLetter) {
    row.hasDeadLetter = true
    if let held = row.held { outdated.append(held) }
    (row.mappedTable, row.mappedKey) = (state.mappedTable, state.mappedKey)
    letters.append(letter)
  }

  // MARK: Who has which row

  /// An item that is new to a row mostly has it to itself. Where it does not, the mirror refuses a second item, and the
  /// transaction is begun again and asks first.
  private mutating func assignRows() throws {
    guard !assignment.isEmpty else { return }
    if attempt.asksForHolders || !place.abandoned.isEmpty {
      let new: [RowName] = mirrorRows.compactMap { $0.claimed == $0.held ? nil : won(by: $0) }
      try assignment.meetHolders(of: new + place.abandoned, evictsRefused: place.evictsRefused)
    }
    try letGo()
    for index in mirrorRows.indices {
      guard let name = won(by: mirrorRows[index]) else { continue }
      (mirrorRows[index].mappedTable, mirrorRows[index].mappedKey) = (schema.tables[name.table].name, name.key)
    }
  }

  /// The row that the item maps to, unless another item comes before it.
  private func won(by row: MirrorRow) -> RowName? {
    row.claimed.flatMap { assignment.contest.winners[$0]?.item == row.change.identity.id ? $0 : nil }
  }

  /// Items let go of the rows that they have no more, before others get them. Whoever waits for these rows is asked after
  /// that: what others do then waits for this transaction.
  private mutating func letGo() throws {
    var statements: [Statement] = []
    if !deletions.isEmpty {
      statements += MirrorStatements.delete(deletions, table: table, generation: generation)
      outcome.deleted = deletions.count
      deletions = []
    }
    var leaving = assignment.displaced
    for index in mirrorRows.indices {
      let item = mirrorRows[index].change.identity.id
      guard let old = mirrorRows[index].held else { continue }
      let winner = assignment.contest.winners[old]?.item
      // What is refused keeps the row that it was, unless another item is that row.
      if winner == item || winner == nil && mirrorRows[index].hasDeadLetter { continue }
      (mirrorRows[index].mappedTable, mirrorRows[index].mappedKey) = (nil, nil)
      leaving.append(item)
    }
    if !leaving.isEmpty { statements.append(OwnerStatements.release(leaving)) }
    let rivals = assignment.rivals
    if let rivals { statements.append(rivals) }
    guard !statements.isEmpty else { return }
    let answers = try connection.pipeline(statements)
    if rivals != nil, let found = answers.last { assignment.enterRivals(found) }
  }

  // MARK: What users wrote

  private func rowChanges(_ rows: [MappedRow], _ removals: [RowName], _ known: PlanLookups) throws -> RowChanges {
    var changes = RowChanges(schema, connection, owners: assignment.owners)
    changes.deletedItems = deletedRows.mapValues(\.identity.id)
    if known.hasPins {
      try changes.readPins(
        claims: assignment.contest.winners, removals: removals, isLoad: place.stream == StagedChunk.streamName)
    }
    changes.compare(rows)
    guard rebinding != nil else { return changes }
    // A table that has gone back in time makes no later change. Only what its own stream tells may replace an edit.
    var starts: [RowName: MappedRow] = [:]
    for case .change(let change) in entries.reversed() {
      if let item = change.before?.decoded(), case .row(let row) = schema.map(item, of: shape) {
        starts[row.name] = row
      }
    }
    let differing = changes.columns.filter { !$0.value.isEmpty && mayGoBack($0.key) }.map(\.key)
    let edits = try changes.edits(in: differing, known.tables)
    for row in rows {
      guard let edited = edits[row.name] else { continue }
      let start = starts[row.name] ?? row
      let rules = schema.tables[row.table].rule.columns
      changes.columns[row.name]?.removeAll { edited.contains(rules[$0].name) && start.values[$0] == row.values[$0] }
    }
    return changes
  }

  private func mayGoBack(_ name: RowName) -> Bool {
    guard let rebinding, let owner = assignment.owners[name] else { return false }
    return rebinding.mayLack(owner)
  }

  /// Rows that stay without their items: for now if the item may have moved, for good if the new table has lost it.
  private func stayingRows(among removals: [RowName], _ changes: RowChanges, _ known: PlanLookups) throws -> Set<
    RowName
  > {
    let deleted = removals.filter { deletedRows[$0] != nil }
    let lost = place.stream == StagedChunk.streamName && !place.evictsRefused ? removals.filter(mayGoBack) : []
    return try changes.referenced(among: deleted + lost, known.tables).union(changes.edits(in: lost, known.tables).keys)
  }

  /// Nothing was refused, so this letter is neither counted nor logged.
  private func postponeDeletion(_ name: RowName) -> Statement? {
    guard let change = deletedRows[name] else { return nil }
    var letter = DeadLetter(change, table: schema.tables[name.table].name, reason: LetterStatements.mayHaveMoved)
    letter.abandonedKey = name.key
    letter.sqlState = "23001"
    return LetterStatements.insert(
      letter, table: table, stream: place.stream, shard: place.shard, attempts: 0, retries: true)
  }

  // MARK: Statements

  /// Throws ``Overtaken`` where somebody wrote an item since it was looked at. Returns the answers to `lookups`.
  private mutating func writeMirror(asking lookups: [Statement]) throws -> ArraySlice<ResultRows> {
    outcome.mirrored = mirrorRows.count
    outcome.deleted += deletions.count
    var statements: [Statement] = []
    var expected: [Int: Int] = [:]
    for areNew in [false, true] {
      let rows: [MirrorRow] = mirrorRows.filter { ($0.isNew && attempt.insertsPlainly) == areNew }
      guard !rows.isEmpty else { continue }
      expected[statements.count] = rows.count
      statements.append(MirrorStatements.write(rows, areNew: areNew, table: table, generation: generation))
    }
    if !deletions.isEmpty {
      statements += MirrorStatements.delete(deletions, table: table, generation: generation)
    }
    let promoted = assignment.promoted
    if !promoted.isEmpty {
      expected[statements.count] = promoted.count
      statements.append(OwnerStatements.promote(promoted, schema))
    }
    let served = waited + promoted.map(\.item)
    if !served.isEmpty { statements.append(OwnerStatements.forget(served)) }
    statements += assignment.newRivals.map { OwnerStatements.keep($0, schema) }
    if !recovered.isEmpty { statements.append(LetterStatements.delete(recovered)) }
    guard !statements.isEmpty || !lookups.isEmpty else { return [] }
    let loaded = mirrorRows.filter { $0.change.sequence == .zero }.map(\.change.identity.id)
    // A reader may have written such an item and deleted it again.
    if !loaded.isEmpty {
      expected[statements.count] = 0
      statements.append(MirrorStatements.deleted(loaded, since: generation))
    }
    let answers = try connection.pipeline(statements + lookups)
    for (index, count) in expected where answers[index].affected != count { throw Overtaken() }
    return answers.suffix(lookups.count)
  }

  private mutating func relationalStatements(
    _ rows: [MappedRow], _ removals: [RowName], _ changes: RowChanges, _ known: PlanLookups, _ patience: LockPatience
  ) throws -> [Statement] {
    guard !rows.isEmpty || !removals.isEmpty else { return [] }
    func make(_ state: DatabaseState) throws -> RelationalPlan {
      try RelationalPlan(schema, rows: rows, removals: removals, unparks: mode == .whole, state: state)
    }
    let state = known.parked.map {
      DatabaseState(connection: connection, schema: schema, mayHaveParkedRows: $0.count > 0 || known.hasPins)
    }
    let plan = try state.map(make) ?? RelationalPlan.underLocks(schema, connection, patience: patience, make)
    for index in schema.tables.indices { outcome.rows[index] = plan.upserts[index].count + plan.deletes[index].count }
    outcome.parked = plan.parked.count
    outcome.unparked = plan.unparkedRows
    return try plan.statements(changes, evicted: place.evictsRefused ? place.abandoned : [], known: known.tables)
  }

  private func auditStatements() -> [Statement] {
    auditRows.isEmpty ? [] : [AuditRow.insert(auditRows, table: table, into: schema.audit)]
  }
}

/// Somebody wrote to the mirror what a transaction had read there before: it is begun again.
package struct Overtaken: Error {}
