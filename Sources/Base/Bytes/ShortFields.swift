/// A few numbers on their way into a ``ByteWriter``. They are gathered on the stack, because each append to an array checks
/// its capacity and its owners.
public struct ShortFields {
  @usableFromInline let room: UnsafeMutableRawBufferPointer
  @usableFromInline var used: Int = 0

  @inlinable static var bytesMax: Int { 96 }

  @inlinable init(_ room: UnsafeMutableRawBufferPointer) { self.room = room }

  @inlinable @inline(__always) public mutating func u8(_ value: UInt8) { fixed(value) }

  /// Big-endian.
  @inlinable @inline(__always) public mutating func fixed<Value: FixedWidthInteger & BitwiseCopyable>(_ value: Value) {
    precondition(used &+ MemoryLayout<Value>.size <= Self.bytesMax, "Short fields fit into their room.")
    room.storeBytes(of: value.bigEndian, toByteOffset: used, as: Value.self)
    used &+= MemoryLayout<Value>.size
  }

  @inlinable @inline(__always) public mutating func varint(_ value: UInt64) {
    var rest: UInt64 = value
    while rest >= 0x80 {
      u8(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest &>>= 7
    }
    u8(UInt8(truncatingIfNeeded: rest))
  }

  @inlinable @inline(__always) public mutating func count(_ value: Int) { varint(UInt64(value)) }
}

extension ByteWriter {
  /// Appends up to 96 bytes of numbers in one step. It is for encoders that run for each request.
  @inlinable @inline(__always) public mutating func fields(_ write: (inout ShortFields) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: ShortFields.bytesMax, alignment: 1) {
      var fields: ShortFields = ShortFields($0)
      write(&fields)
      raw(UnsafeRawBufferPointer(start: $0.baseAddress, count: fields.used))
    }
  }
}
