import Bytes
import Messages
import Testing

@testable import Archive

@Suite struct CutTests {
  @Test(arguments: [(1, 1), (UInt64.max, 1), (1, UInt64.max / 2 + 1)] as [(UInt64, UInt64)])
  func numbersThatWouldOverflowAreDamage(through: UInt64, rows: UInt64) {
    let base: ArchiveBase = ArchiveBase(name: "b", since: 0, through: through, size: TableSize(rows: rows), atMs: 1)
    let parts: [Cut.Part] = [0...9, 10...UInt64.max].map {
      Cut.Part(shard: ShardID(1), hashes: $0, base: base, position: 1)
    }
    var writer: ByteWriter = ByteWriter()
    Cut(fromMs: 1, untilMs: 1, parts: parts).encode(into: &writer)
    var reader: ByteReader = ByteReader(writer.bytes)
    #expect(((try? Cut(from: &reader)) != nil) == (through == 1 && rows == 1))
  }
}
