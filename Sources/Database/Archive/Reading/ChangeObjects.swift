import Environment
import Messages

/// Lists the objects of changes along a part's lineage. A child's first one begins where its parent's last one ends.
struct ChangeObjects {
  private let archive: Archive
  private let id: ArchiveID
  private var shards: ArraySlice<ShardID>
  private var listing: Listing?

  init(of part: Cut.Part, _ id: ArchiveID, in archive: Archive) {
    self.archive = archive
    self.id = id
    shards = part.lineage[...]
  }

  /// The next object that ends above that place; nil if there is none.
  mutating func next(above position: UInt64) throws(ArchiveError) -> (name: String, after: UInt64, through: UInt64)? {
    while true {
      while let name = try listing?.next()?.name {
        if case .changes(_, let after, let through) = ShardObject(name), through > position {
          return (name, after, through)
        }
      }
      guard let shard = shards.popFirst() else { return nil }
      listing = Listing(
        archive, ObjectNames.changes(id, shard), after: ObjectNames.changes(id, shard, through: position))
    }
  }
}
