import Archive
import Catalog
import Coordinator
import Environment
import Items
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

/// A simulated region with an object store and one table.
struct ArchivedRegion {
  let region: TestRegion
  let table: TableID
  let archive: Archive

  init(hasRecovery: Bool = true, stream: StreamViewType? = nil, _ adjust: (inout SimulationOptions) -> Void = { _ in })
    throws
  {
    var options: SimulationOptions = SimulationOptions(seed: 2_900)
    options.coordinators = 2
    options.shards = 3
    options.archiving = ArchivePace()
    options.archiving?.objectBytes = 1 << 10
    adjust(&options)
    region = TestRegion(options)
    archive = Archive(region.cluster.objectStore)
    table = try region.makeTable()
    cluster.run(for: .seconds(3))
    try alter {
      $0.stream = stream
      $0.pointInTimeRecovery = hasRecovery ? PointInTimeRecovery(enabledAtMs: 0, days: 35) : nil
    }
  }

  var cluster: SimulatedCluster { region.cluster }
  var store: SimulatedObjectStore { cluster.objectStore }
  var nowMs: UInt64 { cluster.wallTimesMs.newest }
  var nodes: [Node] { cluster.nodeIDs.compactMap { cluster.node($0) } }
  var catalog: Catalog { nodes.compactMap(\.catalog).max { $0.version < $1.version } ?? Catalog() }

  func total(_ count: (ArchiveCounts) -> UInt64) -> UInt64 { nodes.reduce(0) { $0 + count($1.archiveCounts) } }

  func leader(of shard: UInt32) throws -> NodeID {
    try #require(nodes.flatMap(\.status).first { $0.shard == ShardID(shard) }?.leader)
  }

  @discardableResult func call(_ call: Call) throws -> CallOutcome {
    var outcome: CallOutcome?
    cluster.submit(call, via: 1) { outcome = $0 }
    cluster.run(for: .seconds(12)) { outcome != nil }
    return try #require(outcome)
  }

  func alter(_ change: (inout TableDefinition) -> Void) throws {
    let old: Table = try #require(catalog.table(table))
    var definition: TableDefinition = old.definition
    change(&definition)
    try call(.alterTable(TableAlteration(of: old, to: definition, atMs: nowMs)))
  }

  func write(_ number: Int, _ value: Int?) -> ItemWrite {
    let action: ItemWrite.Action =
      value.map { .put(item("k\(number)", ["n": .number(Number(number)), "v": .number(Number($0))])) } ?? .delete
    return ItemWrite(key: key(table, "k\(number)"), action: action)
  }

  /// Nil deletes them.
  func set(_ numbers: Range<Int>, to value: Int?) {
    var written: Int = 0
    // The simulated log is small. A write that finds no room is throttled, and is sent again.
    func send(_ number: Int, triesLeft: Int = 100) {
      cluster.submit(.write(write(number, value)), via: 1) { outcome in
        switch outcome {
        case .written: written += 1
        case .failed(.overloaded) where triesLeft > 0, .failed(.throttled) where triesLeft > 0:
          send(number, triesLeft: triesLeft - 1)
        default: Issue.record("A write ends with \(outcome).")
        }
      }
    }
    for number in numbers { send(number) }
    #expect(cluster.run(for: .seconds(10)) { written == numbers.count })
  }

  @discardableResult func period(_ wait: ArchiveWait = .stored) throws -> ArchivePeriod? {
    guard case .archive(let period) = try call(.procedure(AskArchive(table: table, wait: wait))) else { return nil }
    return period
  }

  /// As CreateBackup does it.
  func backUp(_ id: String) throws {
    try call(.changeBackups(.create(id: id, name: id, table: table, atMs: nowMs)))
    try period(.cut)
  }

  func values(ofBackup id: String) throws -> [Int: Int] {
    #expect(cluster.run(for: .seconds(20)) { catalog.backup(id)?.status == .available })
    return try values(archive.point(ofBackup: id))
  }

  func values(atMs: UInt64) throws -> [Int: Int] {
    try values(archive.point(of: #require(catalog.table(table)?.archive?.id), atMs: atMs))
  }

  /// Of every write so far.
  func newestValues() throws -> [Int: Int] {
    let askedAtMs: UInt64 = nowMs
    let latestMs: UInt64 = try #require(try period()?.latestMs)
    #expect(latestMs >= askedAtMs)
    return try values(atMs: latestMs)
  }

  func values(_ point: RestorePoint) throws -> [Int: Int] {
    let items: ArchivedItems = archive.items(at: point)
    var values: [Int: Int] = [:]
    while let item = try items.next() { values[number("n", of: item)] = number("v", of: item) }
    return values
  }
}

func all(_ numbers: Range<Int>, _ value: Int) -> [Int: Int] {
  Dictionary(uniqueKeysWithValues: numbers.map { ($0, value) })
}
