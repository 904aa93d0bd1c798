internal import NIOCore

/// Writes a BSON document: its length, each member as type, name and value, and a zero. Integers are little-endian.
struct BSONWriter {
  private var bytes: [UInt8] = []

  static func document(_ members: (inout Self) -> Void) -> [UInt8] {
    var writer = Self()
    writer.bytes.reserveCapacity(768)
    writer.enclose(members)
    return writer.bytes
  }

  mutating func text(_ name: String, _ value: some Collection<UInt8>) {
    begin(0x02, name)
    append(value.count + 1)
    bytes += value
    bytes.append(0)
  }

  mutating func integer(_ name: String, _ value: Int) {
    begin(0x10, name)
    append(value)
  }

  mutating func flag(_ name: String) {
    begin(0x08, name)
    bytes.append(1)
  }

  mutating func document(_ name: String, _ members: (inout Self) -> Void) {
    begin(0x03, name)
    enclose(members)
  }

  mutating func documents(_ name: String, count: Int, _ members: (inout Self, Int) -> Void) {
    begin(0x04, name)
    enclose { list in
      for place in 0..<count { list.document(String(place)) { members(&$0, place) } }
    }
  }

  private mutating func begin(_ type: UInt8, _ name: String) {
    bytes.append(type)
    bytes += name.utf8
    bytes.append(0)
  }

  private mutating func append(_ value: Int) { withUnsafeBytes(of: Int32(value).littleEndian) { bytes += $0 } }

  private mutating func enclose(_ members: (inout Self) -> Void) {
    let start = bytes.count
    append(0)
    members(&self)
    bytes.append(0)
    bytes.withUnsafeMutableBytes {
      $0.storeBytes(of: Int32($0.count - start).littleEndian, toByteOffset: start, as: Int32.self)
    }
  }
}

extension ByteBuffer {
  /// Reads the next member of a BSON document whose length was read. Nil at its end, or at a type that no answer has.
  mutating func readBSONMember() -> (name: String, value: ByteBuffer)? {
    guard let type: UInt8 = readInteger(), let name = readNullTerminatedString() else { return nil }
    let stated = Int(getInteger(at: readerIndex, endianness: .little, as: UInt32.self) ?? 0)
    let length: Int? =
      switch type {
      case 0x01, 0x09, 0x11, 0x12: 8
      case 0x02: 4 + stated
      case 0x03, 0x04: stated
      case 0x07: 12
      case 0x08: 1
      case 0x10: 4
      default: nil
      }
    return length.flatMap { readSlice(length: $0) }.map { (name, $0) }
  }

  /// Whether this value of a number or a flag is other than zero.
  var isBSONTrue: Bool { readableBytesView.contains { $0 != 0 } }
}
