public import Messages

/// Tells changes from copies in the part of a feed that one reader keeps. Copies are the records that fill a region or an
/// index (``ChangeRecord/Flags/isImage``). They do not count against a reader's bound.
///
/// The feed stores only the weight of all records. So a leader finds the copies by reading, and the next leader reads again.
public struct CopyTally: Sendable {
  public struct Weight: Equatable, Sendable {
    /// Bytes that are known to be changes.
    public var changes: UInt64
    /// Bytes that may be changes or copies.
    public var unread: UInt64
  }

  /// Where the copies lie, by the weight of all records before them. Ascending.
  private var runs: [Range<UInt64>] = []
  /// All copies up to this record are in `runs`.
  private var known: (sequence: UInt64, bytes: UInt64) = (0, 0)

  private static let runsMax: Int = 4_096
  /// More than a ``StreamTrim`` removes, so that reading does not hold back trimming.
  private static let recordsAtOnce: Int = 2 * StreamTrim.recordsMax
  private static let bytesAtOnce: Int = 2 * StreamTrim.bytesMax

  public init() {}

  /// Weighs the newest `bytes` of the feed without reading, and forgets the copies before them.
  public mutating func weigh(newest bytes: UInt64, of feed: FeedState) -> Weight {
    let start: UInt64 = feed.endBytes - min(bytes, feed.endBytes)
    runs.removeAll { $0.upperBound <= start }
    if known.sequence >= feed.copiesEnd { known = (feed.end, feed.endBytes) }
    let copies: UInt64 = runs.reduce(0) { $0 + ($1.upperBound - max($1.lowerBound, start)) }
    let unread: UInt64 = feed.endBytes - min(max(known.bytes, start), feed.endBytes)
    return Weight(changes: bytes - min(copies + unread, bytes), unread: unread)
  }

  /// Reads the next slice of the unread records after the sequence `place`.
  public mutating func read(_ table: TableID, after place: UInt64, in shard: ShardMachine) throws {
    guard let feed: FeedState = shard.feed(of: table) else { return }
    let records: [ChangeRecord] = try shard.records(
      of: table, after: max(place, known.sequence), countMax: Self.recordsAtOnce, bytesMax: Self.bytesAtOnce)
    for record in records where record.flags.contains(.isImage) { add(record) }
    known = (records.last?.sequence ?? feed.end, records.last?.feedBytes ?? feed.endBytes)
  }

  /// Beyond `runsMax` the last run moves up to the record: the sum stays right, and it is forgotten later.
  private mutating func add(_ record: ChangeRecord) {
    var start: UInt64 = record.feedBytes - min(record.weight, record.feedBytes)
    if let last: Range<UInt64> = runs.last, last.upperBound == start || runs.count == Self.runsMax {
      start -= min(last.upperBound - last.lowerBound, start)
      runs.removeLast()
    }
    runs.append(start..<record.feedBytes)
  }
}

extension FeedState {
  /// No copy for the table's present indexes and regions has a higher sequence.
  fileprivate var copiesEnd: UInt64 {
    var newest: UInt64 = 0
    for filling in indexes.map(\.filling) + regions.map(\.filling) {
      guard case .walked(let through) = filling else { return end }
      newest = max(newest, through)
    }
    return newest
  }
}
