import Environment
import Raft
import SimulatedDisk
import Testing

@testable import Store

extension StoreWorld {
  var edition: UInt64 { store.sortedState.edition }

  @discardableResult func compact() -> StoreError? {
    let compaction = StoreCompaction(of: store)
    while let job = step(of: compaction) {
      if let error = run(job) { return error }
    }
    #expect(compaction.isDone)
    return nil
  }

  func step(of compaction: StoreCompaction) -> StoreJob? {
    compaction.nextJob(metadata: Self.metadata(store.applied.index))
  }

  /// Applies one entry.
  fileprivate mutating func change(_ body: (inout StoreWorld, inout Rows) throws -> Void) rethrows {
    var next = rows
    try body(&self, &next)
    history.append(next)
    store.advance(to: position(UInt64(history.count - 1)))
  }

  fileprivate mutating func limit(_ body: (inout SortedFileLimits) -> Void) throws {
    body(&configuration.sorted)
    store.close()
    try reopen()
  }

  fileprivate mutating func remove(prefix: UInt8) {
    while let job = store.deleteRange(from: [prefix], to: [prefix + 1]), run(job) == nil, job.hasMore {}
    history[history.count - 1] = rows.filter { $0.key.first != prefix }
  }
}

extension SimulatedDisk {
  fileprivate var databases: [String] { paths.filter { $0.hasSuffix(".db") } }

  fileprivate func paths(with text: [UInt8]) -> [String] { paths.filter { content($0)?.firstRange(of: text) != nil } }
}

@Suite struct RewriteTests {
  private let disk = SimulatedDisk()

  /// Its sorted files are large enough for a rewrite.
  private func prepare(_ disk: SimulatedDisk, seed: UInt64 = 11, isEncrypted: Bool = false) throws -> StoreWorld {
    var world = try StoreWorld.withSortedFiles(disk, seed: seed, isEncrypted: isEncrypted)
    try world.limit { ($0.rewriteDatabaseFactorMax, $0.freePagesBytesMin, $0.stepBytes) = (1_000, 8 << 10, 16 << 10) }
    world.flushSorted(entries: 6)
    world.run(world.store.checkpoint())
    return world
  }

  @Test(arguments: UInt64(1)...8) func agreesWithADictionaryThroughCompactionsViewsAndCrashes(seed: UInt64) throws {
    var world = try prepare(disk, seed: seed, isEncrypted: seed % 2 == 0)
    var compaction = StoreCompaction(of: world.store)
    var held: (view: StoreView, rows: Rows)?
    for _ in 0..<120 {
      let (step, durable) = (world.random.below(40), world.store.durable)
      if step >= 36, let (view, rows) = held.take() {
        #expect(try world.all { try view.scan(from: [], to: nil, reverse: $0, $1) } == rows)
        view.close()
      }
      if step >= 38 {
        if step == 38 { disk.kill() } else { disk.crash(&world.random) }
        try world.reopen()
        #expect(world.store.applied >= durable && disk.databases.count == 1)
      }
      if step >= 38 || compaction.isDone { compaction = StoreCompaction(of: world.store) }
      world.apply(1)
      let job =
        switch step {
        case 0..<7: world.flushJob()
        case 7..<9: world.store.spill()
        case 9..<14: world.store.merge(all: true)
        default: world.step(of: compaction)
        }
      // The loop hears of a job only after its end.
      try job?.run()
      held = try held ?? (world.store.view(), world.rows)
      if step % 4 == 0 { try world.check() }
      if let job { world.store.completed(job, error: nil) }
    }
    try world.check()
    #expect(world.edition >= 2)
  }

