import Catalog
import Coordinator
import Environment
import Items
import Logging
import Messages
import NIOCore
import NIOPosix
import Synchronization
import Telemetry
import Testing

@testable import DataAPI
@testable import Jobs

/// Runners with a real loop and real threads, over a catalog in memory and a clock that the test moves.
struct JobTests {
  private struct Scripted: JobKind {
    let name: String = "scripted"
    let body: @Sendable (Jobs.CoordinatorJob) throws -> Void

    func run(_ job: Jobs.CoordinatorJob) throws { try body(job) }
  }

  /// The metadata group. Its shards follow at once.
  private final class Region: CallTarget, Sendable {
    let state: Mutex<Catalog> = Mutex(.sample())
    let isCutOff: Atomic<Bool> = Atomic(false)
    let clock: ManualClock = ManualClock()
    let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
    let foundings: Int = 0
    let isReady: Bool = true
    var catalog: Catalog { state.withLock { $0 } }
    var job: JobRecord? { JobRecord.all(of: "scripted", in: catalog).first }

    func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
      let outcome: CallOutcome =
        switch call {
        case _ where isCutOff.load(ordering: .relaxed): .failed(.overloaded)
        case .putRecords(let change): apply(.putRecords(change))
        case .alterTable(let alteration): apply(.alterTable(alteration))
        default: .refreshed
        }
      loop.assumeIsolated().execute { completion(outcome) }
    }

    @discardableResult func apply(_ command: CatalogCommand) -> CallOutcome {
      state.withLock { catalog in
        let outcome: CatalogOutcome = catalog.apply(command)
        if case .table(let table) = outcome {
          _ = catalog.apply(
            table.status == .deleting ? .forget(table.id) : .activate(table.id, version: table.settingsVersion))
        }
        return .catalog(outcome)
      }
    }

    /// Makes a table and, unless the coordinator is to die in between, its job.
    func start(storesJob: Bool = true) {
      var record: JobRecord = JobRecord(kind: "scripted", id: "1", startedAtMs: 0, request: [1])
      let table: JobTable = JobTable(
        definition: TableDefinition(name: "filled", key: Catalog.testKey, attributes: [], stream: .keysOnly),
        uniqueID: [9])
      record.table = table
      apply(.createTable(table.whileLoading(by: record.name), createdAtMs: 0, uniqueID: table.uniqueID))
      guard storesJob else { return }
      apply(.putRecords(RecordChange(.local, [CatalogRecord(name: record.name, version: 1, bytes: record.encode())])))
    }

    func runner(_ name: String, _ body: @escaping @Sendable (Jobs.CoordinatorJob) throws -> Void) async throws
      -> @Sendable () -> Void
    {
      var registry: MetricRegistry = MetricRegistry()
      let site: JobSite = JobSite(
        coordinator: name, kinds: [Scripted(body: body)], clock: clock, registry: &registry,
        logger: Logger(label: name) { _ in SwiftLogNoOpLogHandler() })
      return try await loop.submit { site.attach(self, to: self.loop, number: 0) }.get()
    }

