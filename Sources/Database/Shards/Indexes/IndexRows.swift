import Bytes
import Catalog
import Environment
import Items
public import Messages
import Store

/// The indexes of a shard. It writes the rows of local indexes, applies the changes of global indexes that other shards
/// send, and derives such changes from this shard's own items.
public final class IndexRows: ShardFeature {
  private unowned let shard: ShardMachine
  /// The newest applied change for each global index and source shard.
  private var arrived: [Source: UInt64] = [:]
  /// Tables with an index that is still to be filled, ascending.
  public private(set) var tablesToFill: [TableID] = []

  /// Where changes of an index come from.
  private struct Source: Hashable {
    var index: TableID
    var shard: ShardID
  }

  init(_ shard: ShardMachine) { self.shard = shard }

  /// Tables with global indexes, ascending.
  public var carriedTables: [TableID] { shard.tables.withGlobals }

  /// Those with changes that have not arrived, ascending.
  public var owingTables: [TableID] { shard.tables.owingIndexes }

  /// Whether all items of this shard have reached the index. An index that was created with its table starts complete.
  /// Children answer for a closed shard (TRAPS 68).
  public func isComplete(_ index: TableID) -> Bool {
    guard !shard.isClosed, shard.tables[index: index]?.feed.isFilled(index) == true else { return false }
    return table(ofGlobal: index).map { !shard.awaitsAncestors(for: OutgoingFeed($0)) } ?? true
  }

  /// The table of a global index; nil for any other id.
  public func table(ofGlobal index: TableID) -> TableID? {
    guard let table = shard.tables[index: index], table.globals.contains(where: { $0.id == index }) else { return nil }
    return table.settings.id
  }

  func write(_ change: RowChange) {
    if let put = change.put { shard.store.put(put.key.bytes, put.item.bytes) }
    if let delete = change.delete { shard.store.delete(delete.bytes) }
    shard.sketches.note(change)
  }

  // MARK: Its own rows

  static let row: StateRow.Kind? = .arrived

  private static func row(_ source: Source) -> RowKey {
    var writer = ByteWriter()
    writer.bytes = StateRow.key(.arrived, source.index).bytes
    writer.shard(source.shard)
    return RowKey(bytes: writer.bytes)
  }

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(key.bytes, in: RowKey.headerBytes..<key.bytes.count)
    let source = Source(index: id, shard: try reader.shard())
    var number = ByteReader(value)
    arrived[source] = try number.varint()
  }

  func follow(_ table: TableID, _ settings: TableSettings?, without indexes: [TableID]) {
    if settings == nil { tablesToFill.removeAll { $0 == table } }
    guard !indexes.isEmpty else { return }
    for source in arrived.keys.filter({ indexes.contains($0.index) }).ordered(by: { $0.shard < $1.shard }) {
      arrived[source] = nil
      shard.store.delete(Self.row(source).bytes)
    }
  }

  // MARK: What this shard's items imply

  /// The rows that a record puts and deletes in each global index of its table.
  public func changes(
    of record: ChangeRecord, in id: TableID
  ) throws -> [(index: TableID, put: IndexBatch.Row?, delete: RowKey?)] {
    guard let table = shard.tables[id], record.region == nil else { return [] }
    var changes: [(index: TableID, put: IndexBatch.Row?, delete: RowKey?)] = []
    changes.reserveCapacity(table.globals.count)
    for plan in table.globals {
      guard record.index == nil || record.index == plan.id else { continue }
      guard let index = table.feed.index(plan.id), record.sequence > index.since else { continue }
      let change = try plan.change(from: record.old, to: record.new, base: record.key)
      if change.put != nil || change.delete != nil { changes.append((plan.id, change.put, change.delete)) }
    }
    return changes
  }

  /// The next slice of an index that is still to be filled; nil if all are.
  public func nextBackfill(of id: TableID) -> BackfillSlice? {
    guard let table = shard.tables[id] else { return nil }
    for index in table.feed.indexes {
      if case .walking = index.filling { return BackfillSlice(table: id, index: index.id) }
    }
    return nil
  }

  func noteFilling() {
    tablesToFill = shard.tables.all.map(\.settings.id).filter { nextBackfill(of: $0) != nil }.ordered()
  }

  // MARK: Rows that other shards' items imply

  /// The answer to a batch that needs no log entry; nil if it needs one.
  public func knownAnswer(to batch: IndexBatch) -> Answer? {
    guard shard.tables[index: batch.index] != nil else { return .refused(.unknownTable) }
    guard let known = arrived[Source(index: batch.index, shard: batch.source)], known >= batch.last else { return nil }
    return .indexed(through: known)
  }

  /// Checks the batch's order here, and not when it is proposed, because another batch may have been under way then.
  func apply(_ batch: IndexBatch) -> Answer {
    guard let range = shard.range, shard.tables[index: batch.index] != nil else { return .refused(.unknownTable) }
    guard batch.changes.allSatisfy({ $0.lies(in: range, of: batch.index) }) else { return .refused(.wrongShard) }
    let source = Source(index: batch.index, shard: batch.source)
    let known = arrived[source] ?? 0
    if let first = batch.changes.first, first.sequence <= known { Probes.hit(.indexBatchRepeatsChanges) }
    // Ignore a batch after a gap, and a repeated one.
    guard batch.predecessor <= known, batch.last > known else { return .indexed(through: known) }
    let store = shard.store
    for change in batch.changes where change.sequence > known {
      if !change.putKey.isEmpty {
        change.putKey.withUnsafeBytes { key in change.putItem.withUnsafeBytes { store.put(copying: key, $0) } }
      }
      if !change.deleteKey.isEmpty { change.deleteKey.withUnsafeBytes { store.delete(copying: $0) } }
    }
    arrived[source] = batch.last
    var writer = ByteWriter(capacity: 10)
    writer.varint(batch.last)
    store.put(Self.row(source).bytes, writer.bytes)
    return .indexed(through: batch.last)
  }
}

extension IndexBatch.Change {
  fileprivate func lies(in range: ClosedRange<UInt64>, of index: TableID) -> Bool {
    func isInside(_ key: UnsafeRawBufferPointer) -> Bool {
      key.isEmpty || RowKey.table(of: key) == index && range.contains(RowKey.hash(of: key))
    }
    return putKey.withUnsafeBytes(isInside) && deleteKey.withUnsafeBytes(isInside)
  }
}

/// Changes of an index's rows that another shard's feed asked for.
extension IndexBatch: ShardEntry {
  public static var kind: UInt8 { 7 }
  public static var changesItems: Bool { true }
  public static var isForeseen: Bool { true }

  public var sizeHint: Int { changes.reduce(64) { $0 + 96 + $1.putItem.count } }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    .answer(shard.indexRows.apply(self))
  }
}

extension ShardCommand {
  public static func index(_ batch: IndexBatch) -> ShardCommand { .entry(batch) }
}
