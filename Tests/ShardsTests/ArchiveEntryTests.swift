import Catalog
import Items
import Messages
import Shards
import Testing

/// Entries of deposed leaders and late probes reach the log in any order.
@Suite struct ArchiveEntryTests {
  private let shard: TestShard
  private let table: TableID = TestShard.table

  init() throws {
    shard = try TestShard()
    order(.run, number: 5)
  }

  private var progress: ArchiveProgress? { shard.machine.feed(of: table)?.archive }
  private var end: UInt64 { shard.machine.feedEnd(of: table) }

  private func order(_ duty: ArchiveDuty, number: UInt64) {
    shard.command(.entry(ArchiveOrder(table: table, id: ArchiveID("a\(number)"), number: number, duty: duty)))
  }

  private func advance(after: UInt64, number: UInt64 = 5) {
    shard.command(
      .entry(ArchiveAdvance(table: table, number: number, after: after, through: end, feedBytes: 0, weight: 1)))
  }

  private func completeBase(since: UInt64) {
    let base = ArchiveBase(name: "b", since: since, through: end, size: TableSize(), atMs: 0)
    shard.command(.entry(ArchiveBaseDone(table: table, number: 5, base: base)))
  }

  private func put() { shard.put(rowKey("p"), item("p")) }

  @Test func changesStayUntilAnUnbrokenChainHasThem() throws {
    put()
    let first = end
    put()
    advance(after: first)
    advance(after: 0, number: 4)
    try shard.flush()
    try shard.reopen()
    #expect(try shard.records().count == 2)
    advance(after: 0)
    #expect(try shard.records().isEmpty && progress?.cursor == end)
  }

  @Test func oldImagesAreKeptOnlyUntilAChainHasItsFirstBase() throws {
    put()
    put()
    completeBase(since: 0)
    put()
    #expect(try shard.records().map { $0.old != nil } == [false, true, false])
    shard.command(.entry(ArchiveGap(table: table, number: 5)))
    completeBase(since: 0)
    put()
    #expect(try progress?.newestBase == nil && shard.records().map { $0.old != nil } == [true])
  }

  @Test func aLateOrderDoesNotStartAStoppedArchive() throws {
    put()
    order(.stop, number: 5)
    try shard.flush()
    try shard.reopen()
    order(.run, number: 5)
    order(.run, number: 4)
    put()
    #expect(try shard.records().isEmpty && shard.machine.archive.tables.isEmpty)
    order(.run, number: 6)
    order(.stop, number: 5)
    put()
    #expect(try shard.records().count == 1)
  }

  /// A node sends the drop again if the answer is lost. The checksum must not depend on a restart after that.
  @Test(arguments: 1...2) func theFeedOfADroppedTableStaysUntilItsStreamIsGone(drops: Int) throws {
    let stream = StreamSettings(view: .newImage, startedAtMs: 1)
    shard.command(.configure(TableSettings(id: table, key: TestShard.key, version: 9, stream: stream)))
    put()
    for _ in 0..<drops { shard.command(.entry(DropKeepingStreams(table: table, atMs: 10))) }
    let sum = try shard.checksum()
    try shard.flush()
    try shard.reopen()
    #expect(try shard.checksum() == sum && shard.machine.orphans() == [.table(table)] && shard.records().count == 1)
    shard.command(.trim(try #require(try shard.machine.streams.nextTrim(of: table, beforeMs: 10))))
    try shard.flush()
    try shard.reopen()
    #expect(try shard.records().isEmpty && shard.machine.feed(of: table) == nil && shard.machine.hasDropped(table))
  }
}
