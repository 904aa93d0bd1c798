import Bytes
import Environment
public import Messages
import Raft
import Store

/// The transactions that this shard has prepared: their locks, and the images that a commit writes.
///
/// A lock counts from its proposal until the entry that releases it is applied (TRAPS 32). So nothing else writes an item
/// between the evaluation of a transaction and its commit.
public final class ItemLocks: ShardFeature {
  private unowned let shard: ShardMachine
  private var prepared: [TransactionID: Prepared] = [:]
  private var applied: [RowKey: Lock] = [:]
  /// Locks that this leader has proposed, with the index of their entry.
  private var proposed: [RowKey: (lock: Lock, index: LogIndex)] = [:]
  /// The entries by which this leader has proposed to release locks.
  var releases: [TransactionID: LogIndex] = [:]

  struct Lock {
    var owner: TransactionID
    var home: UInt64
    /// False for the lock of a condition check, which readers ignore.
    var writes: Bool
  }

  /// The applied ``LockItems`` entries of one transaction. Each is also a row.
  private struct Prepared {
    let home: UInt64
    /// Parts are numbered from 0, and are applied in that order.
    let lastPart: UInt8
    let changes: [PlannedChange]
  }

  init(_ shard: ShardMachine) { self.shard = shard }

  public var isEmpty: Bool { applied.isEmpty && proposed.isEmpty }

  /// How many items are locked by applied entries.
  public var count: Int { applied.count }

  /// The prepared transactions with a hash of their home shard, ascending.
  public var owners: [(id: TransactionID, home: UInt64)] {
    prepared.map { (id: $0.key, home: $0.value.home) }.ordered { $0.id < $1.id }
  }

  public func isLocked(_ key: RowKey) -> Bool { self[key] != nil }

  subscript(key: RowKey) -> Lock? { isEmpty ? nil : proposed[key]?.lock ?? applied[key] }

  func hasLocks(in table: TableID) -> Bool { applied.keys.contains { $0.table == table } }

  func hasLocks(of id: TransactionID) -> Bool {
    prepared[id] != nil || proposed.values.contains { $0.lock.owner == id }
  }

  func changes(of id: TransactionID) -> [PlannedChange] { prepared[id]?.changes ?? [] }

  func propose(_ entry: LockItems, at index: LogIndex) {
    #if GANTRY_PLANTS
      if Plants.planted == .lockCountsOnceApplied { return }
    #endif
    for change in entry.changes {
      proposed[change.key] = (Lock(owner: entry.id, home: entry.home, writes: change.writes), index)
    }
  }

  func stepDown() {
    proposed = [:]
    releases = [:]
  }

  #if GANTRY_PLANTS
    public func forgetLocks() { applied = [:] }
  #endif

  // MARK: What entries do

  func add(_ entry: LockItems, at index: LogIndex) {
    // An earlier leader may have logged only some parts. The repeated request was evaluated anew and replaces them.
    if entry.part == 0 { _ = remove(entry.id) }
    hold(entry)
    var writer: ByteWriter = ByteWriter(capacity: entry.sizeHint)
    entry.encode(into: &writer)
    shard.store.requireFormat(StoreFormat.transactions)
    shard.store.put(StateRow.locks(entry.id, part: entry.part), writer.bytes)
    guard !proposed.isEmpty else { return }
    for change in entry.changes where proposed[change.key]?.index == index { proposed[change.key] = nil }
  }

  /// Releases the transaction's locks and returns its changes.
  func remove(_ id: TransactionID) -> [PlannedChange] {
    guard let held = prepared.removeValue(forKey: id) else { return [] }
    for part in 0...held.lastPart { shard.store.delete(StateRow.locks(id, part: part)) }
    for change in held.changes { applied[change.key] = nil }
    return held.changes
  }

  private func hold(_ entry: LockItems) {
    let all: [PlannedChange] = entry.part == 0 ? entry.changes : changes(of: entry.id) + entry.changes
    prepared[entry.id] = Prepared(home: entry.home, lastPart: entry.part, changes: all)
    for change in entry.changes { applied[change.key] = Lock(owner: entry.id, home: entry.home, writes: change.writes) }
  }

  static let row: StateRow.Kind? = .locks

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(value)
    hold(try LockItems(from: &reader))
    shard.store.requireFormat(StoreFormat.transactions)
  }
}
