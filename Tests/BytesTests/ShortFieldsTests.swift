import Bytes
import Testing

@Suite struct ShortFieldsTests {
  /// Both sides of every power of two.
  private static let values: [UInt64] =
    (0..<64).map { UInt64(1) << $0 }.flatMap { (power: UInt64) in [power - 1, power] } + [UInt64.max]

  @Test func aReaderFindsWhatWasWritten() throws {
    var writer = ByteWriter()
    for value in Self.values {
      writer.fields {
        $0.u8(UInt8(truncatingIfNeeded: value))
        $0.varint(value)
        $0.fixed(value)
        $0.fixed(UInt32(truncatingIfNeeded: value))
      }
    }
    var reader = ByteReader(writer.bytes)
    for value in Self.values {
      #expect(try reader.u8() == UInt8(truncatingIfNeeded: value))
      #expect(try reader.varint() == value)
      #expect(try reader.u64() == value)
      #expect(try reader.u32() == UInt32(truncatingIfNeeded: value))
    }
    #expect(reader.isAtEnd)
  }

  @Test func theWholeRoomCanBeUsed() {
    var writer = ByteWriter()
    writer.fields { fields in for number in UInt8(0)..<96 { fields.u8(number) } }
    #expect(writer.bytes == Array(0..<96))
  }
}
