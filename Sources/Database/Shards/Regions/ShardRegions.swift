import Bytes
public import Catalog
import Environment
import Items
public import Messages
public import Raft
import Store

/// Items with replicas in other regions: which version of an item stays, what leaves for other regions, and what came from them.
///
/// An entry decides by versions alone, so that the regions end up equal in whatever order changes reach them. A leader sees the
/// same decision ahead of time, because it must evaluate what its clients write on the image that will be there.
public final class ShardRegions: ShardFeature {
  unowned let shard: ShardMachine
  /// For residency rules that hash. Nil if the node has no key.
  public var hash: ResidencyHash?
  /// The newest change that has come from each shard of other regions.
  private var arrived: [RegionSource: UInt64] = [:]
  /// The highest hybrid time that this leader has proposed.
  var proposedClock: UInt64 = 0
  /// Batches that this leader has proposed, in the order of their entries.
  private var foreseen: [Foreseen] = []
  /// Tables that this leader has proposed to close. It proposes no more writes to them.
  var closing: [TableID] = []

  /// A batch that this leader has proposed, with what it found for each change. The versions are the same when the entry is
  /// applied, since the leader knows of every write in between.
  private struct Foreseen {
    var position: LogPosition
    var batch: RegionBatch
    var found: [VersionedItem?]
  }

  /// Deletions of versioned items in all tables since the replica was opened.
  var removals: UInt64 = 0

  init(_ shard: ShardMachine) { self.shard = shard }

  /// Tables with replicas in other regions, ascending.
  public var tables: [TableID] { shard.tables.withReplicas }

  /// Those with changes or copies that have not arrived, ascending.
  public var owingTables: [TableID] { shard.tables.owingRegions }

  /// While it stays the same, no table has new settings or new tombstones.
  public var revision: UInt64 { shard.tables.revision + removals }

  // MARK: Its own rows

  static let row: StateRow.Kind? = .regionArrived