    func until(advancingMs: UInt64 = 0, _ holds: (Region) -> Bool) async throws {
      for _ in 0..<3_000 where !holds(self) {
        clock.advance(milliseconds: advancingMs)
        try await Task.sleep(for: .milliseconds(20))
      }
      try #require(holds(self))
    }
  }

  private let region: Region = Region()

  @Test(arguments: [(false, 15), (true, 607)]) func aJobWaitsLongerForAStore(isOutage: Bool, seconds: Int) {
    var (setbacks, waitedMs): (JobSetbacks, Int) = (JobSetbacks(), 0)
    let fault: JobSetback = JobSetback("away", isOutage: isOutage)
    while setbacks.allowsAnotherRun(after: fault, madeProgress: false, now: .zero + .milliseconds(UInt64(waitedMs))) {
      waitedMs += setbacks.pauseMs
    }
    #expect(waitedMs == seconds * 1_000)
  }

  @Test func aFailedJobTellsWhyAndLeavesNoTable() async throws {
    region.start()
    let failure: JobFailure = JobFailure(code: "Broken", message: "It broke.")
    let stop: @Sendable () -> Void = try await region.runner("a") { _ in throw failure }
    defer { stop() }
    try await region.until { $0.job?.hasEnded == true }
    #expect(region.job?.failure == failure && region.catalog.table(named: "filled") == nil)
  }

  @Test func aSuccessorGoesOnFromTheSavedProgress() async throws {
    region.start()
    let stopFirst: @Sendable () -> Void = try await region.runner("a") { job in
      try job.save([7])
      while true { try job.pause(milliseconds: 10) }
    }
    try await region.until { $0.job?.progress == [7] }
    stopFirst()
    let stop: @Sendable () -> Void = try await region.runner("b") { job in
      try job.finishTable()
      job.report(job.record.progress + [8])
    }
    defer { stop() }
    try await Task.sleep(for: .milliseconds(300))
    #expect(region.job?.holder?.coordinator == "a")
    try await region.until(advancingMs: 500) { $0.job?.holder?.coordinator == "b" }
    try await region.until { $0.job?.status == .completed }
    let table: Table? = region.catalog.table(named: "filled")
    #expect(region.job?.progress == [7, 8] && table?.shown.status == .active && table?.definition.stream == .keysOnly)
  }

  @Test func aHolderThatCannotRenewItsLeaseStops() async throws {
    region.start()
    let stop: @Sendable () -> Void = try await region.runner("a") { [region] job in
      guard job.record.progress.isEmpty else { return }
      try job.save([1])
      region.isCutOff.store(true, ordering: .relaxed)
      defer { region.isCutOff.store(false, ordering: .relaxed) }
      region.clock.advance(milliseconds: JobLimits.leaseMs)
      while true { try job.pause(milliseconds: 10) }
    }
    defer { stop() }
    try await region.until { $0.job?.status == .completed }
  }

  @Test func aTableWithoutItsJobIsDeleted() async throws {
    region.start(storesJob: false)
    let stop: @Sendable () -> Void = try await region.runner("a") { _ in }
    defer { stop() }
    try await region.until(advancingMs: 2_000) { $0.catalog.table(named: "filled") == nil }
    #expect(region.catalog.tables.count == 2)
  }

  @Test func anItemThatATableHasHeldIsTakenWhateverItsSize() throws {
    let large: EncodedItem = try item(#"{"PK":{"S":"a"},"v":{"S":"\#(String(repeating: "x", count: 500_000))"}}"#)
    for isChecked in [true, false] {
      var buffer: RowBuffer = RowBuffer(try #require(Catalog.sample().table(named: "single")), checksItems: isChecked)
      let refusal: String? = buffer.add(large)
      #expect((refusal != nil) == isChecked)
    }
  }

  @Test func rowsAreSortedAndTheLaterOfEqualKeysStays() throws {
    let catalog: Catalog = .sample()
    var buffer: RowBuffer = RowBuffer(try #require(catalog.table(named: "single")), checksItems: true)
    for number in 0..<200 {
      #expect(buffer.add(try item(#"{"PK":{"S":"\#(number % 100)"},"n":{"N":"\#(number)"}}"#)) == nil)
    }
    #expect(buffer.add(try item(#"{"PK":{"N":"1"}}"#))?.contains("Type mismatch for key PK") == true)
    let rows: [LoadItems.Row] = buffer.takeSorted()
    let later: [EncodedItem] = try (100..<200).map { try item(#"{"PK":{"S":"\#($0 % 100)"},"n":{"N":"\#($0)"}}"#) }
    #expect(rows.map(\.key) == rows.map(\.key).sorted() && rows.count == 100 && Set(rows.map(\.item)) == Set(later))
    let map: ShardMap = try #require(catalog.shardMap)
    let batches: [[[LoadItems.Row]]] = RowBuffer.batches(of: rows, in: map, bytesMax: 300)
    #expect(batches.joined().joined().map(\.key) == rows.map(\.key))
    for (shard, own) in batches.enumerated() {
      #expect(own.joined().allSatisfy { map.position(of: $0.key.hash) == shard })
      #expect(own.allSatisfy { $0.reduce(0) { $0 + $1.byteCount } <= 300 })
    }
  }
}
