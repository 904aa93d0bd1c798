import Store

/// What a node may still write, judged by the free space of its file system (docs/internals/disks.md). Sizes are bytes.
///
/// New data stops while the reserve is free. Flushes, the removal of data and a start use the reserve.
struct DiskReserve {
  /// A small disk keeps a quarter of its size instead. So the stores always save space before new data stops.
  private static let bytesMax = SortedFileLimits.lowDiskBytes
  /// A row is written to SQLite's log and then to the database, and three nodes may share the file system.
  private static let diskBytesPerUnflushedByte = 6

  private let reserve: Int
  private let free: Int
  /// What new data may take.
  private let room: Int
  /// Writes that add data are refused.
  let isReached: Bool

  /// - Parameters:
  ///   - freePageBytes: what deleted rows have left inside the databases. New rows go there first.
  ///   - wasReached: writes then resume only with a margin, so that they do not stop again at once.
  init(_ space: FileSystemSpace, freePageBytes: Int, wasReached: Bool) {
    reserve = min(Self.bytesMax, Int(clamping: space.sizeBytes / 4))
    free = Int(clamping: space.freeBytes)
    // Free pages are of no use to other shards, streams or the log. So they stand for half of the reserve at most.
    room = free - (reserve - min(freePageBytes, reserve / 2))
    isReached = room < (wasReached ? reserve / 16 : 0)
  }

  /// Deletes of items are refused too, because they can add stream records. The rest is left to deletes of tables.
  var isSpent: Bool { free < reserve / 4 }

  /// Flushes then go into the databases instead of sorted files, or soon will. There a small row costs a whole page.
  var countsPages: Bool { free < 2 * Self.bytesMax }

  /// Beyond it writes wait for a flush. So what was accepted takes an eighth of the reserve at most.
  var unflushedBytesMax: Int { max(room, reserve / 8) / Self.diskBytesPerUnflushedByte }

  /// Whether stores are flushed at once, and the log gives back the files that it does not need.
  func isTight(unflushedBytes: Int) -> Bool { isReached || free < reserve || unflushedBytes > unflushedBytesMax / 2 }
}

/// The size of a file system, and what this process may still use of it.
public struct FileSystemSpace: Sendable {
  public var sizeBytes: UInt64
  public var freeBytes: UInt64

  public init(sizeBytes: UInt64, freeBytes: UInt64) {
    self.sizeBytes = sizeBytes
    self.freeBytes = freeBytes
  }
}
