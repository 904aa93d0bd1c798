internal import Items

/// One transaction of an ``Applier``: reads what the database knows of the batch's items, decides, writes.
///
/// The mirror is written first. It says which item has which row, so that the rows themselves are written by whoever has
/// them, and by nobody else until the transaction ends.
struct BatchTransaction {
  let applier: Applier
  let place: BatchPlace
  let entries: ArraySlice<BatchEntry>
  let attempt: Applier.Attempt
  let connection: Connection

  private var outcome: ApplyOutcome
  private var generation = 0
  private var states: [[UInt8]: MirrorState] = [:]
  /// Items that a load found as the mirror has them.
  private var unchanged: Set<[UInt8]> = []
  private var letters: [DeadLetter] = []
  private var mirrorRows: [MirrorRow] = []
  private var deletions: [ItemChange] = []
  private var assignment: RowAssignment
  private var recovered: [[UInt8]] = []
  /// Items of the batch that waited for another item's row.
  private var waited: [[UInt8]] = []

  init(
    applier: Applier, place: BatchPlace, entries: ArraySlice<BatchEntry>, attempt: Applier.Attempt,
    connection: Connection
  ) {
    self.applier = applier
    self.place = place
    self.entries = entries
    self.attempt = attempt
    self.connection = connection
    outcome = ApplyOutcome(tables: applier.schema.tables.count)
    assignment = RowAssignment(connection: connection, schema: applier.schema)
  }

  private var schema: TargetSchema { applier.schema }
  private var table: String { applier.shape.name }
  private var mode: Applier.Mode { attempt.mode }

