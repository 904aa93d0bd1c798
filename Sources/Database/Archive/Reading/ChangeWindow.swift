import Bytes
import Environment
import Items
import Messages

/// What changes make of the items in a range of keys. The changes lie in the order of time, and a reader needs the order
/// of keys. So a window reads all of them and keeps the lowest keys that fit into memory. The next window goes on there.
struct ChangeWindow {
  private var changed: [[UInt8]: ArchivedRow] = [:]
  private var bytes: Int = 0
  private let bytesMax: Int
  private let after: [UInt8]
  /// The highest key that the window covers; nil: all.
  private(set) var limit: [UInt8]?

  /// Memory of an entry beside its key and item.
  private static let overheadBytes: Int = 160

  init(after: [UInt8], bytesMax: Int) {
    self.after = after
    self.bytesMax = bytesMax
  }

  /// Descending by key, so that a reader takes them from the end.
  var rows: [ArchivedRow] { changed.values.sorted { ByteOrder.precedes($1.key, $0.key) } }

  /// Finds the state at the cut for each item that changed above `since` and up to `through`. Of an item that changed only
  /// after the cut, that is the old image of its first change.
  mutating func read(
    _ part: Cut.Part, of point: RestorePoint, since: UInt64, through: UInt64, in archive: Archive
  ) throws(ArchiveError) {
    var chain: ChangeChain = ChangeChain(archive, point.archive, part, since: since, through: through)
    while let changes: [ChangeBatch.Change] = try chain.next() {
      for change: ChangeBatch.Change in changes where part.hashes.contains(change.key.hash) {
        if change.sequence <= part.position {
          set(ArchivedRow(key: change.key.bytes, item: change.new, timeMs: change.timeMs))
        } else if changed[change.key.bytes] == nil {
          #if GANTRY_PLANTS
            if Plants.planted == .baseFromTheFuture { continue }
          #endif
          set(ArchivedRow(key: change.key.bytes, item: change.old))
        }
      }
    }
    for change: LockedChange in part.decided where part.hashes.contains(change.key.hash) {
      set(ArchivedRow(key: change.key.bytes, item: change.image, timeMs: point.timeMs))
    }
  }

  private mutating func set(_ row: ArchivedRow) {
    guard ByteOrder.precedes(after, row.key) else { return }
    if let limit, ByteOrder.precedes(limit, row.key) { return }
    bytes += Self.weight(row) - (changed.updateValue(row, forKey: row.key).map(Self.weight) ?? 0)
    if bytes > bytesMax { dropHighestKeys() }
  }

  private mutating func dropHighestKeys() {
    for row: ArchivedRow in rows {
      limit = row.key
      guard bytes > bytesMax / 4 * 3, changed.count > 1 else { return }
      changed[row.key] = nil
      bytes -= Self.weight(row)
    }
  }

  private static func weight(_ row: ArchivedRow) -> Int { row.key.count + (row.item?.bytes.count ?? 0) + overheadBytes }
}

/// The changes of a shard and its ancestors between two places, object by object. Objects of different leaders may overlap.
private struct ChangeChain {
  private let archive: Archive
  private let shard: ShardID
  private var objects: ChangeObjects
  private var position: UInt64
  private let through: UInt64
  private let oldNeeded: Range<UInt64>

  init(_ archive: Archive, _ id: ArchiveID, _ part: Cut.Part, since: UInt64, through: UInt64) {
    self.archive = archive
    shard = part.shard
    objects = ChangeObjects(of: part, id, in: archive)
    position = since
    self.through = through
    oldNeeded = (part.position &+ 1)..<(max(part.position, through) &+ 1)
  }

  /// Nil at the end. A damaged object is an error only if no other one has its changes.
  mutating func next() throws(ArchiveError) -> [ChangeBatch.Change]? {
    guard position < through else { return nil }
    var damage: ArchiveError?
    while let object = try objects.next(above: position) {
      guard object.after <= position else { continue }
      do { return try take(object.name, end: object.through) } catch {
        guard error.kind == .damaged else { throw error }
        damage = error
      }
    }
    throw damage
      ?? ArchiveError(.damaged, "The archive lacks the changes of shard \(shard.rawValue) after number \(position).")
  }

  private mutating func take(_ name: String, end: UInt64) throws(ArchiveError) -> [ChangeBatch.Change] {
    var changes: [ChangeBatch.Change] = try archive.read(name) { (reader) throws(MalformedBytes) in
      try ChangeBatch.decode(&reader, oldNeeded: oldNeeded)
    }
    changes.removeAll { $0.sequence <= position || $0.sequence > through }
    position = end
    #if GANTRY_PLANTS
      if Plants.planted == .restoreSkipsAncestors, case .changes(let owner, _, _) = ShardObject(name), owner != shard {
        return []
      }
    #endif
    return changes
  }
}
