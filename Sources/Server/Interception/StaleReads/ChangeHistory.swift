import Bytes
import DequeModule
import Environment
import Items
import Messages
import Settings

/// An item before and after one or more writes. Nil: it does not exist.
struct RecordedChange: Equatable, Sendable {
  var key: RowKey
  var old: EncodedItem?
  var new: EncodedItem?

  var bytes: Int { [key.bytes, old?.bytes, new?.bytes].reduce(0) { $0 + ($1?.count ?? 0) } }
}

extension RecordedChange {
  func encode(into writer: inout ByteWriter) {
    writer.blob(key.bytes)
    for image in [old, new] { writer.blob(image?.bytes ?? []) }
  }

  init(from reader: inout ByteReader) throws {
    let blobs: [[UInt8]] = try (0..<3).map { _ in try reader.blob() }
    guard blobs[0].count > RowKey.headerBytes else { throw MalformedBytes("a row key is too short") }
    let images: [EncodedItem?] = try blobs[1...].map { $0.isEmpty ? nil : try EncodedItem(validating: $0) }
    self.init(key: RowKey(bytes: blobs[0]), old: images[0], new: images[1])
  }
}

/// The newest writes. If it is full it forgets the oldest, which then become visible early.
struct ChangeHistory: Sendable {
  private typealias Timed = (change: RecordedChange, at: Instant)

  /// The oldest first.
  private var order: Deque<Timed> = []
  private var items: [RowKey: Deque<Timed>] = [:]
  private var bytes: Int = 0

  mutating func add(_ change: RecordedChange, at now: Instant) {
    order.append((change, now))
    items[change.key, default: []].append((change, now))
    bytes += change.bytes
    while let oldest: Timed = order.first, isFull || oldest.at + .milliseconds(UInt64(ErrorRule.delayMsMax)) < now {
      order.removeFirst()
      bytes -= oldest.change.bytes
      items[oldest.change.key]?.removeFirst()
      if items[oldest.change.key]?.isEmpty == true { items[oldest.change.key] = nil }
    }
  }

  /// The item at `cutoff` and now. Nil if both are equal.
  func change(of key: RowKey, since cutoff: Instant) -> RecordedChange? {
    guard let all: Deque<Timed> = items[key], var change = all.first(where: { $0.at > cutoff })?.change else {
      return nil
    }
    change.new = all.last?.change.new
    return change.old == change.new ? nil : change
  }

  /// One for each item, in no order.
  func changes(in table: TableID, since cutoff: Instant) -> [RecordedChange] {
    let keys: Set<RowKey> = Set(order.reversed().prefix { $0.at > cutoff }.map { $0.change.key })
    return keys.compactMap { $0.table == table ? change(of: $0, since: cutoff) : nil }
  }

  private var isFull: Bool { order.count > InterceptionLimits.changesMax || bytes > InterceptionLimits.changeBytesMax }
}
