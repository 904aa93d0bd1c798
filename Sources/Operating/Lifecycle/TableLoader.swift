internal import Admin
internal import Client
internal import Items
internal import OS
internal import Restoring
internal import Settings
internal import Topology

/// Makes the tables of a topology and loads their sample data, through the public API like any client.
///
/// Every start looks: what is missing is made, and what was changed in the topology since the last start is changed in the
/// table, as far as nothing is lost by it (``TableChanges``). What cannot be done is told with the way to do it.
struct TableLoader: Sendable {
  let calls: TableCalls
  let folder: DataFolder
  let topology: Topology
  let progress: @Sendable (String) -> Void

  init(
    client: DynamoClient, folder: DataFolder, topology: Topology, progress: @escaping @Sendable (String) -> Void
  ) {
    calls = TableCalls(client: client)
    self.folder = folder
    self.topology = topology
    self.progress = progress
  }

  /// - Parameter state: of the folder; it tells whether an earlier start came to its end.
  func run(_ state: ClusterState) async throws(CommandError) {
    var record = TableRecord.load(folder, cluster: state.cluster)
    for table in topology.tables { try await look(after: table.definition, &record, isFirst: !state.isLoaded) }
    try await tellOfDropped(&record)
  }

  private func look(
    after table: TopologyTable, _ record: inout TableRecord, isFirst: Bool
  ) async throws(CommandError) {
    guard let description = try await calls.describe(table.name) else {
      let missing = MissingTables(topology, in: folder)
      if missing.names.contains(table.name) { return progress("warning: \(missing.advice)") }
      return try await make(table, &record)
    }
    let known = record.entry(table.name)
    if let known, known.isCurrent(table, in: topology) { return }
    if description["TableStatus"]?.text == "CREATING", description["Replicas"]?.elements?.isEmpty == false {
      return progress("\(table.name) is still being filled from another region; the next up applies its settings")
    }
    guard var found = TopologyTable(description, expiry: try await calls.expiry(of: table.name)) else {
      throw CommandError("the table \(table.name) has a description that this release cannot read")
    }
    found.recoveryDays = try await calls.recoveryDays(of: table.name)
    let isOwn: Bool = known?.id.map { $0 == description["TableId"]?.text } ?? isFirst
    let isUnfinished: Bool = isOwn && (known?.rows ?? .underWay) == .underWay
    if isUnfinished, found.key != table.key, try await calls.isEmpty(table.name) {
      progress("\(table.name) was left by a start that failed, with another key; it is recreated")
      try await calls.drop(table.name)
      return try await make(table, &record)
    }
    let isTakenOver = known == nil && !isFirst && found.key == table.key
    let changes = TableChanges(
      to: isTakenOver ? keepingExpiry(of: found, in: table) : table, from: found, former: known?.table,
      arn: description["TableArn"]?.text ?? "",
      source: topology.source(of: table.name))
    let isDone = try await carryOut(changes, on: table.name)
    var rows = known?.rows ?? .settled
    if found.key == table.key { rows = try await fillLater(table, known, isUnfinished: isUnfinished) }
    var settled = changes.settled
    if isTakenOver { settled.expiry = table.expiry }
    if !isDone { settled.expiry = (known?.table ?? found).expiry }
    record.note(settled, rows)
    try record.save(folder)
  }

  /// A restore or a client made this table. The topology's expiry may be the very mistake that the restore has undone.
  private func keepingExpiry(of found: TopologyTable, in table: TopologyTable) -> TopologyTable {
    guard let attribute = table.expiry, attribute != found.expiry else { return table }
    let specification = ShellWord.quoted("Enabled=true,AttributeName=\(attribute)")
    progress(
      "\(table.name) gets no expiry by \(attribute), because a restore or a client made it without. If its items are to "
        + "expire: aws dynamodb update-time-to-live --table-name \(table.name) --time-to-live-specification "
        + "\(specification) --endpoint-url \(calls.client.endpoints[0])")
    var kept = table
    kept.expiry = found.expiry
    return kept
  }

