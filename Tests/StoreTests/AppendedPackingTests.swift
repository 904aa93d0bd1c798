import Environment
import Raft
import SimulatedDisk
import Testing

@testable import Store

extension StoreWorld {
  fileprivate static let fileBytes = 16 << 10

  fileprivate static func packing(_ disk: SimulatedDisk, seed: UInt64 = 1, hasGaps: Bool = true) throws -> StoreWorld {
    var keys = AppendedKeys(prefix: [0xFE], strandBytes: 2)
    keys.fileBytes = UInt64(fileBytes)
    if !hasGaps { keys.numberStep = 1 }
    return try StoreWorld(disk, seed: seed, appended: keys)
  }

  fileprivate var rowFileBytes: Int { rowFiles.reduce(0) { $0 + (disk as! SimulatedDisk).content(rowFile($1))!.count } }

  fileprivate var liveBytes: Int { rows.reduce(0) { $1.key.first == 0xFE ? $0 + $1.value.count : $0 } }

  /// What the node does next if no flush is due.
  fileprivate func tidyingJob() -> StoreJob? {
    store.needsCheckpoint ? store.checkpoint() : store.reclaim(metadata: Self.metadata(store.applied.index))
  }

  @discardableResult fileprivate func tidy() -> StoreError? {
    while let job = tidyingJob() {
      if let error = run(job) { return error }
    }
    return nil
  }

  /// Each round fills a file: strand 0 keeps only that round's rows, and strand 1 keeps a small row for ever.
  fileprivate mutating func fill(rounds: Int, hasQuietStrand: Bool = true, after: (StoreWorld) -> Void = { _ in })
    throws
  {
    for _ in 0..<rounds {
      let first = history.count
      append(0, first...first + 3, bytes: Self.fileBytes / 4)
      if hasQuietStrand { append(1, first...first, bytes: 100) }
      try trim(0, below: first)
      #expect(run(flushJob()) == nil)
      after(self)
    }
  }
}

@Suite struct AppendedPackingTests {
  private let disk = SimulatedDisk()
  private let fileBytes = StoreWorld.fileBytes

  @Test func aQuietStrandDoesNotKeepTheFilesOfABusyOne() throws {
    var world = try StoreWorld.packing(disk)
    var written = 0
    disk.beforeOperation = { if case .write(let path, _, let count) = $0, path.contains("-rows-") { written += count } }
    try world.fill(rounds: 100) { world in
      #expect(world.tidy() == nil)
      #expect(world.rowFileBytes <= world.liveBytes * 5 / 4 + 2 * fileBytes)
    }
    #expect(world.rowFiles.count <= 7)
    #expect(written < 100 * fileBytes * 5 / 4)
    try world.reopen()
    try world.check()
  }

  @Test func nearlyDeadFilesGoHoweverMuchIsAlive() throws {
    var world = try StoreWorld.packing(disk)
    for first in stride(from: 1, to: 160, by: 4) {
      world.append(2, first...first + 3, bytes: fileBytes / 4)
      world.run(world.flushJob())
    }
    try world.fill(rounds: 8) { world in
      #expect(world.tidy() == nil)
      #expect(world.rowFileBytes <= world.liveBytes + 3 * fileBytes)
    }
  }

  @Test func onePackingTakesAllFilesThatAreNearlyDead() throws {
    var world = try StoreWorld.packing(disk)
    try world.fill(rounds: 10)
    var packings = 0
    while let job = world.tidyingJob() {
      if job.kind == .merge { packings += 1 }
      #expect(world.run(job) == nil)
    }
    #expect(packings == 1 && world.rowFileBytes < 3 * fileBytes)
  }

