import Catalog
import Coordinator
import Environment
import Messages
import Testing

@testable import Simulation

/// The first of two shards splits under transactions.
@Suite struct SplitTransactionTests {
  private let cluster: SimulatedCluster
  private let table: SimulatedTable
  private let bank: Bank
  private let split: ShardSplit

  init() throws {
    var options = SimulationOptions(seed: 901)
    (options.shards, options.coordinators) = (2, 2)
    let region = TestRegion(options)
    cluster = region.cluster
    table = SimulatedTable(id: try region.makeTable())
    bank = Bank(cluster, table: table)
    split = ShardSplit(parent: ShardID(1), hashes: 0...UInt64.max / 2, firstChild: ShardID(3))
    cluster.run(for: .seconds(1))
  }

  /// The accounts of the straddle, and one in the other shard.
  private func wideTransfer(_ name: String) throws -> BankTransfer {
    let outside = try #require((0..<50).map { "\(name)+\($0)" }.first { !split.hashes.contains(table.row($0).hash) })
    return BankTransfer(parts: Straddle(split, in: table, name: name).transfer.parts + [.init(account: outside)])
  }

  private func expectBookings(_ numbers: [Int], _ transfer: BankTransfer) {
    #expect(cluster.run(for: .seconds(5)) { bank.underWay == 0 })
    cluster.run(for: .seconds(1))
    bank.read(transfer.written, via: 1)
    #expect(cluster.run(for: .seconds(2)) { bank.underWay == 0 })
    #expect(transfer.written.allSatisfy { bank.books[$0] == numbers })
    #expect(bank.fault == nil)
    #expect(OpenTransactionsCheck(cluster).isIdle)
  }

  @Test(arguments: SplitAmbushes.Kind.allCases) func aRequestIsAppliedOnceAndWhole(kind: SplitAmbushes.Kind) {
    let ambushes = SplitAmbushes(cluster, table: table, kinds: [kind], seed: 1)
    ambushes.begin()
    #expect(cluster.splitAndWait(split.parent))
    #expect(cluster.run(for: .seconds(8)) { ambushes.isIdle })
    ambushes.stop()
    ambushes.finish()
    cluster.run(for: .seconds(5)) { ambushes.isIdle }
    #expect(ambushes.judge().isEmpty)
    #expect(Set(ambushes.bank.books.values.joined()) == [0])
  }

  /// The home shard aborts the attempt and closes while the coordinator stands still. Only a commit is decided by then.
  @Test(arguments: TransactionStep.allCases) func aLateStepMeetsAClosedShard(step: TransactionStep) throws {
    let transfer = try wideTransfer("late")
    var (caught, isCommitted): (RoutedRequest?, Bool) = (nil, false)
    cluster.intercept(step, on: nil) { routed, _ in caught = routed }
    bank.send(transfer, via: 0) { if case .transaction(.committed) = $0 { isCommitted = true } }
    cluster.run(for: .seconds(5)) { caught != nil }
    cluster.pause(.coordinator(0))
    cluster.split(ShardID(2))
    #expect(cluster.splitAndWait(split.parent) && cluster.splitAndWait(ShardID(2)))
    cluster.forward(try #require(caught))
    cluster.resume(.coordinator(0))
    expectBookings([0], transfer)
    #expect(isCommitted)
  }

  /// The time is simulated.
  @Test func busyClientsSeeNoConflictAndWaitLessThanHalfASecond() throws {
    var (isRunning, longest, count) = (true, Span.zero, 0)
    func keepSending(_ call: Call, via router: Int) {
      let start = cluster.now
      cluster.submit(call, via: router) { outcome in
        switch outcome {
        case .transaction(.committed), .transaction(.read), .written: count += 1
        default: Issue.record("A client is told \(outcome).")
        }
        longest = max(longest, cluster.now.since(start))
        #expect(cluster.coordinator(router)?.isReady == true)
        if isRunning { cluster.schedule(after: .milliseconds(1)) { keepSending(call, via: router) } }
      }
    }
    let narrow = Straddle(split, in: table, name: "narrow").transfer
    for (number, transfer) in try ([narrow] + (0..<4).map { try wideTransfer("busy\($0)") }).enumerated() {
      keepSending(.transactWrite(transfer.actions(number: 0, in: table), token: nil), via: number % 2)
    }
    keepSending(.transactGet(try wideTransfer("read").written.map(table.row)), via: 0)
    keepSending(.write(SimulatedAccount.book(0, on: try wideTransfer("put").written[0], in: table)), via: 1)
    #expect(cluster.splitAndWait(split.parent))
    isRunning = false
    cluster.run(for: .seconds(1))
    #expect(count > 14 && longest < .milliseconds(500))
  }
}
