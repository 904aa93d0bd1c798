internal import Bytes
internal import Items
internal import Messages
internal import Store

/// The keys of one table's items, in the order in which they expire. Each item with a time has one row:
///
/// ```
/// reserved table (u32) | generation (u32) | second (u64) | the item's row key   →   1 (u8)
/// ```
final class ExpiryIndex {
  static let itemKeyOffset = 16
  /// A search looks so many seconds ahead, and the next one waits as long unless a row is due.
  private static let lookaheadSeconds: UInt64 = 10

  /// A shard never uses one twice, because the rows of an earlier index may not be gone yet.
  let generation: UInt32
  let attribute: [UInt8]
  /// The items from this key on may lack their rows; nil when the index is complete.
  var unfilled: [UInt8]?
  /// This replica knows that no row lies between these keys. So a search does not pass the same deleted rows again.
  private var gap: (lower: [UInt8], upper: [UInt8]) = ([], [])

  init(generation: UInt32, attribute: [UInt8], unfilled: [UInt8]?) {
    self.generation = generation
    self.attribute = attribute
    self.unfilled = unfilled
  }

  var rows: RowRange { .part(generation, of: .expiries) }

  /// Follows the change of an item, in the same entry.
  func change(_ key: RowKey, from old: EncodedItem?, to new: EncodedItem?, in store: ShardStore) throws {
    let before = try old?.expirySecond(by: attribute)
    let after = try new?.expirySecond(by: attribute)
    guard before != after else { return }
    if let before { store.delete(row(before, key.bytes)) }
    guard let after else { return }
    let added = row(after, key.bytes)
    store.put(added, [1])
    if added.lexicographicallyPrecedes(gap.upper), !added.lexicographicallyPrecedes(gap.lower) { gap.upper = added }
  }

  /// False if surely no item expires in these seconds. It reads nothing.
  func mayHaveRows(in seconds: Range<UInt64>) -> Bool {
    start(at: seconds.lowerBound).lexicographicallyPrecedes(row(seconds.upperBound))
  }

  /// Visits the keys of the items that expire in these seconds, earliest first.
  func search(_ seconds: Range<UInt64>, in store: ShardStore, _ visit: (RowKey) throws -> ScanStep) throws {
    guard mayHaveRows(in: seconds) else { return }
    let end = row(seconds.upperBound)
    let horizon = row(seconds.upperBound + Self.lookaheadSeconds)
    var first: [UInt8]?
    try store.scan(from: start(at: seconds.lowerBound), to: horizon) { key, _ in
      first = first ?? key
      return key.lexicographicallyPrecedes(end) ? try visit(RowKey(bytes: Array(key[Self.itemKeyOffset...]))) : .stop
    }
    gap = (row(seconds.lowerBound), first ?? horizon)
  }

  private func start(at second: UInt64) -> [UInt8] {
    let key = row(second)
    return key.lexicographicallyPrecedes(gap.upper) && !key.lexicographicallyPrecedes(gap.lower) ? gap.upper : key
  }

  private func row(_ second: UInt64, _ key: [UInt8] = []) -> [UInt8] {
    var writer = ByteWriter(capacity: Self.itemKeyOffset + key.count)
    writer.table(.expiries)
    writer.u32(generation)
    writer.u64(second)
    writer.bytes += key
    return writer.bytes
  }
}

extension EncodedItem {
  /// The attribute's Number, rounded up; nil if no clock will ever show it.
  fileprivate func expirySecond(by attribute: [UInt8]) throws(MalformedBytes) -> UInt64? {
    guard case .number(let time)? = try value(named: attribute), !time.isNegative, time < Number(1 << 40),
      let near = time.integer ?? Double(time.description).map({ Int($0) })
    else { return nil }
    return UInt64(Number(near) < time ? near + 1 : near)
  }
}
