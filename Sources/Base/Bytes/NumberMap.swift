/// A dictionary for keys that this process counts up itself, such as the numbers of requests.
///
/// Nobody else chooses the keys, so a multiplication is hash enough. The order of ``keys`` and ``values`` is arbitrary.
public struct NumberMap<Value> {
  /// Open addressing with linear probing. The number of places is a power of two, and half of them at least are empty.
  /// A search reads only the keys, so it copies no value.
  @usableFromInline var placedKeys: ContiguousArray<UInt64?> = ContiguousArray(repeating: nil, count: 16)
  @usableFromInline var placedValues: ContiguousArray<Value?> = ContiguousArray(repeating: nil, count: 16)
  @usableFromInline var used: Int = 0

  @inlinable public init() {}

  @inlinable public var count: Int { used }
  @inlinable public var keys: [UInt64] { placedKeys.compactMap { $0 } }
  @inlinable public var values: [Value] { placedValues.compactMap { $0 } }

  @inlinable public subscript(key: UInt64) -> Value? {
    get { placedValues[place(of: key)] }
    set {
      if let newValue { set(key, newValue) } else { _ = removeValue(forKey: key) }
    }
  }

  @inlinable public mutating func removeValue(forKey key: UInt64) -> Value? {
    var hole: Int = place(of: key)
    guard placedKeys[hole].take() != nil else { return nil }
    let removed: Value? = placedValues[hole].take()
    used -= 1
    // Entries behind the hole move up, unless they would pass their own first place.
    let mask: Int = placedKeys.count - 1
    var next: Int = (hole + 1) & mask
    while let key: UInt64 = placedKeys[next] {
      if (next - firstPlace(of: key)) & mask >= (next - hole) & mask {
        placedKeys.swapAt(hole, next)
        placedValues.swapAt(hole, next)
        hole = next
      }
      next = (next + 1) & mask
    }
    return removed
  }

  @inlinable mutating func set(_ key: UInt64, _ value: Value) {
    if 2 * (used + 1) > placedKeys.count { grow() }
    let place: Int = place(of: key)
    if placedKeys[place] == nil { used += 1 }
    placedKeys[place] = key
    placedValues[place] = value
  }

  @inlinable mutating func grow() {
    let old: NumberMap = self
    placedKeys = ContiguousArray(repeating: nil, count: 2 * old.placedKeys.count)
    placedValues = ContiguousArray(repeating: nil, count: placedKeys.count)
    for case (let key?, let value) in zip(old.placedKeys, old.placedValues) {
      let place: Int = place(of: key)
      placedKeys[place] = key
      placedValues[place] = value
    }
  }

  /// Where the key is, or would be put.
  @inlinable func place(of key: UInt64) -> Int {
    var place: Int = firstPlace(of: key)
    while let other: UInt64 = placedKeys[place], other != key { place = (place + 1) & (placedKeys.count - 1) }
    return place
  }

  @inlinable func firstPlace(of key: UInt64) -> Int {
    Int(truncatingIfNeeded: (key &* 0x9E37_79B9_7F4A_7C15) &>> UInt64(64 - placedKeys.count.trailingZeroBitCount))
  }
}
