public import Items
import Messages

/// An item that differs between two restore points. At least one image is present.
public struct ArchivedChange: Equatable, Sendable {
  public var old: EncodedItem?
  public var new: EncodedItem?
  /// When it was last changed, in milliseconds since 1970.
  public var timeMs: UInt64
}

/// What changed between two restore points of one archive, ascending by row key. After an error, ``next()`` can be called
/// again.
public final class ArchivedChanges {
  private let from: RestorePoint
  private let to: RestorePoint
  private let reading: Reading
  /// Both parts of a pair are narrowed to the hashes that they share.
  private let pairs: [(earlier: Cut.Part, later: Cut.Part)]
  private var place: ReadPlace
  private var changed: ChangedRows?
  private var before: ShardRows?

  init(from: RestorePoint, to: RestorePoint, after: ArchivePosition?, _ reading: Reading) {
    self.from = from
    self.to = to
    self.reading = reading
    pairs = from.cut.parts.paired(with: to.cut.parts).map {
      var (earlier, later) = $0
      later.hashes = later.hashes.clamped(to: earlier.hashes)
      earlier.hashes = later.hashes
      return (earlier, later)
    }
    place = ReadPlace(in: pairs.map(\.later), of: to, after: after)
  }

  /// That of the last change; nil before the first.
  public var position: ArchivePosition? { place.position }
  /// By the hash space.
  public var fractionDone: Double { place.fractionDone }

  /// Nil at the end.
  public func next() throws(ArchiveError) -> ArchivedChange? {
    while !place.isAtEnd {
      if changed == nil { try openShard() }
      guard let row: ArchivedRow = try changed?.row(after: place.key) else {
        (changed, before, place.part) = (nil, nil, place.part + 1)
        continue
      }
      let old: EncodedItem? = try before?.item(row.key)
      place.key = row.key
      if old != row.item { return ArchivedChange(old: old, new: row.item, timeMs: row.timeMs) }
    }
    return nil
  }

  private func openShard() throws(ArchiveError) {
    let (earlier, later) = pairs[place.part]
    guard from.archive == to.archive, earlier.position <= later.position
    else { throw ArchiveError(.notRestorable, "No chain of changes leads from the first time to the second.") }
    changed = ChangedRows(later, of: to, since: earlier.position, through: later.position, reading)
    before = ShardRows(earlier, of: from, reading)
  }
}

extension Archive {
  /// - Parameter windowBytes: as for ``items(at:after:windowBytes:)``. Two windows are in memory.
  public func changes(
    from: RestorePoint, to: RestorePoint, after: ArchivePosition? = nil, windowBytes: Int = 32 << 20
  ) -> ArchivedChanges {
    ArchivedChanges(from: from, to: to, after: after, Reading(archive: self, windowBytes: windowBytes))
  }
}
