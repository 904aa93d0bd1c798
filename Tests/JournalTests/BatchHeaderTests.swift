import Bytes
import Raft
import Testing

@testable import Journal

@Suite struct BatchHeaderTests {
  @Test(arguments: [0, 1, 127, 128, 300]) func itsLengthIsKnownBeforeItIsWritten(count: Int) throws {
    let numbers: [UInt32] = [0, 127, 128, 16_383, 16_384, .max]
    let groups = (0..<count).map { GroupID(numbers[$0 % numbers.count]) }
    let bytes = BatchHeader.encoded(oldest: 7, groups: groups, recordBytes: 1_000)
    #expect(bytes.count == BatchHeader.bytes(groups: groups))
    var reader = ByteReader(bytes)
    let expected = BatchHeader(payloadBytes: UInt32(bytes.count + 1_000), oldest: 7, groups: groups)
    #expect(try BatchHeader(from: &reader) == expected)
  }
}