  private static func row(_ source: RegionSource) -> RowKey {
    var writer = ByteWriter()
    writer.raw(StateRow.key(.regionArrived, source.table).bytes)
    writer.shard(source.shard)
    writer.raw(Array(source.region.utf8))
    return RowKey(bytes: writer.bytes)
  }

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(key.bytes, in: RowKey.headerBytes..<key.bytes.count)
    let shard = try reader.shard()
    let region = String(decoding: key.bytes[reader.position...], as: UTF8.self)
    var number = ByteReader(value)
    arrived[RegionSource(table: id, region: region, shard: shard)] = try number.varint()
  }

  /// Forgets the progress of regions that no longer have a replica of the table.
  func follow(_ table: TableID, _ settings: TableSettings?, without indexes: [TableID]) {
    guard !arrived.isEmpty else { return }
    let kept = settings?.replication?.others ?? []
    for source in arrived.keys where source.table == table && !kept.contains(source.region) {
      arrived[source] = nil
      shard.store.delete(Self.row(source).bytes)
    }
  }

  func stepDown() {
    foreseen = []
    proposedClock = 0
    closing = []
  }

  // MARK: Versions

  /// The applied version of an item; nil if there is neither an item nor a tombstone.
  public func version(of key: RowKey) throws -> ItemVersion? { try versions(of: key)?.rest }

  /// The versions of both attribute groups of an item.
  public func versions(of key: RowKey) throws -> GroupVersions? {
    if let bytes = try shard.store.get(VersionRow.key(key)) { return try VersionRow.decode(bytes) }
    return try shard.store.get(key.bytes) == nil ? nil : GroupVersions(.first)
  }

  /// The versions that a local write gives an item. A region under a residency rule leaves the protected attributes as
  /// they are, unless it deletes the item.
  func versions(
    of key: RowKey, _ version: ItemVersion, writing new: EncodedItem?, in table: ServedTable,
    withProposed: Bool
  ) throws -> GroupVersions {
    guard new != nil, table.residency?.holdsCopies == true else { return GroupVersions(version) }
    let held = try (withProposed ? shard.proposed[key.bytes]?.versions : nil) ?? versions(of: key)
    return GroupVersions(version, protected: held?.ofProtected.map { .other($0) } ?? .absent)
  }

  /// The versions of a write that this leader has just proposed; nil if the table has no replicas.
  func versions(ofProposed key: RowKey, _ item: EncodedItem?, time: UInt64) -> GroupVersions? {
    guard let table = shard.tables[key.table], let region = table.settings.replication?.region else { return nil }
    do {
      return try versions(
        of: key, ItemVersion(time: time, region: region), writing: item, in: table, withProposed: true)
    } catch {
      shard.damage = shard.damage ?? "Its store cannot be read: \(error)."
      return nil
    }
  }

  /// Stores the versions of a changed item, and raises the table's clock to them.
  func set(_ versions: GroupVersions, of key: RowKey, in table: ServedTable) {
    shard.store.put(VersionRow.key(key), VersionRow.encode(versions))
    table.feed.clock = max(table.feed.clock, versions.rest.time)
  }

  /// The version of a local change whose entry has none: it was proposed before the leader knew that the table has replicas.
  func laterVersion(in table: ServedTable, timeMs: UInt64) -> ItemVersion? {
    table.settings.replication.map {
      ItemVersion(time: ItemVersion.time(atMs: timeMs, after: table.feed.clock), region: $0.region)
    }
  }

  /// The time of a change that a leader is about to propose: above every version of the shard, proposed ones included.
  /// It skips one count. An expiry in another region may take that count, and must lose to this change.
  ///
  /// - Parameter ms: when it was issued.
  func nextTime(in table: ServedTable, atMs ms: UInt64) -> UInt64 {
    proposedClock = ItemVersion.time(atMs: ms, after: max(table.feed.clock, proposedClock) + 1)
    return proposedClock
  }

  /// The item as the next batch will find it; nil if there is neither an item nor a tombstone.
  private func current(_ key: RowKey, in table: ServedTable, withProposed: Bool) throws -> VersionedItem? {
    // Without residency rules one whole item wins, so its versions are enough to decide.
    let needsItem = table.residency != nil
    if withProposed, let image = shard.proposed[key.bytes], let versions = image.versions {
      return VersionedItem(item: needsItem ? image.item : nil, versions: versions)
    }
    guard let versions = try versions(of: key) else { return nil }
    let item = needsItem ? try shard.store.get(key.bytes).map { EncodedItem(trusted: $0) } : nil
    return VersionedItem(item: item, versions: versions)
  }

  // MARK: Batches of other regions

  /// The answer to a batch that needs no log entry; nil if it needs one.
  public func knownAnswer(to batch: RegionBatch) -> Answer? {
    if let refusal = refusal(of: batch) { return .refused(refusal) }
    let known = arrived[batch.source] ?? 0
    return batch.predecessor <= known && batch.last > known ? nil : .indexed(through: known)
  }

  private func refusal(of batch: RegionBatch) -> Refusal? {
    let table = batch.source.table
    guard let range = shard.range, let replication = shard.tables[table]?.settings.replication,
      replication.others.contains(batch.source.region)
    else { return .unknownTable }
    return batch.changes.allSatisfy { $0.key.table == table && range.contains($0.key.hash) } ? nil : .wrongShard
  }

  /// The batch up to its first locked item; nil if that leaves nothing new. The sender repeats the rest (TRAPS 32).
  /// Refusing the whole batch could starve it: some of its many items may be locked at any time.
  public func beforeLocks(_ batch: RegionBatch) -> RegionBatch? {
    guard !shard.locks.isEmpty else { return batch }
    let known: UInt64 = arrived[batch.source] ?? 0
    var front: RegionBatch = batch
    front.changes = Array(batch.changes.prefix { $0.sequence <= known || !shard.locks.isLocked($0.key) })
    return front.last > known ? front : nil
  }

  /// False while an item of the batch is being written by an entry that does not tell its version: an expiry, or a write from
  /// before the table had replicas.
  public func canForesee(_ batch: RegionBatch) -> Bool {
    batch.changes.allSatisfy { change in
      guard let image = shard.proposed[change.key.bytes] else { return true }
      return image.versions != nil
    }
  }

  /// Records the winning changes of a proposed batch, so that later writes of clients are evaluated against them.
  ///
  /// ``knownAnswer(to:)`` has said that it needs an entry, and ``canForesee(_:)`` that this can be known.
  public func foresee(_ batch: RegionBatch, at position: LogPosition) {
    guard let table = shard.tables[batch.source.table] else { return }
    var found: [VersionedItem?] = []
    found.reserveCapacity(batch.changes.count)
    // Repeated changes will be skipped when the batch is applied.
    let known = foreseen.reduce(arrived[batch.source] ?? 0) { known, earlier in
      earlier.batch.source == batch.source ? max(known, earlier.batch.last) : known
    }
    do {
      for change in batch.changes {
        guard change.sequence > known else {
          found.append(nil)
          continue
        }
        proposedClock = max(proposedClock, change.version.time)
        let allowed = try table.residency?.incoming(change, from: batch.source.region) ?? change
        let old = try current(change.key, in: table, withProposed: true)
        found.append(old)
        guard let new = try allowed.applied(to: old, table.residency) else { continue }
        shard.proposed.propose(change.key.bytes, new.item, new.versions, at: position.index)
      }
      foreseen.append(Foreseen(position: position, batch: batch, found: found))
    } catch {
      shard.damage = shard.damage ?? "Its store cannot be read: \(error)."
    }
  }

  /// Drops the predictions after an entry whose effect on items the leader could not predict.
  func forgetForeseen() { foreseen = [] }

  /// Applies the entry at that position by what this leader foresaw; nil if it foresaw nothing.
  func applyForeseen(at moment: EntryMoment) -> ShardMachine.Effect? {
    guard foreseen.first?.position == moment.position else { return nil }
    let known = foreseen.removeFirst()
    return .answer(apply(known.batch, found: known.found, at: moment))
  }

  /// - Parameter found: what a leader foresaw; nil if nobody did.
  func apply(_ batch: RegionBatch, found: [VersionedItem?]? = nil, at moment: EntryMoment) -> Answer {
    defer { for change in batch.changes { shard.applied(change.key, at: moment) } }
    if let refusal = refusal(of: batch) { return .refused(refusal) }
    guard let table = shard.tables[batch.source.table] else { return .refused(.unknownTable) }
    let known = arrived[batch.source] ?? 0
    // Ignore a batch after a gap, and a repeated one.
    guard batch.predecessor <= known, batch.last > known else {
      Probes.hit(.regionBatchChangesNothing)
      return .indexed(through: known)
    }
    do {
      for (ordinal, change) in batch.changes.enumerated() where change.sequence > known {
        let allowed = try table.residency?.incoming(change, from: batch.source.region) ?? change
        let old = try found.map { $0[ordinal] } ?? current(change.key, in: table, withProposed: false)
        assert(isCurrent(old, change.key, in: table), "An item is not what its leader foresaw.")
        if old?.versions.rest.time == change.version.time { Probes.hit(.regionsWriteAtOneTime) }
        guard let new = try allowed.applied(to: old, table.residency) else {
          Probes.hit(.changeOfARegionIsTooOld)
          if let old, old.versions.rest > change.version, try shard.store.get(change.key.bytes) == nil {
            Probes.hit(.traceKeepsAnItemRemoved)
          }
          continue
        }
        shard.change(
          table, change.key, to: new.item, flags: change.isExpiry && new.item == nil ? .isExpiry : [],
          versions: new.versions, arrived: change.version, at: moment, ordinal: UInt64(ordinal))
      }
    } catch {
      shard.cannotApply(error)
    }
    arrived[batch.source] = batch.last
    var writer = ByteWriter()
    writer.varint(batch.last)
    shard.store.put(Self.row(batch.source).bytes, writer.bytes)
    return .indexed(through: batch.last)
  }

  private func isCurrent(_ item: VersionedItem?, _ key: RowKey, in table: ServedTable) -> Bool {
    do { return try current(key, in: table, withProposed: false) == item } catch { return true }
  }
}

/// Changes that were made in another region.
extension RegionBatch: ShardEntry {
  public static var kind: UInt8 { 21 }
  public static var changesItems: Bool { true }
  public static var isForeseen: Bool { true }

  public var sizeHint: Int { changes.reduce(64) { $0 + Self.bytes(of: $1) } }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    .answer(shard.regions.apply(self, at: moment))
  }
}

extension ShardCommand {
  public static func region(_ batch: RegionBatch) -> ShardCommand { .entry(batch) }
}
