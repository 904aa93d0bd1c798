/// Appends text to memory that was reserved for it. It stops the process rather than write beyond that.
struct ReservedText {
  private let room: UnsafeMutableRawBufferPointer
  private(set) var count: Int = 0

  init(_ room: UnsafeMutableRawBufferPointer) { self.room = room }

  /// The next bytes, for the caller to fill.
  @inline(__always) mutating func take(_ bytes: Int) -> UnsafeMutableRawBufferPointer {
    precondition(bytes <= room.count - count, "A text fits into the memory that was reserved for it.")
    defer { count += bytes }
    return UnsafeMutableRawBufferPointer(start: room.baseAddress! + count, count: bytes)
  }

  @inline(__always) mutating func add(_ text: StaticString) {
    add(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  mutating func add(bytes: [UInt8]) { bytes.withUnsafeBytes { add($0) } }

  mutating func add(string: String) {
    var string: String = string
    string.withUTF8 { add(UnsafeRawBufferPointer($0)) }
  }

  mutating func add(number: UInt32) {
    var (length, limit): (Int, UInt64) = (1, 10)
    while UInt64(number) >= limit { (length, limit) = (length + 1, limit * 10) }
    let digits: UnsafeMutableRawBufferPointer = take(length)
    var rest: UInt32 = number
    for place: Int in (0..<length).reversed() {
      digits[place] = UInt8(ascii: "0") + UInt8(rest % 10)
      rest /= 10
    }
  }

  @inline(__always) private mutating func add(_ bytes: UnsafeRawBufferPointer) {
    take(bytes.count).copyMemory(from: bytes)
  }
}
