internal import Bytes
package import Dates
internal import Glibc
internal import Items
package import PostgreSQL
package import Streams

/// A piece of staging, parents first, as changes of the load's generation. Their number is 0, below any record's.
package struct StagedChunk: Sendable {
  /// What dead letters of a load are filed under.
  package static let streamName = "load"

  /// How far a load has published.
  package struct Position: Sendable {
    /// Of the last item.
    package let rank: Int
    package let id: [UInt8]
    /// How many items that makes.
    package let published: Int

    package init(rank: Int, id: [UInt8], published: Int) {
      self.rank = rank
      self.id = id
      self.published = published
    }
  }

  package private(set) var entries: [BatchEntry] = []
  /// Before each entry, and after the last.
  package private(set) var positions: [Position]

  /// - Parameter rows: the rank and the image of each item.
  package init(_ rows: ResultRows, after start: Position, _ shape: TableShape, _ schema: TargetSchema) throws {
    positions = [start]
    let time: Timestamp = Self.now()
    for row in 0..<rows.count {
      let item: EncodedItem = EncodedItem(trusted: rows.binary(row, 1)!)
      let image: AttributeMap = try item.decode()
      guard let identity = ItemIdentity(image, of: shape) else { continue }
      let change: ItemChange = ItemChange(
        identity: identity, event: .insert, sequence: .zero, changedAt: time, item: item,
        mapped: MappedItem(image, shape, schema))
      entries.append(.change(change))
      positions.append(
        Position(rank: rows.integer(row, 0)!, id: identity.id, published: start.published + entries.count))
    }
  }

  /// The service tells no time of an item's last change: that of the load stands for it.
  package static func now() -> Timestamp {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Timestamp(microseconds: Int64(time.tv_sec) * 1_000_000 + Int64(time.tv_nsec) / 1_000)
  }
}
