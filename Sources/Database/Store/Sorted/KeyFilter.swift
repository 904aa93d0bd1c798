internal import Bytes

/// A Bloom filter that says whether a file may hold a key. It is wrong for about one in 200 absent keys.
///
/// All bits of a key lie in one line of 64 bytes, so a look costs one miss of the processor's cache.
struct KeyFilter {
  private(set) var bytes: [UInt8]

  private static let lineBytes: Int = 64
  private static let bitsPerKey: Int = 12
  private static let bitsSetPerKey: UInt64 = 6

  init(keys: Int) {
    let lines: Int = keys * Self.bitsPerKey / (8 * Self.lineBytes) + 1
    bytes = [UInt8](repeating: 0, count: lines * Self.lineBytes)
  }

  init(stored: [UInt8]) throws(MalformedBytes) {
    guard !stored.isEmpty, stored.count % Self.lineBytes == 0 else { throw MalformedBytes("a filter has a wrong size") }
    bytes = stored
  }

  static func hash(_ key: UnsafeRawBufferPointer) -> UInt64 { Hash64.hash(key) }

  mutating func add(_ hash: UInt64) {
    let line: Int = line(of: hash)
    for number: UInt64 in 0..<Self.bitsSetPerKey {
      let bit: Int = Self.bit(number, of: hash)
      bytes[line + bit >> 3] |= 1 &<< UInt8(bit & 7)
    }
  }

  func mayHold(_ hash: UInt64) -> Bool {
    let line: Int = line(of: hash)
    for number: UInt64 in 0..<Self.bitsSetPerKey {
      let bit: Int = Self.bit(number, of: hash)
      if bytes[line + bit >> 3] & (1 &<< UInt8(bit & 7)) == 0 { return false }
    }
    return true
  }

  private func line(of hash: UInt64) -> Int {
    Int(hash.multipliedFullWidth(by: UInt64(bytes.count / Self.lineBytes)).high) * Self.lineBytes
  }

  /// The hash's high bits choose the line. The product mixes its low bits into those that are taken here.
  private static func bit(_ number: UInt64, of hash: UInt64) -> Int {
    Int((hash &* 0x9E37_79B9_7F4A_7C15) &>> (55 - 9 * number) & 511)
  }
}
