import Bytes
import Catalog
public import Messages

/// A base that is being written, slice by slice.
public struct BaseDraft: Sendable {
  fileprivate let folder: String
  fileprivate var slices: [SliceEntry] = []
  fileprivate var size: TableSize = TableSize()
  /// The end of the feed before the first slice was read, or an earlier place.
  public let since: UInt64

  /// - Parameter attempt: a random number.
  public init(of archive: ArchiveID, shard: ShardID, since: UInt64, attempt: UInt64) {
    folder = ObjectNames.base(archive, shard, since: since, attempt: attempt)
    self.since = since
  }

  /// The next slice begins after this key.
  public var lastKey: [UInt8]? { slices.last?.lastKey }
}

/// Each function returns when its object is durable and was read back. Each `salt` is a new random number.
extension Archive {
  /// - Parameter sequences: the batch has every change of the table above `after` and up to `through`.
  public func write(
    _ batch: ChangeBatch, _ sequences: (after: UInt64, through: UInt64), of archive: ArchiveID, shard: ShardID,
    salt: UInt64
  ) throws(ArchiveError) {
    let stem: String =
      "\(ObjectNames.changes(archive, shard, through: sequences.through))\(sequences.after.digits(16))-"
    _ = try write(stem, salt: salt) { $0.raw(batch.writer.bytes) }
  }

  public func write(_ slice: BaseSlice, to draft: inout BaseDraft, salt: UInt64) throws(ArchiveError) {
    guard let lastKey: [UInt8] = slice.lastKey else { return }
    let stem: String = "\(draft.folder)\(UInt64(draft.slices.count).digits(8))-"
    draft.slices.append(SliceEntry(name: try write(stem, salt: salt) { $0.raw(slice.writer.bytes) }, lastKey: lastKey))
    draft.size += slice.size
  }

  /// - Parameter through: the end of the feed when the last slice was read.
  public func complete(
    _ draft: BaseDraft, through: UInt64, atMs: UInt64, salt: UInt64
  ) throws(ArchiveError) -> ArchiveBase {
    let name: String = try write(draft.folder + "list-", salt: salt) { SliceEntry.encode(draft.slices, into: &$0) }
    return ArchiveBase(name: name, since: draft.since, through: through, size: draft.size, atMs: atMs)
  }

  /// The store must have all bases and changes that the cuts need.
  public func write(_ list: CutList, of archive: ArchiveID, salt: UInt64) throws(ArchiveError) {
    _ = try write(ObjectNames.cuts(archive, list), salt: salt, cuts: list.cuts) { list.encode(into: &$0) }
  }

  /// - Parameter term: that of the writer as the leader of the metadata group.
  public func write(_ manifest: Manifest, term: UInt64, salt: UInt64) throws(ArchiveError) {
    let stem: String = ObjectNames.manifest(manifest.backup.id, term: term, manifest.archive)
    _ = try write(stem, salt: salt, cuts: [manifest.cut]) { manifest.encode(into: &$0) }
  }

  public func end(_ archive: ArchiveID, as state: ArchivedTable.State, salt: UInt64) throws(ArchiveError) {
    _ = try write(ObjectNames.end(archive), salt: salt) { $0.u8(state.rawValue) }
  }
}
