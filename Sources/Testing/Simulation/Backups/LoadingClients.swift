import Catalog
import Coordinator
import Environment
import Items
import Messages

/// Fills a table as a restore does: loads it, seals it and hands it to a client, who then changes items. All the while a
/// replaced job sends its batches again.
///
/// In the end the table has every loaded item and every change of the client. No load is taken after the seal.
final class LoadingClients: SimulationCheck {
  private typealias Batch = (shard: ShardID, keys: [String], items: LoadItems)

  private static let name: String = "loaded"
  private static let rounds: Int = 4
  private static let itemsEach: Int = 24
  private static let changedItems: Int = 12
  private static let (loadedValue, changedValue): (Int, Int) = (1, 2)

  private let cluster: SimulatedCluster
  private var random: SeededRandom
  private var table: TableID?
  private var batches: [Batch] = []
  private var expected: [String: Int] = [:]
  private var isSealed: Bool = false
  private var isRunning: Bool = true
  /// What the job or the client waits for; nil if nothing.
  private var awaited: String?
  private var violations: [Violation] = []

  init(_ region: SimulatedRegion, seed: UInt64) {
    cluster = region.cluster
    random = SeededRandom(seed: seed)
  }

  // MARK: Check

  func begin() {
    awaited = "its table"
    var definition: TableDefinition = SimulatedTable.definition
    (definition.name, definition.details.fill) = (Self.name, TableFill(job: "simulated"))
    let create: Call = .createTable(definition, createdAtMs: 0, uniqueID: [UInt8](repeating: 0x10, count: 16))
    repeating(create) { [self] _, catalog in
      guard let made: Table = catalog.table(named: Self.name), made.status == .active, let map = catalog.shardMap else {
        return false
      }
      table = made.id
      batches = (0..<Self.rounds).flatMap { batches(ofRound: $0, into: made, map) }
      load(0)
      loadAgain()
      return true
    }
  }

  func stop() { isRunning = false }

  var isIdle: Bool { awaited == nil }

  func finish() {
    guard isIdle, let table: TableID = table else { return }
    awaited = "the last scan"
    scan(from: RowKey(table: table, hash: 0), of: table, found: [:])
  }

  func judge() -> [Violation] {
    violations + (awaited.map { [Violation(.liveness, "the loader still waits for \($0)")] } ?? [])
  }

  // MARK: The job

  private func batches(ofRound round: Int, into table: Table, _ map: ShardMap) -> [Batch] {
    let rows: SimulatedTable = SimulatedTable(id: table.id)
    let keys: [String] = (0..<Self.itemsEach).map { "l\(round)-\($0)" }.sorted { rows.row($0) < rows.row($1) }
    return batches(of: keys, like: LoadItems(table: table.id, settingsVersion: table.settingsVersion, rows: []), map)
  }

  private func batches(of keys: [String], like model: LoadItems, _ map: ShardMap) -> [Batch] {
    let rows = SimulatedTable(id: model.table)
    return map.shards.compactMap { (shard) -> Batch? in
      let own: [String] = keys.filter { map.shard(for: rows.row($0).hash).id == shard.id }
      var items = model
      items.rows = own.map {
        LoadItems.Row(key: rows.row($0), item: SimulatedTable.item($0, Self.loadedValue, bodyBytes: 20))
      }
      return own.isEmpty ? nil : (shard.id, own, items)
    }
  }

  private func load(_ number: Int) {
    guard number < batches.count else { return mark(as: TableFill(job: "simulated", stage: .sealed)) }
    awaited = "a load"
    repeating(.load(batches[number].items, into: batches[number].shard)) { [self] outcome, catalog in
      if case .failed(.shardClosed) = outcome, let map = catalog.shardMap {
        let parts = batches(of: batches[number].keys, like: batches[number].items, map)
        batches.replaceSubrange(number...number, with: parts)
        later(upToMs: 1) { [self] in load(number) }
        return true
      }
      guard case .step = outcome else { return false }
      for key: String in batches[number].keys { expected[key] = Self.loadedValue }
      later(upToMs: 6_000 / UInt64(batches.count)) { [self] in load(number + 1) }
      return true
    }
  }

  /// Nil hands the table to the client.
  private func mark(as fill: TableFill?) {
    awaited = fill == nil ? "the end of the mark" : "the seal"
    repeating(.refreshCatalog) { [self] outcome, catalog in
      guard case .refreshed = outcome, let known: Table = catalog.table(named: Self.name), known.status == .active
      else { return false }
      guard known.fill == fill else {
        var definition: TableDefinition = known.definition
        definition.details.fill = fill
        submit(.alterTable(TableAlteration(of: known, to: definition, atMs: 0))) { _ in }
        return false
      }
      isSealed = true
      if fill == nil { change(0, in: SimulatedTable(id: known.id)) } else { mark(as: nil) }
      return true
    }
  }

  /// A job that was paused and replaced does not know that it is.
  private func loadAgain() {
    guard isRunning else { return }
    let (old, wasSealed): (Batch, Bool) = (batches[random.index(batches.count)], isSealed)
    let batch = batches(of: old.keys, like: old.items, cluster.shardMap)[0]
    submit(.load(batch.items, into: batch.shard)) { [self] outcome in
      if case .step = outcome, wasSealed { violate("a sealed table takes a load") }
      later(upToMs: 600) { [self] in loadAgain() }
    }
  }

  // MARK: The client

  private func change(_ number: Int, in table: SimulatedTable) {
    awaited = number < Self.changedItems ? "a write" : nil
    guard number < Self.changedItems else { return }
    let key: String = "l\(number % Self.rounds)-\(number)"
    let item: EncodedItem = SimulatedTable.item(key, Self.changedValue, bodyBytes: 20)
    repeating(.write(ItemWrite(key: table.row(key), action: .put(item)))) { [self] outcome, _ in
      guard case .written = outcome else { return false }
      expected[key] = Self.changedValue
      change(number + 1, in: table)
      return true
    }
  }

  private func scan(from lower: RowKey, of table: TableID, found earlier: [String: Int]) {
    let rest: RangeRead = RangeRead(
      lower: lower, upper: RowKey(table: TableID(table.rawValue + 1), hash: 0), consistent: true)
    repeating(.scan(rest)) { [self] outcome, _ in
      guard case .page(let page) = outcome else { return false }
      var found: [String: Int] = earlier
      for item: EncodedItem in page.items { found[RestoreJudge.key(of: item)] = try? SimulatedTable.value(of: item) }
      if let last: RowKey = page.last {
        scan(from: RowKey(bytes: last.bytes + [0]), of: table, found: found)
        return true
      }
      if found != expected { violate("a loaded table lacks an item or a client's change") }
      awaited = nil
      return true
    }
  }

  // MARK: Calls

  private func later(upToMs: UInt64, _ action: @escaping () -> Void) {
    cluster.schedule(after: .milliseconds(1 + random.below(isRunning ? upToMs : 1)), action)
  }

  private func submit(_ call: Call, _ done: @escaping (CallOutcome) -> Void) {
    cluster.submit(call, via: random.index(cluster.options.coordinators), done)
  }

  private func repeating(_ call: Call, until isDone: @escaping (CallOutcome, Catalog) -> Bool) {
    cluster.repeating(call, via: { [self] in random.index(cluster.options.coordinators) }, until: isDone)
  }

  private func violate(_ text: String) {
    cluster.trace.note(cluster.now, "VIOLATION", text)
    violations.append(Violation(.backups, text))
  }
}
