import Environment
import Raft
import SimulatedDisk
import Synchronization
import Testing

@testable import Store

extension StoreWorld {
  /// A store with 250 keys in its database, whose later flushes write sorted files of many blocks.
  static func withSortedFiles(_ disk: SimulatedDisk, seed: UInt64, isEncrypted: Bool = false) throws -> StoreWorld {
    var world = try isEncrypted ? TestCipher.during { try StoreWorld(disk, seed: seed) } : StoreWorld(disk, seed: seed)
    var limits = SortedFileLimits()
    (limits.flushBytesMin, limits.filesMax, limits.tombstoneWeight) = (0, 3, 100)
    (limits.blockBytes, limits.stepBytes) = (1 << 10, 6 << 10)
    world.configuration.sorted = limits
    world.keyCount = 250
    world.valueBytesMax = 400
    world.store.close()
    try world.reopen()
    world.apply(120)
    world.run(world.flushJob())
    world.run(world.store.checkpoint())
    return world
  }

  @discardableResult mutating func flushSorted(entries: Int) -> StoreError? {
    apply(entries)
    return run(flushJob())
  }

  func mergeAll() {
    while let job = store.merge(all: true) {
      guard run(job) == nil else { return }
    }
    run(store.checkpoint())
  }
}

extension SimulatedDisk {
  fileprivate var sortedPaths: [String] { paths.filter { $0.contains("-sorted-") } }
}

