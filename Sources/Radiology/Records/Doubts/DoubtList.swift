internal import Client
internal import OS
internal import Tables

/// All that waits for a person: the open doubts of charts, kept messages, identity conflicts, and the review of images.
package struct DoubtList: Sendable {
  private static let chartIDPrefix = "q-"

  private let table: RecordTable

  package init(_ table: RecordTable) { self.table = table }

  /// Oldest first. A chart's doubt may be missing for as long as the index lags.
  package func all() async throws -> [DoubtEntry] {
    let entries = try await chartEntries(at: listedKeys()) + entriesOutsideCharts()
    return entries.sorted { ($0.since, $0.id) < ($1.since, $1.id) }
  }

  /// The charts' open doubts of these kinds, in no order. It reads no patient and no order for any other doubt.
  package func entries(of kinds: [DoubtKind]) async throws -> [DoubtEntry] {
    try await chartEntries(at: listedKeys()) { $0.doubtKind.map(kinds.contains) == true }
  }

  /// Also finds a doubt that the index does not show yet.
  ///
  /// - Throws: a `CommandError` unless all are open.
  package func entries(named ids: [String]) async throws -> [DoubtEntry] {
    let inCharts = Set(ids.filter { $0.hasPrefix(Self.chartIDPrefix) }.map { ChartKind.doubt.sortPrefix + $0 })
    var found: [DoubtEntry] = []
    if !inCharts.isEmpty, let keys = try await indexedKeys() {
      found = try await chartEntries(at: keys.filter { inCharts.contains($0.sort) })
    }
    if found.count < inCharts.count {
      found = try await chartEntries(at: scannedKeys().filter { inCharts.contains($0.sort) })
    }
    if !ids.allSatisfy({ $0.hasPrefix(Self.chartIDPrefix) }) { found += try await entriesOutsideCharts() }
    var seen: Set<String> = []
    return try ids.filter { seen.insert($0).inserted }.map { id in
      if let entry = found.first(where: { $0.id == id }) { return entry }
      throw CommandError("no doubt '\(id)' is open; gantry doubts lists the ids, and gantry doubts log the decisions")
    }
  }

  /// Takes the entry off the list, and changes no chart. A kept message is deleted.
  package func dismiss(_ entry: DoubtEntry, by person: String) async throws {
    switch entry.source {
    case .chart: try await DoubtSettlement(table, by: person).settle(entry.key, .dismiss)
    case .message: try await KeptMessage.find(entry.id, in: table)?.discard(from: table, by: person)
    case .conflict: try await IdentityConflict.find(entry.id, in: table)?.dismiss(in: table, by: person)
    case .study: try await StudyReview(table, by: person).dismiss(entry.id)
    }
  }

  /// For an entry that has a remedy.
  package func apply(_ entry: DoubtEntry, amount: String?, code: String?, by person: String) async throws {
    try await DoubtSettlement(table, by: person).settle(entry.key, .apply(amount: amount, code: code))
  }

  private func entriesOutsideCharts() async throws -> [DoubtEntry] {
    var entries: [DoubtEntry] = []
    try await table.forEach(in: KeptMessage.partition) { entries.append(DoubtEntry(KeptItem($0))) }
    try await table.forEach(in: StudyReview.partition) { entries.append(DoubtEntry(ReviewEntry($0))) }
    var conflicts: [ConflictItem] = []
    try await table.forEach(in: IdentityConflict.partition, filter: ConflictItem.without(\.dismissedAt)) {
      conflicts.append(ConflictItem($0))
    }
    let pairs = conflicts.map { (one: Patient.key($0.patient ?? ""), other: Patient.key($0.otherPatient ?? "")) }
    let profiles = try await read(pairs.flatMap { [$0.one, $0.other] })
    for (conflict, pair) in zip(conflicts, pairs) {
      guard let one = profiles[pair.one], let other = profiles[pair.other] else { continue }
      entries.append(DoubtEntry(conflict, of: Patient(one), and: Patient(other)))
    }
    return entries
  }

  /// The keys may be outdated, so it reads their items strongly.
  private func chartEntries(at keys: [RecordKey], where isWanted: (Doubt) -> Bool = { _ in true }) async throws
    -> [DoubtEntry]
  {
    let doubts = try await read(keys).values.compactMap { Doubt(ofKind: $0) }.filter { $0.isOpen && isWanted($0) }
    func orderKey(_ doubt: Doubt) -> RecordKey? { doubt.orderId.map { Order.key($0, of: doubt.patientID) } }
    let items = try await read(doubts.map { Patient.key($0.patientID) } + doubts.compactMap(orderKey))
    // A doubt that a merge moves between two reads is found in both charts.
    var seen: Set<String> = []
    return doubts.compactMap { doubt in
      guard let profile = items[Patient.key(doubt.patientID)].map(Patient.init(_:)), !profile.isBeingErased,
        seen.insert(doubt.id).inserted
      else { return nil }
      return DoubtEntry(doubt, of: profile, about: orderKey(doubt).flatMap { items[$0] }.map(Order.init(_:)))
    }
  }

  private func listedKeys() async throws -> [RecordKey] {
    if let keys = try await indexedKeys() { keys } else { try await scannedKeys() }
  }

  /// Nil if the table has no index by status, or if the caller may not read it.
  private func indexedKeys() async throws -> [RecordKey]? {
    guard let client = table.client else { return nil }
    do {
      let index = try await OrderIndexes(of: table.name, at: client, for: .board).byStatus
      return try await TableClient(table.name, client).items(index.read(Doubt.list)).map(RecordKey.init(of:))
    } catch is OrderIndexes.Missing {
      return nil
    } catch let error as CallError where error.code == "AccessDeniedException" {
      return nil
    }
  }

  private func scannedKeys() async throws -> [RecordKey] {
    var keys: [RecordKey] = []
    try await table.forEach(in: nil, filter: Doubt.with(\.doubtId).and(Doubt.without(\.settledAt))) {
      keys.append($0.key)
    }
    return keys
  }

  /// It has an item for each key, also for an absent one.
  private func read(_ keys: [RecordKey]) async throws -> [RecordKey: RecordItem] {
    let keys = Array(Set(keys))
    var items: [RecordKey: RecordItem] = [:]
    for start in stride(from: 0, to: keys.count, by: TableClient.batchKeysMax) {
      items.merge(try await table.get(some: Set(keys[start...].prefix(TableClient.batchKeysMax)))) { $1 }
    }
    for key in keys where items[key] == nil { items[key] = try await table.get(key) }
    return items
  }
}
