/// When a flush writes a sorted file, and when such files are merged. Sizes are bytes.
public struct SortedFileLimits: Sendable {
  /// A smaller flush goes straight into the database, unless there are sorted files already.
  public var flushBytesMin: Int = 512 << 10
  /// A block ends at this size. A get reads one block.
  public var blockBytes: Int = 4 << 10
  /// At this number the newest files are combined. A scan reads a block of each file.
  public var filesMax: Int = 12
  /// The files are merged into the database when they weigh as much as the database, or this much.
  public var weightMax: Int = 1 << 30
  /// What one step of a merge writes.
  public var stepBytes: Int = 2 << 20
  /// What a tombstone adds to the weight. A scan passes tombstones without a pause, so there must not be many.
  public var tombstoneWeight: Int = 16 << 10

  public init() {}

  /// A rough measure of the work that merging these rows takes.
  func weight(bytes: Int, tombstones: Int) -> Int { bytes + tombstones * tombstoneWeight }
}
