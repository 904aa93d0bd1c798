import Bytes
import Catalog
public import Items
import Messages

/// A place among the items of a restore point, to go on from.
public struct ArchivePosition: Equatable, Sendable {
  /// A row key without its table. It holds the item's key, so it must not be logged.
  public var bytes: [UInt8]

  public init(bytes: [UInt8]) { self.bytes = bytes }

  /// Before the first item that has this hash.
  public init(hash: UInt64) { bytes = withUnsafeBytes(of: hash.bigEndian) { Array($0) } }

  public var hash: UInt64 { (bytes + [UInt8](repeating: 0, count: 8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
}

/// How far a reader has come: the shard, and the last row key.
struct ReadPlace {
  var part: Int
  var key: [UInt8]
  private let partCount: Int

  private static let tableBytes: Int = 4

  init(in parts: [Cut.Part], of point: RestorePoint, after: ArchivePosition?) {
    let hash: UInt64 = after?.hash ?? 0
    part = parts.firstIndex { $0.hashes.contains(hash) } ?? 0
    key = RowKey(table: point.table.id, hash: 0).bytes.prefix(Self.tableBytes) + (after?.bytes ?? [])
    partCount = parts.count
  }

  var isAtEnd: Bool { part == partCount }

  var position: ArchivePosition? {
    key.count > Self.tableBytes ? ArchivePosition(bytes: Array(key[Self.tableBytes...])) : nil
  }

  var fractionDone: Double { isAtEnd ? 1 : Double(position?.hash ?? 0) / Double(UInt64.max) }
}

/// The items of a restore point, ascending by row key. After an error, ``next()`` can be called again.
public final class ArchivedItems {
  private let point: RestorePoint
  private let reading: Reading
  private var place: ReadPlace
  private var rows: ShardRows?

  init(_ point: RestorePoint, after: ArchivePosition?, _ reading: Reading) {
    self.point = point
    self.reading = reading
    place = ReadPlace(in: point.cut.parts, of: point, after: after)
  }

  /// That of the last item; nil before the first.
  public var position: ArchivePosition? { place.position }
  /// By the hash space.
  public var fractionDone: Double { place.fractionDone }

  /// Nil at the end.
  public func next() throws(ArchiveError) -> EncodedItem? {
    while !place.isAtEnd {
      if rows == nil { rows = ShardRows(point.cut.parts[place.part], of: point, reading) }
      guard let row: ArchivedRow = try rows?.row(after: place.key) else {
        (rows, place.part) = (nil, place.part + 1)
        continue
      }
      place.key = row.key
      if let item: EncodedItem = row.item { return item }
    }
    return nil
  }
}

extension Archive {
  /// - Parameter windowBytes: the memory for changes. If a shard has more since its base, they are read several times.
  public func items(at point: RestorePoint, after: ArchivePosition? = nil, windowBytes: Int = 64 << 20) -> ArchivedItems
  {
    ArchivedItems(point, after: after, Reading(archive: self, windowBytes: windowBytes))
  }
}