  /// - Returns: false where a change of the expiry has to wait: a coordinator takes one in an interval.
  private func carryOut(_ changes: TableChanges, on table: String) async throws(CommandError) -> Bool {
    if !changes.steps.isEmpty { try await calls.settle(table) }
    // Another attribute takes two. Half of that would leave the table without expiry.
    var waits = changes.steps.filter(\.isOfExpiry).count > 1 && hasInterval
    for step in changes.steps where !(waits && step.isOfExpiry) {
      progress("\(table): \(step.what)")
      if try await !calls.carryOut(step, on: table) { waits = true }
    }
    for advice in changes.advice { progress("\(table) is left as it is: \(advice)") }
    if waits {
      progress(
        "\(table) keeps its expiry: as in DynamoDB, time to live can change only once an hour. For tests, give the "
          + "coordinators of the topology 'timeToLiveIntervalMs: 0', and start again")
    }
    return !waits
  }

  private var hasInterval: Bool {
    topology.regions.contains { $0.coordinators.contains { $0.timeToLiveIntervalMs > 0 } }
  }

  // MARK: New tables

  /// If the rows cannot be loaded, an empty table is dropped. One with items stays, because clients may have written some.
  private func make(_ table: TopologyTable, _ record: inout TableRecord) async throws(CommandError) {
    progress("creating the table \(table.name)")
    record.note(table, .underWay)
    try record.save(folder)
    try await calls.make(table)
    if topology.exempts(table.name) {
      do { try await BackupClient(calls.client, progress: progress).setRecovery(of: table.name, isOn: false) } catch {
        throw CommandError("the recovery of \(table.name) could not be switched off: \(error)")
      }
    }
    record.note(table, .underWay, id: try await calls.describe(table.name)?["TableId"]?.text)
    try record.save(folder)
    do {
      try await fill(table)
    } catch {
      try? await discard(table, &record)
      throw error
    }
    record.note(table, topology.hasRows(for: table.name) ? .settled : .none)
    try record.save(folder)
  }

  private func discard(_ table: TopologyTable, _ record: inout TableRecord) async throws(CommandError) {
    guard try await calls.isEmpty(table.name) else { return }
    try await calls.drop(table.name)
    record.forget(table.name)
    try record.save(folder)
  }

  private func fill(_ table: TopologyTable) async throws(CommandError) {
    let rows: TableRows?
    do { rows = try TableRows.of(table, in: topology) } catch { throw CommandError(error.description) }
    guard let rows else { return }
    progress("loading \(rows.what) into \(table.name)")
    for note in rows.notes { progress("\(table.name): \(note)") }
    do {
      try await calls.writeMissing(rows.items, to: table)
    } catch {
      throw TableCalls.failure("the rows of the table \(table.name) could not be loaded", error)
    }
  }

  /// Rows for a table that was there: they never take the place of items that others wrote.
  private func fillLater(
    _ table: TopologyTable, _ known: TableRecord.Entry?, isUnfinished: Bool
  ) async throws(CommandError) -> TableRecord.Rows {
    guard topology.hasRows(for: table.name) else { return .none }
    // An earlier release, which knew of patients only, loaded them and kept no record of it.
    let isLoaded = known.map { $0.rows == .settled } ?? (!isUnfinished && topology.sampleData?.table == table.name)
    if isLoaded { return .settled }
    let hasItems: Bool = try await !calls.isEmpty(table.name)
    if !isUnfinished, hasItems {
      let source = topology.source(of: table.name)
      progress("\(table.name) has items already, so the sample data of \(source) is not loaded into it")
    } else {
      try await fill(table)
    }
    return .settled
  }

  // MARK: Tables that the topology has no more

  private func tellOfDropped(_ record: inout TableRecord) async throws(CommandError) {
    let dropped = record.entries.map(\.table.name).filter { name in !topology.tables.contains { $0.name == name } }
    guard !dropped.isEmpty else { return }
    for name in dropped {
      if try await calls.describe(name) != nil {
        progress(
          "the topology \(topology.source) no longer lists the table \(name), or this start lacks its --tables. "
            + "The table and its items are kept. To delete them: " + TableChanges.deletion(of: name))
      }
      record.forget(name)
    }
    try record.save(folder)
  }
}
