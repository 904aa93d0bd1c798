import Environment
import Raft
import SimulatedDisk
import Testing

@testable import Store

/// The page sizes of the files that splits and snapshots build.
@Suite struct BuiltFileTests {
  private static let directory = "/store"
  /// Each has the row sizes of its tables.
  static let shapes: [[Int]] = [
    [40], [300], [1_650], [2_200], [4_000], [4_200], [8_300], [10_400], [100_000], [400_000], [300, 2_200],
    [2_200, 9_000, 4_200], [9_000, 2_200],
  ]

  private func open(_ disk: SimulatedDisk = SimulatedDisk(), pageBytes: Int = 8_192) throws -> ShardStore {
    var configuration = StoreConfiguration(seed: 1)
    configuration.cipher = TestCipher.current
    configuration.pageBytes = pageBytes
    configuration.sorted.stepBytes = 16 * pageBytes
    return try ShardStore.open(disk: disk, directory: Self.directory, configuration: configuration)
  }

  private func fill(_ store: ShardStore, tables: [Int], bytes: Int) {
    for (table, size) in tables.enumerated() {
      let value = [UInt8](repeating: 7, count: size)
      for row in 0..<bytes / tables.count / size {
        store.put([UInt8(table), UInt8(row >> 8), UInt8(row & 255)], value)
      }
    }
    store.advance(to: LogPosition(index: 1, term: 1))
  }

  private func rows(of store: ShardStore) throws -> Rows {
    var rows = Rows()
    try store.scan(from: [], to: nil) { key, value in
      rows[key] = value
      return .proceed
    }
    return rows
  }

  private func half(_ half: UInt8, of source: ShardStore, between: () -> Void = {}) throws -> ShardStore {
    let pageBytes = source.configuration.pageBytes
    let copy = StoreCopy(of: source, into: try open(pageBytes: pageBytes), below: [200]) { $0[2] % 2 == half }
    while !copy.isComplete {
      let view = try source.view()
      try copy.step(view, bytesMax: 32 * pageBytes)()
      view.close()
      between()
    }
    copy.detach()
    try copy.install(with: [], at: source.applied, metadata: [1])()
    return try #require(copy.installed)
  }

  private func snapshot(of source: ShardStore, onto disk: SimulatedDisk) throws {
    let builder = try SnapshotBuilder(disk: disk, directory: Self.directory, configuration: source.configuration)
    let view = try source.view()
    defer { view.close() }
    var last: SnapshotChunk?
    while last?.isLast != true {
      let chunk = try view.chunk(after: last?.lastKey, bytesMax: 16 * source.configuration.pageBytes)
      try builder.add(chunk)
      last = chunk
    }
    try builder.finish(position: source.applied, metadata: [1])
    try builder.install()
  }

  @Test(arguments: BuiltFileTests.shapes) func copiesAreAboutAsLargeAsACompactedStore(tables: [Int]) throws {
    let source = try open()
    fill(source, tables: tables, bytes: 2 << 20)
    let compaction = StoreCompaction(of: source)
    while let job = compaction.nextJob(metadata: [1]) {
      try job.run()
      source.completed(job, error: nil)
    }
    let bytesMax = source.fileBytes * 13 / 10
    let childBytes = try half(0, of: source).fileBytes + half(1, of: source).fileBytes
    #expect(childBytes <= bytesMax)

    let disk = SimulatedDisk()
    try open(disk).close()
    try snapshot(of: source, onto: disk)
    #expect(try open(disk).fileBytes <= bytesMax)
  }

  @Test func aNewFileWithLargePagesKeepsTheLimitOfItsCache() throws {
    var configuration = StoreConfiguration(seed: 1)
    configuration.pageBytes = 32 << 10
    configuration.writerCacheBytes = 512 << 10
    let store = try ShardStore.open(disk: SimulatedDisk(), directory: Self.directory, configuration: configuration)
    fill(store, tables: [4_000], bytes: 2 << 20)
    let database = store.openWriter.database
    try database.connection.execute("BEGIN IMMEDIATE")
    try store.current.forEach(database.write)
    // What is not in the log yet is in memory.
    #expect(store.fileBytes > 1 << 20)
  }

  @Test func encryptedCopiesAreAsSmall() throws {
    try TestCipher.during { try copiesAreAboutAsLargeAsACompactedStore(tables: [300, 2_200]) }
  }

  @Test(arguments: UInt64(1)...4) func noChangeIsLostWhileThePagesChange(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let source = try open(pageBytes: 1_024)
    fill(source, tables: [100, 280], bytes: 200_000)
    let child = try half(0, of: source) {
      for _ in 0..<20 {
        let key = [UInt8(random.below(2)), UInt8(random.below(4)), UInt8(random.below(256))]
        if random.chance(1, in: 3) { source.delete(key) } else { source.put(key, [UInt8(random.below(256))]) }
      }
      source.advance(to: LogPosition(index: source.applied.index + 1, term: 1))
    }
    let expected = try rows(of: source).filter { $0.key[2] % 2 == 0 }
    #expect(child.pageBytes == 2_048)
    #expect(try rows(of: child) == expected)
  }

  @Test func aPowerCutWhileThePagesChangeLeavesTheOldStoreOrTheNewOne() throws {
    let source = try open(pageBytes: 1_024)
    fill(source, tables: [280], bytes: 24_000)
    let expected = try rows(of: source)
    for changes in 0..<2_000 {
      let disk = SimulatedDisk()
      try open(disk, pageBytes: 1_024).close()
      disk.stop(afterChanges: changes)
      let isThrough = (try? snapshot(of: source, onto: disk)) != nil
      var random = SeededRandom(seed: UInt64(changes))
      disk.crash(&random)
      let store = try open(disk, pageBytes: 1_024)
      let found = try rows(of: store)
      #expect(store.applied == .zero ? found.isEmpty : found == expected)
      #expect(!disk.paths.contains { $0.hasSuffix("draft.db") })
      // Earlier releases read the first edition.
      if isThrough { return #expect(store.pageBytes == 2_048 && store.sortedState.edition == 0) }
    }
    Issue.record("The build never ended.")
  }
}