@Suite struct SortedFileTests {
  @Test(arguments: UInt64(1)...12) func agreesWithADictionaryThroughMergesViewsAndCrashes(seed: UInt64) throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: seed, isEncrypted: seed % 4 == 0)
    var held: (view: StoreView, rows: Rows)?
    var filesSeen = 0
    for _ in 0..<70 {
      let step = world.random.below(14)
      if step >= 11, let (view, rows) = held.take() {
        #expect(try world.all { try view.scan(from: [], to: nil, reverse: $0, $1) } == rows)
        for (key, value) in rows { #expect(try view.get(key) == value) }
        view.close()
      }
      let durable = world.store.durable
      switch step {
      case 0...4: #expect(world.flushSorted(entries: 1 + Int(world.random.below(8))) == nil)
      case 5: #expect(world.run(world.store.mergeWhileIdle()) == nil)
      case 6...7: #expect(world.run(world.store.merge(all: world.random.chance(1, in: 8))) == nil)
      case 8, 9: #expect(world.run(world.store.checkpoint()) == nil)
      case 10, 11: held = try held ?? (world.store.view(), world.rows)
      default:
        if step == 12 { disk.kill() } else { disk.crash(&world.random) }
        try world.reopen()
        #expect(world.store.applied >= durable)
        #expect(disk.sortedPaths.count == world.store.sortedFileCount, "A start removes the files that nothing lists.")
      }
      filesSeen = max(filesSeen, world.store.sortedFileCount)
      try world.check()
    }
    #expect(filesSeen >= 2)
  }

  @Test func scansKeepTheirBounds() throws {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 5)
    for _ in 0..<3 { world.flushSorted(entries: 12) }
    world.apply(10)
    #expect(world.store.sortedFileCount == 3)
    for _ in 0..<150 {
      let from = world.anyBound()
      let to = world.random.chance(1, in: 5) ? nil : world.anyBound()
      let found = try world.all { try world.store.scan(from: from, to: to, reverse: $0, $1) }
      let wanted = world.rows.filter { row in
        !row.key.lexicographicallyPrecedes(from) && (to.map { row.key.lexicographicallyPrecedes($0) } ?? true)
      }
      #expect(found == wanted)
    }
  }

  /// The loop hears of a job only after its commit.
  @Test func readsAreRightBetweenACommitAndItsReport() throws {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 6)
    for round in 0..<30 {
      world.apply(4)
      let job = try #require(world.store.merge(all: round % 7 == 0) ?? world.flushJob())
      try job.run()
      try world.check()
      let view = try world.store.view()
      world.store.completed(job, error: nil)
      #expect(try world.all { try view.scan(from: [], to: nil, reverse: $0, $1) } == world.rows)
      view.close()
    }
  }

  @Test func flushesAloneKeepTheFilesFewAndSmall() throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: 8)
    for _ in 0..<150 {
      world.flushSorted(entries: 3)
      world.run(world.store.checkpoint())
      let bytes = disk.sortedPaths.reduce(0) { $0 + (disk.content($1)?.count ?? 0) }
      #expect(bytes <= 2 * world.store.openWriter.databaseBytes)
      #expect(world.store.sortedFileCount <= 20)
    }
    world.mergeAll()
    #expect(disk.sortedPaths.isEmpty)
    try world.check()
  }

  @Test func anIdleStoreKeepsFewSmallFilesAndMovesLargeOnes() throws {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 9)
    var counts: [Int] = []
    for _ in 0..<80 {
      world.flushSorted(entries: 1)
      while let job = world.store.mergeWhileIdle() { try #require(world.run(job) == nil) }
      counts.append(world.store.sortedFileCount)
    }
    try world.check()
    #expect(counts.allSatisfy { $0 <= 2 })
    #expect((1...20).contains(counts.dropFirst(3).count { $0 == 0 }), "\(counts)")
  }

  /// Fifty tombstones here weigh as much as the database.
  private func withHeavyTombstones(weightMaxInTombstones: Int = 1_000) throws -> StoreWorld {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 9)
    let weight = world.store.openWriter.databaseBytes / 50
    world.configuration.sorted.tombstoneWeight = weight
    world.configuration.sorted.weightMax = weightMaxInTombstones * weight
    world.store.close()
    try world.reopen()
    return world
  }

  private func flush(tombstones numbers: Range<UInt8>, _ world: inout StoreWorld) {
    for number in numbers { world.store.delete([7, number]) }
    world.flushSorted(entries: 1)
  }

  /// Each write that moves an item in an index leaves a tombstone. Such writes once made every flush rewrite the database.
  @Test func someTombstonesWaitInAFileUntilTheStoreIsIdle() throws {
    var world = try withHeavyTombstones()
    flush(tombstones: 0..<100, &world)
    #expect(world.store.sortedFileCount == 1 && !world.store.needsMerge(all: false))
    while let job = world.store.mergeWhileIdle() { try #require(world.run(job) == nil) }
    #expect(world.store.sortedFileCount == 0)
    try world.check()
  }

  /// A scan would have to pass them all without a pause.
  @Test(arguments: [(1_000, 220), (120, 140)] as [(Int, UInt8)])
  func manyTombstonesMakeAMergeDue(weightMax: Int, tombstones: UInt8) throws {
    var world = try withHeavyTombstones(weightMaxInTombstones: weightMax)
    flush(tombstones: 0..<80, &world)
    #expect(!world.store.needsMerge(all: false))
    flush(tombstones: 80..<tombstones, &world)
    #expect(world.store.sortedFileCount == 2 && world.store.needsMerge(all: false))
  }

  @Test func aFlushOfTooManyTombstonesGoesIntoTheDatabase() throws {
    var world = try withHeavyTombstones()
    flush(tombstones: 0..<220, &world)
    #expect(world.store.sortedFileCount == 0)
  }

  @Test func aScanInPlaceShowsTheRowsOfAllLayers() throws {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 5)
    for _ in 0..<2 { world.flushSorted(entries: 12) }
    world.apply(10)
    let (view, wanted) = (try world.store.view(), world.rows)
    defer { view.close() }
    var found: Rows = [:]
    try view.scanInPlace(from: [], to: nil) { key, value in
      // Later writes must leave the bytes alone.
      world.apply(1)
      found[Array(key)] = Array(value)
      return .proceed
    }
    #expect(found == wanted)
  }

  @Test func aRangeIsRemovedFromFilesToo() throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: 10)
    for _ in 0..<2 { world.flushSorted(entries: 15) }
    while let job = world.store.deleteRange(from: [1], to: [2]), world.run(job) == nil, job.hasMore {}
    world.history[world.history.count - 1] = world.rows.filter { $0.key.first != 1 }
    try world.check()
    disk.kill()
    try world.reopen()
    try world.check()
  }

  @Test func withLittleFreeSpaceTheFilesGoAndNoNewOnesCome() throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: 14)
    world.flushSorted(entries: 3)
    world.configuration.sorted.freeDiskBytes = { 1 << 20 }
    world.store.close()
    try world.reopen()
    while let job = world.store.merge(all: false) { try #require(world.run(job) == nil) }
    world.flushSorted(entries: 3)
    #expect(world.store.sortedFileCount == 0)
    try world.check()
  }

  @Test func anIdleStoreNoticesThatTheDiskFills() throws {
    var world = try StoreWorld.withSortedFiles(SimulatedDisk(), seed: 14)
    let free = Mutex<UInt64>(1 << 40)
    world.flushSorted(entries: 1)
    world.configuration.sorted.freeDiskBytes = { free.withLock { $0 } }
    world.store.close()
    try world.reopen()
    #expect(world.run(world.store.mergeWhileIdle(checksRoom: true)) == nil)
    #expect(world.store.sortedFileCount == 1)
    free.withLock { $0 = 1 << 20 }
    #expect(world.run(world.store.mergeWhileIdle(checksRoom: true)) == nil)
    while let job = world.store.mergeWhileIdle() { try #require(world.run(job) == nil) }
    #expect(world.store.sortedFileCount == 0)
    try world.check()
  }

  @Test func mergedFilesGoEvenIfTheCheckpointFindsNoSpace() throws {
    let disk = SimulatedDisk()
    var world = try prepare(disk, .move)
    while let job = world.store.merge(all: true) { try #require(world.run(job) == nil) }
    disk.beforeOperation = { (operation) throws(DiskError) in
      if case .write(let path, _, _) = operation, path.hasSuffix(".db") { throw DiskError(.noSpace, "it is full") }
    }
    #expect(world.run(world.store.checkpoint())?.kind == .noSpace)
    #expect(disk.sortedPaths.isEmpty)
    disk.beforeOperation = nil
    disk.crash(&world.random)
    try world.reopen()
    try world.check()
  }

  @Test func aRemovalFreesPagesBeforeItMergesFiles() throws {
    var world = try prepare(SimulatedDisk(), .move)
    func rowsOfRange() throws -> Int {
      try world.all { try world.store.scan(from: [1], to: [2], reverse: $0, $1) }.count
    }
    world.flushSorted(entries: 15)
    let before = try rowsOfRange()
    world.run(world.store.deleteRange(from: [1], to: [2]))
    #expect(try rowsOfRange() < before)
  }

  enum Step: CaseIterable { case flush, combine, move }

  private func prepare(_ disk: SimulatedDisk, _ step: Step) throws -> StoreWorld {
    var world = try StoreWorld.withSortedFiles(disk, seed: 11)
    for _ in 0..<(step == .combine ? 3 : 2) { world.flushSorted(entries: 2) }
    world.run(world.store.checkpoint())
    if step == .flush { world.apply(3) }
    return world
  }

  private func take(_ step: Step, _ world: StoreWorld) -> StoreError? {
    if step == .flush { return world.run(world.flushJob()) ?? world.run(world.store.checkpoint()) }
    while let job = world.store.merge(all: step == .move) {
      if let error = world.run(job) { return error }
    }
    return world.run(world.store.checkpoint())
  }

  @Test(arguments: Step.allCases) func aPowerCutAtEveryPointLeavesAWholeState(step: Step) throws {
    for changes in 0..<1_000 {
      let disk = SimulatedDisk()
      var world = try prepare(disk, step)
      let durable = world.store.durable
      disk.stop(afterChanges: changes)
      let error = take(step, world)
      var random = SeededRandom(seed: UInt64(changes))
      disk.crash(&random)
      try world.reopen()
      #expect(world.store.applied >= durable)
      try world.check("after \(changes) changes")
      guard error == nil else { continue }
      #expect(changes > 5)
      #expect([.flush: 3...3, .combine: 1...2, .move: 0...0][step]?.contains(world.store.sortedFileCount) == true)
      return
    }
    Issue.record("The step never ended.")
  }

  @Test(arguments: Step.allCases) func aFullDiskFailsLeavesNoFileAndWorksLater(step: Step) throws {
    let disk = SimulatedDisk()
    var world = try prepare(disk, step)
    // A start cuts SQLite's log, so that every commit needs space.
    world.store.close()
    try world.reopen()
    world.apply(3)
    var failures = 0
    disk.bytesLimit = disk.bytesUsed
    while let error = take(step, world) {
      #expect(error.kind == .noSpace)
      #expect(disk.sortedPaths.count <= 4)
      try world.check()
      failures += 1
      disk.bytesLimit! += 3_000
    }
    #expect(failures > 1)
    #expect(disk.sortedPaths.count == world.store.sortedFileCount)
    disk.bytesLimit = nil
    disk.crash(&world.random)
    try world.reopen()
    try world.check()
  }

  @Test func afterAFailedSyncOfAFileNothingIsClaimedAnyMore() throws {
    let disk = SimulatedDisk()
    var world = try prepare(disk, .move)
    disk.beforeOperation = { (operation) throws(DiskError) in
      if case .sync(let path) = operation, path.contains("-sorted-") { throw DiskError(.inputOutput, "it is gone") }
    }
    #expect(world.flushSorted(entries: 3)?.kind == .syncFailed)
    disk.beforeOperation = nil
    #expect(world.run(world.flushJob())?.kind == .syncFailed)
    try world.check()
  }

  @Test(arguments: [false, true]) func everyFlippedBitIsFound(isEncrypted: Bool) throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: 12, isEncrypted: isEncrypted)
    world.flushSorted(entries: 8)
    world.run(world.store.checkpoint())
    let path = try #require(disk.sortedPaths.first)
    let size = try #require(disk.content(path)?.count)
    for offset in stride(from: size - 1, through: 0, by: -(size / 40)) {
      world.store.close()
      disk.flipBit(offset % 8, of: path, at: offset)
      let error = #expect(throws: StoreError.self) {
        try world.reopen()
        try world.store.scan(from: [], to: nil) { _, _ in .proceed }
      }
      #expect(error?.isDamage == true)
      disk.flipBit(offset % 8, of: path, at: offset)
    }
    try disk.remove(path)
    #expect(#expect(throws: StoreError.self) { try world.reopen() }?.isDamage == true)
  }

  @Test(arguments: [false, true]) func onlyAnUnencryptedFileShowsItsRows(isEncrypted: Bool) throws {
    let disk = SimulatedDisk()
    var world = try StoreWorld.withSortedFiles(disk, seed: 13, isEncrypted: isEncrypted)
    let marker = Array("a marker text".utf8)
    world.store.put(marker, marker)
    world.flushSorted(entries: 1)
    let content = try #require(disk.sortedPaths.first.flatMap(disk.content))
    #expect(content.indices.contains { content[$0...].starts(with: marker) } == !isEncrypted)
  }

  @Test func aFilterKnowsItsKeysAndFewOthers() {
    var random = SeededRandom(seed: 1)
    let hashes = (0..<10_000).map { _ in random.next() }
    var filter = KeyFilter(keys: hashes.count)
    for hash in hashes { filter.add(hash) }
    #expect(hashes.allSatisfy(filter.mayHold))
    #expect((0..<10_000).count { _ in filter.mayHold(random.next()) } < 100)
  }
}
