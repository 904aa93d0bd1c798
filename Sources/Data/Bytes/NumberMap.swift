/// A dictionary for keys that this process counts up itself, such as the numbers of requests.
///
/// Nobody else chooses the keys, so a multiplication is hash enough. The order of ``keys`` and ``values`` is arbitrary.
public struct NumberMap<Value> {
  @usableFromInline typealias Slot = (key: UInt64, value: Value)

  /// Open addressing with linear probing. The number of slots is a power of two, and half of them at least are empty.
  @usableFromInline var slots: ContiguousArray<Slot?> = ContiguousArray(repeating: nil, count: 16)
  @usableFromInline var used: Int = 0

  @inlinable public init() {}

  @inlinable public var count: Int { used }
  @inlinable public var keys: [UInt64] { slots.compactMap { $0?.key } }
  @inlinable public var values: [Value] { slots.compactMap { $0?.value } }

  @inlinable public subscript(key: UInt64) -> Value? {
    get { slots[place(of: key)]?.value }
    set {
      if let newValue { set(key, newValue) } else { _ = removeValue(forKey: key) }
    }
  }

  @inlinable public mutating func removeValue(forKey key: UInt64) -> Value? {
    var hole: Int = place(of: key)
    guard let removed: Slot = slots[hole].take() else { return nil }
    used -= 1
    // Entries behind the hole move up, unless they would pass their own first place.
    let mask: Int = slots.count - 1
    var next: Int = (hole + 1) & mask
    while let key: UInt64 = slots[next]?.key {
      if (next - firstPlace(of: key)) & mask >= (next - hole) & mask {
        slots.swapAt(hole, next)
        hole = next
      }
      next = (next + 1) & mask
    }
    return removed.value
  }

  @inlinable mutating func set(_ key: UInt64, _ value: Value) {
    if 2 * (used + 1) > slots.count { grow() }
    let place: Int = place(of: key)
    if slots[place] == nil { used += 1 }
    slots[place] = (key, value)
  }

  @inlinable mutating func grow() {
    let old: ContiguousArray<Slot?> = slots
    slots = ContiguousArray(repeating: nil, count: 2 * old.count)
    for case let slot? in old { slots[place(of: slot.key)] = slot }
  }

  /// Where the key is, or would be put.
  @inlinable func place(of key: UInt64) -> Int {
    var place: Int = firstPlace(of: key)
    while let other: UInt64 = slots[place]?.key, other != key { place = (place + 1) & (slots.count - 1) }
    return place
  }

  @inlinable func firstPlace(of key: UInt64) -> Int {
    Int(truncatingIfNeeded: (key &* 0x9E37_79B9_7F4A_7C15) &>> UInt64(64 - slots.count.trailingZeroBitCount))
  }
}
