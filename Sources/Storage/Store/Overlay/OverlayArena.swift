/// The memory that holds the keys and values of an ``OverlayTree``. Rows lie in large blocks in the order of their arrival,
/// and are all freed together.
///
/// Rows that are allocated one by one leave holes all over the heap when a flush frees them. Later allocations then miss the
/// processor's cache.
///
/// One thread adds rows. Other threads may read the rows that were there when they got their copy of the tree.
final class OverlayArena {
  private var blocks: [UnsafeMutableRawPointer] = []
  /// The unused part of the newest shared block.
  private var next: UnsafeMutableRawPointer?
  private var freeBytes: Int = 0

  private static let blockBytes: Int = 64 << 10
  /// A longer row gets a block of its own, so little of a shared block stays unused.
  private static let sharedRowBytesMax: Int = 4 << 10

  deinit { for block: UnsafeMutableRawPointer in blocks { block.deallocate() } }

  /// Copies a row. The entry is valid as long as the arena. A value of nil is a tombstone.
  func add(_ key: OverlayKey, _ value: UnsafeRawBufferPointer?) -> OverlayEntry {
    let keyCount: Int = key.bytes.count
    let start: UnsafeMutableRawPointer = take(keyCount + (value?.count ?? 0))
    UnsafeMutableRawBufferPointer(start: start, count: keyCount).copyMemory(from: key.bytes)
    var entry: OverlayEntry = OverlayEntry(key.moved(to: start))
    entry.overwrite(with: value)
    return entry
  }

  private func take(_ count: Int) -> UnsafeMutableRawPointer {
    if count > Self.sharedRowBytesMax { return allocate(count) }
    if next == nil || count > freeBytes { (next, freeBytes) = (allocate(Self.blockBytes), Self.blockBytes) }
    let start: UnsafeMutableRawPointer = next!
    (next, freeBytes) = (start + count, freeBytes - count)
    return start
  }

  private func allocate(_ count: Int) -> UnsafeMutableRawPointer {
    let block: UnsafeMutableRawPointer = .allocate(byteCount: count, alignment: 1)
    blocks.append(block)
    return block
  }
}

/// A row in an ``OverlayArena``. Its value lies right after its key.
struct OverlayEntry {
  let key: OverlayKey
  /// Negative for a tombstone.
  private var valueCount: Int32 = -1

  fileprivate init(_ key: OverlayKey) { self.key = key }

  /// Nil for a tombstone.
  var value: UnsafeRawBufferPointer? {
    valueCount < 0 ? nil : UnsafeRawBufferPointer(start: valueStart, count: Int(valueCount))
  }

  var valueBytes: Int { max(Int(valueCount), 0) }
  var bytes: Int { key.bytes.count + valueBytes }

  var lookup: OverlayLookup { value.map { .value([UInt8](copying: $0)) } ?? .deleted }

  /// The arena must have room for the value here, and no other tree may have this entry.
  mutating func overwrite(with value: UnsafeRawBufferPointer?) {
    valueCount = value.map { Int32($0.count) } ?? -1
    guard let value else { return }
    UnsafeMutableRawBufferPointer(start: UnsafeMutableRawPointer(mutating: valueStart), count: value.count)
      .copyMemory(from: value)
  }

  private var valueStart: UnsafeRawPointer { key.bytes.baseAddress! + key.bytes.count }
}
