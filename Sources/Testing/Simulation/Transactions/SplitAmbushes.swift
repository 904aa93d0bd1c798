import Catalog
import Coordinator
import Environment
import Messages

/// Meets each split with requests that are repeated or interrupted across it. Chance alone rarely hits that moment.
final class SplitAmbushes: SimulationCheck {
  enum Kind: CaseIterable {
    /// A transfer commits in the parent, and is repeated in the children (TRAPS 56).
    case repeatedToken
    /// The parent holds locks, and their commit is lost (TRAPS 57).
    case lostCommit
    /// Only one child has applied a transfer, and a coordinator that still asks the parent repeats it (TRAPS 58).
    case oldMap
    /// The parent applies a write, and only a child gets its repeat (TRAPS 59).
    case lostAnswer
  }

  let bank: Bank
  private let cluster: SimulatedCluster
  private let table: SimulatedTable
  private let kinds: [Kind]
  private var random: SeededRandom
  private var isArmed = false
  private var isRunning = true
  private var isFinished = false
  /// Each split is met once.
  private var newestChild = ShardID(0)
  /// What follows when the parent has closed.
  private var sequels: [(parent: ShardID, action: () -> Void)] = []
  private var unread: [[String]] = []

  private static let lookInterval = Span.milliseconds(20)

  init(_ cluster: SimulatedCluster, table: SimulatedTable, kinds: [Kind] = Kind.allCases, seed: UInt64) {
    self.cluster = cluster
    self.table = table
    self.kinds = kinds
    bank = Bank(cluster, table: table)
    random = SeededRandom(seed: seed)
  }

  func begin() {
    isArmed = true
    look()
  }

  func majorityIsHealed(broken: NodeID?) {
    (isArmed, sequels) = (false, [])
    cluster.snare = nil
  }

  func faultsReturn() { isArmed = true }

  func stop() {
    isRunning = false
    majorityIsHealed(broken: nil)
  }

  var isIdle: Bool { bank.underWay == 0 && (!isFinished || unread.isEmpty) }

  func finish() {
    isFinished = true
    for accounts in unread { readLast(accounts) }
  }

  func judge() -> [Violation] {
    guard isFinished, let fault = isIdle ? bank.fault : "transactions fail after everything is healed" else {
      return []
    }
    return [Violation(.transactions, "across a split, \(fault)")]
  }

  private func look() {
    guard isRunning else { return }
    cluster.schedule(after: Self.lookInterval) { [self] in look() }
    guard isArmed, let splits = cluster.members?.splits else { return }
    for sequel in exchange(&sequels, with: []) {
      let isClosed = splits.contains { $0.parent == sequel.parent && $0.phase > .preparing }
      if isClosed { sequel.action() } else { sequels.append(sequel) }
    }
    guard let split = splits.last, split.firstChild > newestChild, split.phase == .preparing else { return }
    newestChild = split.firstChild
    strike(kinds[random.index(kinds.count)], split)
  }

  private func strike(_ kind: Kind, _ split: ShardSplit) {
    cluster.trace.note(cluster.now, "fault", "\(kind) at the split of shard \(split.parent.rawValue)")
    let straddle = Straddle(split, in: table, name: "straddle\(split.firstChild.rawValue)")
    unread.append(straddle.accounts)
    cluster.snare = nil
    switch kind {
    case .repeatedToken:
      bank.send(straddle.transfer, via: 0)
      sequels.append((split.parent, { [unowned self] in sendAgain(straddle) }))
    case .lostCommit: loseCommit(split, straddle)
    case .oldMap: keepOldMap(split, straddle)
    case .lostAnswer: loseAnswer(split, straddle.accounts[0])
    }
  }

  private var lastRouter: Int { cluster.options.coordinators - 1 }

  private func sendAgain(_ straddle: Straddle) {
    bank.send(straddle.transfer, via: lastRouter) { [self] _ in bank.get(straddle.accounts[1], via: 0) }
  }

  private func loseCommit(_ split: ShardSplit, _ straddle: Straddle) {
    let names = (0..<20).map { "\(straddle.accounts[0])-\($0)" }
    guard let outside = names.first(where: { !split.hashes.contains(table.row($0).hash) }) else { return }
    unread[unread.count - 1].append(outside)
    var transfer = straddle.transfer
    transfer.parts.append(BankTransfer.Part(account: outside))
    snare(for: .milliseconds(400)) { $0.isFinish(at: split.parent, by: 0) }
    bank.send(transfer, via: 0)
  }

  private func keepOldMap(_ split: ShardSplit, _ straddle: Straddle) {
    guard lastRouter > 0 else { return }
    var (id, isRepeated): (TransactionID?, Bool) = (nil, false)
    snare(for: .seconds(2)) { [unowned self] routed in
      if case .catalogRead = routed.request.operation { return routed.router == lastRouter }
      if let begin = routed.feature as? BeginTransaction, begin.token == straddle.transfer.token { id = begin.id }
      guard routed.isFinish(at: split.children[1], by: 0), (routed.feature as? FinishTransaction)?.id == id else {
        return false
      }
      if !exchange(&isRepeated, with: true) {
        cluster.schedule(after: .milliseconds(1)) { [self] in sendAgain(straddle) }
      }
      return true
    }
    sequels.append((split.parent, { [unowned self] in bank.send(straddle.transfer, via: 0) }))
  }

  private func loseAnswer(_ split: ShardSplit, _ account: String) {
    snare(for: .seconds(5)) { [unowned self] routed in
      guard case .write(let write) = routed.request.operation, write.key == table.row(account),
        routed.request.shard == split.parent, routed.request.term > 0
      else { return false }
      // No request has this number, so the coordinator drops the answer.
      var unheard = routed
      unheard.request.id = 0
      cluster.forward(unheard)
      return true
    }
    bank.write(account, via: 0)
  }

  private func snare(for span: Span, _ takes: @escaping (RoutedRequest) -> Bool) {
    cluster.snare = takes
    cluster.schedule(after: span) { [self, newestChild] in if newestChild == self.newestChild { cluster.snare = nil } }
  }

  private func readLast(_ accounts: [String]) {
    bank.read(accounts, via: 0) { [self] isRead in
      guard isRead else { return cluster.schedule(after: .milliseconds(150)) { [self] in readLast(accounts) } }
      unread.removeAll { $0 == accounts }
    }
  }
}

extension RoutedRequest {
  fileprivate var feature: (any FeatureRequest)? {
    if case .feature(let feature) = request.operation { feature } else { nil }
  }

  fileprivate func isFinish(at shard: ShardID, by sender: Int) -> Bool {
    router == sender && request.shard == shard && feature is FinishTransaction
  }
}
