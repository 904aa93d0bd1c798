import Catalog
import Coordinator
import Environment
import Messages
import Node
import Testing

@testable import Simulation

/// A transfer between two shards is interrupted at a chosen request.
@Suite struct TransactionScenarioTests {
  private let cluster: SimulatedCluster
  private let bank: Bank
  private let transfer: BankTransfer

  init() throws {
    var options = SimulationOptions(seed: 900)
    options.coordinators = 2
    let region = TestRegion(options)
    let table = SimulatedTable(id: try region.makeTable())
    let map = try #require(region.cluster.coordinator(0)?.catalog.shardMap)
    let names = (0..<50).map { "a\($0)" }
    let accounts = map.shards.compactMap { shard in names.first { map.shard(for: table.row($0).hash) == shard } }
    cluster = region.cluster
    bank = Bank(cluster, table: table)
    transfer = BankTransfer(
      parts: accounts.map { BankTransfer.Part(account: $0) }, token: ClientToken(text: [1], digest: 1))
  }

  private func interrupt(at step: TransactionStep) throws -> RoutedRequest {
    var caught: RoutedRequest?
    cluster.intercept(step, on: nil) { routed, _ in caught = routed }
    bank.send(transfer, via: 0)
    cluster.run(for: .seconds(5)) { caught != nil }
    return try #require(caught)
  }

  /// A coordinator sends the prepares together with the begin only if it knows the home shard's leader.
  private func learnLeaders() {
    cluster.run(for: .seconds(1))
    for part in transfer.parts { bank.get(part.account, via: 0) }
    cluster.run(for: .seconds(2)) { bank.underWay == 0 }
  }

  private var isAnythingOpen: Bool { !OpenTransactionsCheck(cluster).isIdle }

  /// A second later nothing is open, and both accounts show these requests.
  private func expectBookings(_ numbers: [Int], sourceLocation: SourceLocation = #_sourceLocation) {
    cluster.run(for: .seconds(1))
    #expect(!isAnythingOpen, sourceLocation: sourceLocation)
    bank.read(transfer.written, via: 1)
    cluster.run(for: .seconds(2)) { bank.underWay == 0 }
    #expect(Array(bank.books.values) == [numbers, numbers], sourceLocation: sourceLocation)
    #expect(bank.fault == nil, sourceLocation: sourceLocation)
  }

  @Test(arguments: TransactionStep.allCases) func shardsEndWhatADeadCoordinatorBegan(step: TransactionStep) throws {
    _ = try interrupt(at: step)
    cluster.kill(coordinator: 0)
    expectBookings(step == .commit ? [0] : [])
    bank.send(transfer, via: 1)
    expectBookings(step == .commit ? [0] : [1])
  }

  @Test func aPrepareAfterTheAbortHasNoEffect() throws {
    let prepare = try interrupt(at: .prepare)
    cluster.kill(coordinator: 0)
    expectBookings([])
    cluster.forward(prepare)
    #expect(cluster.run(for: .seconds(1)) { isAnythingOpen })
    expectBookings([])
  }

  @Test func aCoordinatorThatDecidesTooLateStartsOver() throws {
    let decision = try interrupt(at: .decision)
    cluster.pause(.coordinator(0))
    expectBookings([])
    cluster.forward(decision)
    cluster.resume(.coordinator(0))
    expectBookings([0])
  }

  /// The participants have dropped their locks by then. To commit that attempt would acknowledge a transfer that is lost.
  @Test(arguments: [false, true]) func aLateBeginStartsOver(leaderChanges: Bool) throws {
    learnLeaders()
    let begin = try interrupt(at: .begin)
    cluster.run(for: .milliseconds(100))
    #expect(isAnythingOpen)
    cluster.pause(.coordinator(0))
    expectBookings([])
    if leaderChanges { cluster.crash(begin.node) } else { cluster.forward(begin) }
    cluster.resume(.coordinator(0))
    cluster.run(for: .seconds(5)) { bank.underWay == 0 }
    expectBookings([0])
  }

  @Test func aRepeatIsNotCancelledByTheLocksOfItsFirstAttempt() throws {
    learnLeaders()
    _ = try interrupt(at: .begin)
    #expect(cluster.run(for: .seconds(1)) { isAnythingOpen })
    cluster.kill(coordinator: 0)
    bank.send(transfer, via: 1)
    expectBookings([1])
  }

  /// The nodes that return have not heard which release the third one runs.
  @Test(arguments: [TransactionStep.decision, .commit])
  func aMajorityEndsTransactionsAfterAPowerCut(step: TransactionStep) throws {
    _ = try interrupt(at: step)
    cluster.kill(coordinator: 0)
    for id in cluster.nodeIDs { cluster.crash(id) }
    for id in cluster.nodeIDs.dropLast() { cluster.start(id) }
    cluster.run(for: .seconds(3))
    expectBookings(step == .commit ? [0] : [])
  }
}
