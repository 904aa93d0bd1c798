internal import Bytes

/// Walks the rows and tombstones of a ``SortedFile`` with `from` ≤ key < `to`, upwards or downwards.
final class SortedCursor {
  /// Valid until the cursor moves. The value is nil for a tombstone.
  private(set) var key: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
  private(set) var value: UnsafeRawBufferPointer?
  private(set) var isAtEnd: Bool = false

  private let file: SortedFile
  private let isReverse: Bool
  /// The exclusive upper bound going up, the inclusive lower bound going down.
  private let last: [UInt8]?
  private var buffer: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  private var block: Int = 0
  /// Where each row of the block begins.
  private var starts: [Int32] = []
  private var row: Int = 0

  init(_ file: SortedFile, from: [UInt8], to: [UInt8]?, reverse: Bool) throws(StoreError) {
    self.file = file
    isReverse = reverse
    last = reverse ? from : to
    starts.reserveCapacity(16)
    let first: [UInt8]? = reverse ? to : from
    try load(first.map(file.block(of:)) ?? file.blockCount - 1)
    row = first.map(rowsBelow) ?? starts.count
    if reverse { row -= 1 }
    try settle()
  }

  deinit { buffer.deallocate() }

  func advance() throws(StoreError) {
    row += isReverse ? -1 : 1
    try settle()
  }

  /// Moves to the neighbouring block if the row has left this one.
  private func settle() throws(StoreError) {
    if !starts.indices.contains(row) {
      let next: Int = block + (isReverse ? -1 : 1)
      isAtEnd = !(0..<file.blockCount).contains(next)
      if isAtEnd { return }
      try load(next)
      row = isReverse ? starts.count - 1 : 0
    }
    key = field(at: Int(starts[row]))
    let valueStart: Int = Int(starts[row]) + 4 + key.count
    value = length(at: valueStart) == SortedFile.tombstoneLength ? nil : field(at: valueStart)
    guard let last else { return }
    let order: Int32 = last.withUnsafeBytes { compareBytes(key, $0) }
    isAtEnd = isReverse ? order < 0 : order >= 0
  }

  private func rowsBelow(_ bound: [UInt8]) -> Int {
    bound.withUnsafeBytes { (bound: UnsafeRawBufferPointer) in
      starts.countBefore { compareBytes(field(at: Int($0)), bound) < 0 }
    }
  }

  private func load(_ block: Int) throws(StoreError) {
    let count: Int = file.bytes(ofBlock: block)
    if buffer.count < count {
      buffer.deallocate()
      buffer = .allocate(byteCount: count + count / 4, alignment: 16)
    }
    try file.read(block: block, into: UnsafeMutableRawBufferPointer(start: buffer.baseAddress, count: count))
    self.block = block
    guard findRows(end: count - file.place.trailerBytes) else {
      throw file.place.damaged(file.listing.number, "a row is longer than its block")
    }
  }

  private func findRows(end: Int) -> Bool {
    starts.removeAll(keepingCapacity: true)
    var offset: Int = 0
    while offset + 8 <= end {
      starts.append(Int32(offset))
      offset += 4 + Int(length(at: offset))
      guard offset + 4 <= end else { return false }
      let valueLength: UInt32 = length(at: offset)
      offset += 4 + (valueLength == SortedFile.tombstoneLength ? 0 : Int(valueLength))
    }
    return offset == end && !starts.isEmpty
  }

  private func length(at offset: Int) -> UInt32 {
    UInt32(bigEndian: buffer.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
  }

  private func field(at offset: Int) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: buffer.baseAddress! + offset + 4, count: Int(length(at: offset)))
  }
}