  /// Between two jobs that reclaim, files die and one keeps only a quiet row.
  @Test func filesThatDieMeanwhileDoNotHoldPackingBack() throws {
    var world = try StoreWorld.packing(disk)
    for _ in 0..<30 {
      try world.fill(rounds: 1)
      try world.fill(rounds: 2, hasQuietStrand: false)
      while world.store.needsCheckpoint { try #require(world.run(world.store.checkpoint()) == nil) }
      #expect(world.run(world.tidyingJob()) == nil)
    }
    #expect(world.rowFileBytes < 12 * fileBytes)
    try world.reopen()
    try world.check()
  }

  @Test func filesFollowTheBoundUnlessTheyHoldABacklog() {
    func mebibytes(bound: UInt64, held: UInt64) -> UInt64 {
      var keys = AppendedKeys(prefix: [0xFE], strandBytes: 2)
      keys.fitFiles(toBound: bound << 20)
      return keys.fullBytes(ofLast: [.init(number: 1, end: held << 20)]) >> 20
    }
    #expect([1, 128, 1_024].map { mebibytes(bound: $0, held: $0) } == [4, 16, 64])
    #expect(mebibytes(bound: 8, held: 100) == 64)
  }

  @Test func aSingleStrandIsNeverCopied() throws {
    var world = try StoreWorld.packing(disk)
    try world.fill(rounds: 20, hasQuietStrand: false) { world in
      #expect(world.tidy() == nil)
      #expect(world.rowFiles.count <= 2 && world.rowFiles.allSatisfy { $0 % 1_000 == 1 })
    }
  }

  @Test func anIdleStoreFreesTheFilesOfARemovedStrand() throws {
    var world = try StoreWorld.packing(disk)
    for first in stride(from: 1, to: 40, by: 4) {
      world.append(0, first...first + 3, bytes: fileBytes / 4)
      world.run(world.flushJob())
    }
    world.run(world.store.deleteRange(from: [0xFE, 0], to: [0xFE, 1]))
    #expect(world.rowFiles.count == 10)
    #expect(world.tidy() == nil && world.rowFiles.isEmpty)
  }

  /// Without gaps, the files are numbered as earlier releases did it.
  @Test(arguments: [true, false]) func aCompactionFreesAllDeadBlocks(hasGaps: Bool) throws {
    var world = try StoreWorld.packing(disk, hasGaps: hasGaps)
    try world.fill(rounds: 20)
    try world.trim(0, below: world.history.count)
    #expect(world.rowFileBytes > 20 * fileBytes)
    #expect(world.compact() == nil)
    #expect(world.rowFileBytes < 2 * world.liveBytes)
    try world.fill(rounds: 2)
    try world.reopen()
    try world.check()
  }

  @Test func aViewReadsTheOldFilesUntilItIsClosed() throws {
    var world = try StoreWorld.packing(disk)
    try world.fill(rounds: 10)
    let view = try world.store.view()
    let before = world.rowFiles
    #expect(world.tidy() == nil && Set(before).isStrictSubset(of: world.rowFiles))
    #expect(try world.all { try view.scan(from: [], to: nil, reverse: $0, $1) } == world.rows)
    view.close()
    #expect(world.tidy() == nil && world.rowFileBytes < 3 * fileBytes)
  }

  @Test(arguments: [false, true]) func aStopAtEveryPointLeavesAWholeState(losesPower: Bool) throws {
    for changes in 0..<1_000 {
      let disk = SimulatedDisk()
      var world = try StoreWorld.packing(disk)
      try world.fill(rounds: 4)
      world.run(world.store.checkpoint())
      let durable = world.store.durable
      // The packing leaves these rows out before any commit says that they are gone.
      try world.trim(1, below: 3)
      disk.stop(afterChanges: changes)
      let error = world.tidy()
      var random = SeededRandom(seed: UInt64(changes))
      if losesPower { disk.crash(&random) } else { disk.kill() }
      try world.reopen()
      #expect(world.store.applied >= durable)
      try world.check("after \(changes) changes")
      #expect(world.tidy() == nil && world.rowFileBytes < 3 * fileBytes)
      if error == nil { return #expect(changes > 10) }
    }
    Issue.record("The packing never ended.")
  }

  @Test func aWriteThatFindsNoSpaceIsTriedAgain() throws {
    for failing in 0..<1_000 {
      let disk = SimulatedDisk()
      var world = try StoreWorld.packing(disk)
      try world.fill(rounds: 4)
      var left = failing
      disk.beforeOperation = { (operation) throws(DiskError) in
        guard case .write = operation else { return }
        left -= 1
        if left == -1 { throw DiskError(.noSpace, "it is full") }
      }
      guard let error = world.tidy() else { return #expect(failing > 3) }
      #expect(error.kind == .noSpace)
      try world.check()
      #expect(world.tidy() == nil && world.rowFileBytes < 3 * fileBytes)
      try world.reopen()
      try world.check()
    }
    Issue.record("The packing never ended.")
  }

  @Test(arguments: UInt64(1)...24) func agreesWithADictionaryAndKeepsItsBound(seed: UInt64) throws {
    try seed % 3 == 0 ? TestCipher.during { try walk(seed: seed) } : walk(seed: seed)
  }

  private func walk(seed: UInt64) throws {
    let hasGaps = seed % 4 != 0
    var world = try StoreWorld.packing(disk, seed: seed, hasGaps: hasGaps)
    var compaction: StoreCompaction?
    var held: (view: StoreView, rows: Rows)?
    var packings = 0
    for _ in 0..<250 {
      let step = world.random.below(60)
      if step >= 52, let (view, rows) = held.take() {
        #expect(try world.all { try view.scan(from: [], to: nil, reverse: $0, $1) } == rows)
        view.close()
      }
      switch step {
      case 0..<14: try turn(&world) { $0.flushJob() }
      case 14..<22: try turn(&world) { $0.store.spill() }
      case 22..<50:
        try turn(&world) { world in
          let job = compaction.flatMap(world.step) ?? world.tidyingJob()
          if world.store.isPacking { packings += 1 }
          return job
        }
      case 50, 51: held = try held ?? (world.store.view(), world.rows)
      case 52: compaction = StoreCompaction(of: world.store)
      case 53..<57: if hasGaps { checkBound(world) }
      default:
        let durable = world.store.durable
        if step == 57 { disk.kill() } else { disk.crash(&world.random) }
        compaction = nil
        try world.reopen()
        #expect(world.store.applied >= durable)
      }
      if step % 5 == 0 || step >= 57 { try world.check() }
    }
    held?.view.close()
    #expect(packings > 0)
  }

  /// Runs a job. Rows come and go before the loop hears of its end: many of strand 0, and ever fewer of the others.
  private func turn(_ world: inout StoreWorld, _ next: (StoreWorld) -> StoreJob?) throws {
    let job = next(world)
    try job?.run()
    for strand in UInt8(0)..<4 where world.random.chance(1, in: 1 + UInt64(strand)) {
      let number = world.history.count
      world.append(strand, number...number, bytes: Int(world.random.below(8_000 >> (2 * strand))))
      if world.random.chance(1, in: 3) { try world.trim(strand, below: max(0, number - 20 << (2 * Int(strand)))) }
    }
    if let job { world.store.completed(job, error: nil) }
  }

  /// The files hold their live blocks, a quarter more, one file's worth, and the newest file.
  private func checkBound(_ world: StoreWorld) {
    #expect(world.run(world.flushJob()) == nil && world.tidy() == nil)
    guard let index = world.store.openReader.appended?.index, let newest = world.rowFiles.last else { return }
    let live = index.strands.flatMap(\.runs).reduce(0) { $0 + $1.count }
    #expect(index.total.live == live)
    #expect(world.rowFileBytes <= live * 5 / 4 + fileBytes + disk.content(world.rowFile(newest))!.count)
  }
}
