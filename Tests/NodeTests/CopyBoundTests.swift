import Catalog
import Items
import Messages
import Node
import Testing

/// Copies of a table pass through its feed, but the bounds of regions and streams count only changes.
@Suite struct CopyBoundTests {
  /// The second region is cut off, and has missed far more than its bound.
  private func behind(items: Int) throws -> TwoRegions {
    let test = try TwoRegions { $0.regionFeedBytesMax = 10_000 }
    try test.addReplica()
    #expect(test.run { test.isReplicated })
    test.isCut = true
    test.here.running.pauseReplication([ReplicationPause(table: nil, region: "r2")])
    test.put(0..<items)
    #expect(test.run { test.here.running.regionRefills == 1 })
    return test
  }

  private func streamRecords(_ test: TwoRegions) throws -> Int {
    let startedAtMs = try #require(test.here.running.catalog?.table(test.table)?.streamStartedAtMs)
    let read = StreamRead(table: test.table, startedAtMs: startedAtMs, start: .horizon, recordsMax: 1_000)
    guard case .stream(let page)? = test.here.ask(.stream(read)) else { throw TestFailure("A stream was not read.") }
    return page.records.count
  }

  private func restart(_ test: TwoRegions) throws {
    test.here.kill()
    try test.here.start(seed: 2)
    #expect(test.run { test.here.isServing })
  }

  @Test func aRefillWaitsForItsRegionAndCausesNoOther() throws {
    let test = try behind(items: 130)
    test.here.running.pauseReplication([])
    test.run(ticks: 350)
    #expect(test.here.running.regionRefills == 1)
    #expect(test.here.running.streamBytes(of: ShardID(1)) < 450_000, "The changes, and one slice of the copy.")
    try restart(test)
    test.run(ticks: 150)
    test.isCut = false
    #expect(test.run { test.here.running.regionLags.map(\.changes) == [0] })
    #expect(test.here.running.regionRefills == 0)
    let table = try #require(test.there.running.catalog?.table(named: "patients")).id
    for number in 0..<130 {
      let item = ItemWrite.item("i\(number)", [UInt8](repeating: 1, count: 2_000))
      #expect(test.there.ask(.read(table, "i\(number)")) == .item(item))
    }
  }

  @Test func skippedChangesArePendingUntilTheCopyHasArrived() throws {
    let test = try behind(items: 10)
    test.put(10..<20)
    test.run(ticks: 150)
    let lag = try #require(test.here.running.regionLags.first)
    #expect(test.here.running.regionRefills == 2 && lag.changes == 20 && lag.ageMs > 0)
    test.isCut = false
    test.here.running.pauseReplication([])
    #expect(test.run { test.here.running.regionLags.map(\.changes) == [0] })
  }

  @Test func aNewLeaderShowsAnUnfinishedCopyAsPending() throws {
    let test = try behind(items: 10)
    test.run(ticks: 5)
    try restart(test)
    #expect(test.here.running.regionLags.map(\.changes) == [1])
  }

  @Test(arguments: [false, true]) func aCopyPushesNoChangesOutOfTheStream(isForIndex: Bool) throws {
    let test = try TwoRegions { $0.streams.bytesMax = 30_000 }
    test.put(0..<10)
    if isForIndex {
      try test.alter {
        $0.attributes.append(IndexedTable.group)
        $0.indexes = IndexedTable.definition(["all"]).indexes
      }
    } else {
      try test.addReplica()
    }
    test.run(ticks: 250)
    try restart(test)
    test.run(ticks: 150)
    #expect(test.here.running.streamBytes(of: ShardID(1)) > 40_000)
    #expect(try streamRecords(test) == 10)
    // The bound still holds for changes, and the copy goes with the last change before it.
    test.put(10..<24)
    test.run(ticks: 250)
    #expect(try streamRecords(test) == 14)
    #expect(test.here.running.streamBytes(of: ShardID(1)) <= 30_000)
  }
}
