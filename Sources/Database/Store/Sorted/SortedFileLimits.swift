/// When a flush writes a sorted file, and when such files are merged. Sizes are bytes.
public struct SortedFileLimits: Sendable {
  /// A smaller flush goes straight into the database, unless there are sorted files already.
  public var flushBytesMin: Int = 512 << 10
  /// A block ends at this size. A get reads one block.
  public var blockBytes: Int = 4 << 10
  /// At this number the newest files are combined. A scan reads a block of each file.
  public var filesMax: Int = 12
  /// The files are merged into the database when they are as large as the database, weigh four times as much, or weigh
  /// this much.
  public var weightMax: Int = 1 << 30
  /// An idle store merges its files into the database if that is at most so many times as large. In a larger one, the merge
  /// would write a page for almost every row.
  public var idleDatabaseFactorMax: Int = 4
  /// A merge writes the database anew if that is at most so many times as large as the files, or no larger than they weigh.
  public var rewriteDatabaseFactorMax = 4
  /// A database is written anew when its free pages take this much, and as much as its rows.
  public var freePagesBytesMin = 4 << 20
  /// What one step of a merge writes.
  public var stepBytes: Int = 2 << 20
  /// What a tombstone adds to the weight. A scan passes tombstones without a pause, so there must not be many.
  public var tombstoneWeight: Int = 16 << 10

  /// Tells the free space of the disk, or nil if that is unknown. It is called on the storage thread.
  public var freeDiskBytes: @Sendable () -> UInt64? = { nil }
  /// There are sorted files only while the disk has this much room, and four times their size more.
  public var freeDiskBytesMin: Int = Self.lowDiskBytes

  /// Below this free space stores save space, at a cost in speed. The node's reserve is no larger.
  public static let lowDiskBytes: Int = 256 << 20

  public init() {}

  /// A merge needs room for its rows before it can remove its inputs, and the node's other stores need some too.
  func hasRoom(forFiles bytes: Int) -> Bool { freeDiskBytes().map { $0 >= freeDiskBytesMin + 4 * bytes } ?? true }

  /// SQLite's log is then kept short, and its file is emptied by each checkpoint.
  ///
  /// The node's verdict on its reserve would come too late: a job needs the free space as it is between its steps, and a
  /// small disk needs a short log long before it refuses writes.
  var isDiskLow: Bool { !hasRoom(forFiles: 0) }

  /// Each row that a step removes may add a page to SQLite's log. A step takes an eighth of the free space at most.
  func removedRowsMax(pageBytes: Int) -> Int { freeDiskBytes().map { max(Int($0 / 8) / pageBytes, 1) } ?? .max }

  /// A small copy leaves a small reserve, so that a nearly full disk can get its space back.
  private func room(toCopy bytes: Int) -> Int { bytes + bytes / 4 + min(bytes, freeDiskBytesMin) }

  func hasRoom(toCopy bytes: Int) -> Bool { freeDiskBytes().map { $0 >= room(toCopy: bytes) } ?? true }

  func requireRoom(toCopy bytes: Int) throws(StoreError) {
    if hasRoom(toCopy: bytes) { return }
    throw StoreError(.noSpace, "a copy of the shard needs \(room(toCopy: bytes) >> 20 + 1) MiB of free disk space")
  }

  /// Whether such rows belong into the database now.
  func outgrow(bytes: Int, weight: Int, databaseBytes: Int) -> Bool {
    bytes >= databaseBytes || weight >= min(weightMax, Self.weightPerDatabaseByteMax * databaseBytes)
  }

  /// Tombstones slow scans down, but a merge writes most pages of the database. This factor weighs the two costs.
  private static let weightPerDatabaseByteMax: Int = 4

  /// A rough measure of the work that merging these rows takes.
  func weight(bytes: Int, tombstones: Int) -> Int { bytes + tombstones * tombstoneWeight }
}