  @Test(arguments: [false, true]) func aStopAtEveryPointLeavesAWholeState(losesPower: Bool) throws {
    for changes in 0..<1_000 {
      let disk = SimulatedDisk()
      var world = try prepare(disk, isEncrypted: losesPower && changes % 2 == 0)
      let durable = world.store.durable
      disk.stop(afterChanges: changes)
      let error = world.compact()
      var random = SeededRandom(seed: UInt64(changes))
      if losesPower { disk.crash(&random) } else { disk.kill() }
      try world.reopen()
      #expect(world.store.applied == durable && disk.databases.count == 1)
      try world.check("after \(changes) changes")
      if error == nil { return #expect(changes > 20 && world.edition > 0) }
    }
    Issue.record("The compaction never ended.")
  }

  @Test(arguments: [DiskError.Kind.noSpace, .inputOutput])
  func aFailedWriteOrRenameLosesNothing(kind: DiskError.Kind) throws {
    var world = try prepare(disk)
    for failing in 0..<1_000 {
      var left = failing
      disk.beforeOperation = { (operation) throws(DiskError) in
        switch operation {
        case .write, .rename: left -= 1
        default: return
        }
        if left == -1 { throw DiskError(kind, "it fails") }
      }
      let error = world.compact()
      disk.beforeOperation = nil
      try world.check()
      guard let error else { return #expect(failing > 20) }
      #expect(!error.isDamage)
      if error.kind != .syncFailed { #expect(world.run(world.store.checkpoint()) == nil && disk.databases.count == 1) }
      if error.kind == .syncFailed || failing % 3 == 0 {
        disk.crash(&world.random)
        try world.reopen()
      }
    }
    Issue.record("The compaction never ended.")
  }

  @Test func onlyShortSpaceOrALargeDatabaseMergeInPlace() throws {
    for reason in 0..<3 {
      var world = try prepare(SimulatedDisk())
      if reason == 1 { try world.limit { $0.freeDiskBytes = { 1 << 10 } } }
      if reason == 2 { try world.limit { $0.rewriteDatabaseFactorMax = 1 } }
      world.mergeAll()
      #expect(world.store.sortedFileCount == 0 && world.edition == (reason == 0 ? 1 : 0))
      try world.check()
    }
  }

  @Test func withoutRoomNeitherACompactionNorACopyBegins() throws {
    var world = try prepare(disk)
    try world.limit { $0.freeDiskBytes = { 1 << 10 } }
    #expect(world.compact()?.kind == .noSpace)
    let child = try ShardStore.open(disk: disk, directory: "/node/shard-2", configuration: world.configuration)
    let copy = StoreCopy(of: world.store, into: child, below: [0xFE]) { _ in true }
    let error = #expect(throws: StoreError.self) { try copy.step(world.store.view(), bytesMax: 100)() }
    #expect(error?.kind == .noSpace && disk.databases.count == 2)
  }

  @Test func removedRangesGiveTheirSpaceBackAlsoDuringARewrite() throws {
    var world = try prepare(disk)
    let before = world.store.dataBytes
    world.run(world.store.merge(all: true))
    #expect(disk.databases.count == 2)
    for prefix in UInt8(0)...2 { world.remove(prefix: prefix) }
    while let job = world.store.merge(all: false) { try #require(world.run(job) == nil) }
    world.run(world.store.checkpoint())
    #expect(disk.databases.map { disk.content($0)?.count } == [world.store.dataBytes])
    #expect(world.store.dataBytes < before / 3)
    try world.check()
  }

  @Test(arguments: [false, true]) func aSnapshotIsBuiltBesideARewrite(isInstalled: Bool) throws {
    var world = try prepare(disk)
    world.run(world.store.merge(all: true))
    let builder = try SnapshotBuilder(disk: disk, directory: StoreWorld.directory, configuration: world.configuration)
    try builder.add(world.store.view().chunk(after: nil, bytesMax: 1 << 20))
    world.mergeAll()
    try builder.finish(position: world.store.applied, metadata: world.store.metadata)
    try isInstalled ? builder.install() : builder.abandon()
    disk.crash(&world.random)
    try world.reopen()
    #expect(disk.databases == [StoreWorld.directory + (isInstalled ? "/shard.2.db" : "/shard.1.1.db")])
    try world.check()
  }

  @Test(arguments: [false, true]) func noFileKeepsDeletedText(keepsOtherStrands: Bool) throws {
    var world = try prepare(disk)
    let text = Array("a deleted patient".utf8)
    world.change { world, rows in
      world.put(text, text, &rows)
      world.put(StoreWorld.queueKey(0, world.history.count), text, &rows)
      world.put(StoreWorld.queueKey(1, world.history.count), [1], &rows)
    }
    world.compact()
    #expect(disk.paths(with: text).count == 2)
    try world.change { world, rows in
      world.store.delete(text)
      rows[text] = nil
      for strand in UInt8(0)...(keepsOtherStrands ? 0 : 2) { try world.trim(strand, below: world.history.count, &rows) }
    }
    #expect(world.compact() == nil && disk.paths(with: text).isEmpty)
    #expect(disk.paths.contains { $0.contains("-rows-") } == keepsOtherStrands)
    world.flushSorted(entries: 10)
    disk.kill()
    try world.reopen()
    try world.check()
  }

  @Test func rowsThatWouldWasteOverflowPagesGetLargerPages() throws {
    var world = try StoreWorld(disk, seed: 1, pageBytes: 8_192)
    world.change { world, rows in
      for key in UInt8(0)..<200 { world.put([9, key], [UInt8](repeating: key, count: 2_200), &rows) }
    }
    #expect(world.compact() == nil && world.store.fileBytes < 200 * 2_200 * 3 / 2)
    disk.crash(&world.random)
    try world.reopen()
    try world.check()
  }
}