  mutating func run() throws -> ApplyOutcome {
    let newest = newestChanges()
    try open(newest)
    for entry in entries {
      if case .letter(let letter) = entry { letters.append(letter) }
    }
    for change in newest { decide(change) }
    for name in place.abandoned { assignment.release(name) }
    try assignRows()
    try writeMirror()
    var statements = try relationalStatements()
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

  /// The last change of each item, in the batch's order.
  private mutating func newestChanges() -> [ItemChange] {
    guard mode != .lettersOnly else { return changes }
    var last: [[UInt8]: Int] = [:]
    let changes = changes
    for (index, change) in changes.enumerated() { last[change.identity.id] = index }
    outcome.stale += changes.count - last.count
    return changes.enumerated().filter { last[$1.identity.id] == $0 }.map { $1 }
  }

  private var changes: [ItemChange] {
    entries.compactMap { entry in if case .change(let change) = entry { change } else { nil } }
  }

  private var auditRows: [AuditRow] { mode >= .withoutAudit ? [] : changes.compactMap(\.audit) }

  /// Begins, moves the checkpoint if the lease still holds, and reads what the mirror knows of the items.
  private mutating func open(_ newest: [ItemChange]) throws {
    let ids = newest.map(\.identity.id)
    let compared = place.lastTold == nil ? [] : newest.filter { $0.image != nil }
    let answers = try connection.pipeline(
      [
        .begin,
        TableProgress.lock(table, isExclusive: place.isExclusive),
        place.fence(entries),
        Statement(
          "SELECT generation, mapping <> $2 FROM gantry_tables WHERE table_name = $1",
          [.text(table), .optional(schema.fence?.text)]),
      ] + MirrorStatements.states(ids) + (compared.isEmpty ? [] : [MirrorStatements.unchanged(compared)]))
    guard answers[2].affected == 1 else { throw LeaseLost() }
    guard answers[3].count == 1 else { throw SinkError("the table \(table) is not registered in gantry_tables") }
    if answers[3].flag(0, 1), let fence: MappingFence = schema.fence { throw fence.refusal }
    generation = answers[3].integer(0, 0)!
    states = MirrorStatements.states(answers[4...], of: ids)
    guard !compared.isEmpty, let same = answers.last else { return }
    unchanged = Set((0..<same.count).map { compared[same.integer($0, 0)! - 1].identity.id })
  }

  // MARK: Deciding

  private mutating func decide(_ change: ItemChange) {
    let state = states[change.identity.id] ?? MirrorState()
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
    if state.isRival { waited.append(change.identity.id) }
    guard let image = change.image else { return remove(change, state) }
    var row = MirrorRow(change: change, writtenAt: writtenAt(change, state))
    map(image, of: &row, state)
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
    guard mode >= .withoutRows else { return assignment.release(old) }
    letters.append(
      DeadLetter(change, table: schema.tables[old.table].name, abandonedKey: old.key, refusal: attempt.refusal))
  }

  /// The row that an item has.
  private func held(_ state: MirrorState) -> RowName? {
    guard let key = state.mappedKey, let table = state.mappedTable.flatMap({ schema.index(of: $0) }) else { return nil }
    return RowName(table: table, key: key)
  }

  /// What the item is to the mapped tables now.
  private mutating func map(_ image: AttributeMap, of row: inout MirrorRow, _ state: MirrorState) {
    let old = held(state)
    switch schema.map(image, of: applier.shape) {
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
      assignment.enter(claim)
    }
  }

  /// The row that the item was before stays: it is the last that could be told.
  private mutating func bury(_ row: inout MirrorRow, _ state: MirrorState, _ letter: DeadLetter) {
    row.hasDeadLetter = true
    (row.mappedTable, row.mappedKey) = (state.mappedTable, state.mappedKey)
    letters.append(letter)
  }

  // MARK: Who has which row

  /// An item that is new to a row mostly has it to itself. Where it does not, the mirror refuses a second item, and the
  /// transaction is begun again and asks first.
  private mutating func assignRows() throws {
    guard !assignment.isEmpty else { return }
    if attempt.asksForHolders || !place.abandoned.isEmpty {
      let new = assignment.contest.winners.filter { name, claim in held(states[claim.item] ?? MirrorState()) != name }
      try assignment.meetHolders(of: new.keys + place.abandoned, evictsRefused: place.evictsRefused)
    }
    try letGo()
    let names = Dictionary(uniqueKeysWithValues: assignment.contest.winners.map { ($1.item, $0) })
    for index in mirrorRows.indices {
      guard let name = names[mirrorRows[index].change.identity.id] else { continue }
      (mirrorRows[index].mappedTable, mirrorRows[index].mappedKey) = (schema.tables[name.table].name, name.key)
    }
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
      guard let old = held(states[item] ?? MirrorState()) else { continue }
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

  // MARK: Statements

  /// Throws ``Overtaken`` where somebody wrote an item since it was looked at.
  private mutating func writeMirror() throws {
    outcome.mirrored = mirrorRows.count
    outcome.deleted += deletions.count
    var statements: [Statement] = []
    var expected: [Int: Int] = [:]
    if !mirrorRows.isEmpty {
      expected[statements.count] = mirrorRows.count
      statements.append(MirrorStatements.upsert(mirrorRows, table: table, generation: generation))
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
    guard !statements.isEmpty else { return }
    let loaded = mirrorRows.filter { $0.change.sequence == .zero }.map(\.change.identity.id)
    // A reader may have written such an item and deleted it again.
    if !loaded.isEmpty {
      expected[statements.count] = 0
      statements.append(MirrorStatements.deleted(loaded, since: generation))
    }
    let answers = try connection.pipeline(statements)
    for (index, count) in expected where answers[index].affected != count { throw Overtaken() }
  }

  private mutating func relationalStatements() throws -> [Statement] {
    let (rows, removals) = (assignment.rows, assignment.removals)
    guard !rows.isEmpty || !removals.isEmpty else { return [] }
    let plan = try RelationalPlan.underLocks(schema, connection) {
      try RelationalPlan(schema, rows: rows, removals: removals, unparks: mode == .whole, state: $0)
    }
    for index in schema.tables.indices { outcome.rows[index] = plan.upserts[index].count + plan.deletes[index].count }
    outcome.parked = plan.parked.count
    outcome.unparked = plan.unparkedRows
    return plan.statements(schema)
  }

  private func auditStatements() -> [Statement] {
    let rows = auditRows
    return rows.isEmpty ? [] : [AuditRow.insert(rows, table: table, into: schema.audit)]
  }
}

/// Somebody wrote to the mirror what a transaction had read there before: it is begun again.
struct Overtaken: Error {}
