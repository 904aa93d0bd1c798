import Bytes
import Catalog
import Coordinator
import Environment
import Messages
import Node

/// Clients that make transfers between a few accounts, repeat their tokens, and read and write the same accounts.
final class TransferClients: SimulationCheck {
  /// A transfer over all accounts has to commit, and has not yet. Other clients wait meanwhile.
  private(set) var awaitsCommit: Bool = false
  private let region: SimulatedRegion
  private let bank: Bank
  private var random: SeededRandom
  /// Sets of accounts. Clients move on to a new set now and then, so that items stay small.
  private var branches: [[String]] = []
  private var operations: Int = 0
  private var tokens: Int = 0
  private var isRunning: Bool = false
  /// Nil before the last reads.
  private var branchesUnread: Int?
  private var violations: [Violation] = []

  private static let pauseMax: Span = .milliseconds(400)
  private static let retryPause: Span = .milliseconds(150)
  private static let operationsInBranch: Int = 80
  private static let repeatsMax: Int = 4

  init(_ region: SimulatedRegion, seed: UInt64) {
    self.region = region
    bank = Bank(region.cluster, table: region.table)
    random = SeededRandom(seed: seed)
  }

  func begin() {
    isRunning = true
    next()
  }

  func majorityIsHealed(broken: NodeID?) { demandCommit() }

  func stop() { isRunning = false }

  var isIdle: Bool { bank.underWay == 0 && !awaitsCommit && (branchesUnread ?? 0) == 0 }

  func finish() {
    branchesUnread = branches.count
    for branch in branches { readLast(branch) }
  }

  func judge() -> [Violation] {
    guard branchesUnread != nil else { return violations }
    let fault: String? = isIdle ? bank.fault : "transactions fail after everything is healed"
    return violations + (fault.map { [Violation(.transactions, $0)] } ?? [])
  }

  /// Reads and writes the accounts of an interrupted transaction while the shards finish it.
  func crowd(_ keys: [RowKey], avoiding router: Int) {
    let targets: [String] = accounts.filter { keys.contains(region.table.row($0)) }
    guard !targets.isEmpty else { return }
    for span in [Span.milliseconds(200), .milliseconds(500), .seconds(1)] {
      within(span) { [self] in bank.read(targets, via: other(than: router)) }
      within(span) { [self] in bank.write(any(of: targets), via: other(than: router)) }
    }
  }

  // MARK: Choices

  private var cluster: SimulatedCluster { region.cluster }

  /// Each pair of neighbours, from the first account on, lies in one shard until a split separates it.
  private var accounts: [String] { branches.last ?? [] }

  /// About the longest time that one write takes without faults.
  private var writeTime: Span {
    Span(nanoseconds: 3 * cluster.options.networkDelayMax.nanoseconds + cluster.options.jobDelayMax.nanoseconds)
  }

  private func openBranch() {
    let keys: [(shard: ShardID, key: String)] = ["a", "b"].flatMap { region.keyOfEachShard("\($0)\(branches.count)-") }
    branches.append(keys.ordered { ($0.shard, $0.key) < ($1.shard, $1.key) }.map(\.key))
  }

  private func anyRouter() -> Int { random.index(cluster.options.coordinators) }

  private func other(than router: Int) -> Int { (router + 1) % cluster.options.coordinators }

  private func any(of names: [String]) -> String { names[random.index(names.count)] }

  /// Two or three accounts. If `paired`, the first two lie in one shard.
  private func someAccounts(paired: Bool) -> [String] {
    let first: Int = random.index(accounts.count)
    var chosen: [String] = paired ? [accounts[first], accounts[first ^ 1]] : [accounts[first]]
    let count: Int = min(accounts.count, random.chance(1, in: 3) ? 3 : 2)
    while chosen.count < count { chosen.append(any(of: accounts.filter { !chosen.contains($0) })) }
    return chosen
  }

  private func drawTransfer() -> BankTransfer {
    let segmentBytes: Int = cluster.options.journalSegmentBytes
    let isLarge: Bool = segmentBytes <= 256 << 10 && random.chance(1, in: 16)
    let names: [String] = someAccounts(paired: isLarge || random.chance(1, in: 5))
    var parts: [BankTransfer.Part] = names.map { BankTransfer.Part(account: $0) }
    if random.chance(1, in: 3) {
      let last: Int = parts.count - 1
      parts[last].expected = bank.books[names[last]]?.count ?? 0
      parts[last].writes = random.chance(1, in: 3)
    }
    // Changes beyond an eighth of a segment take several entries.
    return BankTransfer(parts: parts, bodyBytes: isLarge ? segmentBytes / 15 : 1)
  }

  /// At a random time, unless the clients have stopped by then.
  private func within(_ span: Span, _ action: @escaping () -> Void) {
    cluster.schedule(after: Span(nanoseconds: 1 + random.below(span.nanoseconds))) { [self] in
      if isRunning { action() }
    }
  }

  // MARK: Work

  private func next() {
    within(Self.pauseMax) { [self] in next() }
    guard !awaitsCommit else { return }
    if operations % Self.operationsInBranch == 0 { openBranch() }
    operations += 1
    guard random.chance(2, in: 5) else { return transfer() }
    let names: [String] = someAccounts(paired: false)
    if random.chance(1, in: 3) { bank.write(any(of: names), via: anyRouter()) }
    within(writeTime) { [self] in bank.read(names, via: anyRouter()) }
  }

  private func transfer() {
    var transfer: BankTransfer = drawTransfer()
    if random.chance(1, in: 2) {
      tokens += 1
      transfer.token = ClientToken(text: Array("token \(tokens)".utf8), digest: 0)
    }
    let router: Int = anyRouter()
    send(transfer, via: router, since: cluster.now, repeatsLeft: transfer.token == nil ? 0 : Self.repeatsMax)
    within(writeTime + writeTime) { [self, transfer] in race(transfer, via: other(than: router)) }
  }

  /// Sometimes another request meets the transfer while it takes its locks.
  private func race(_ transfer: BankTransfer, via router: Int) {
    let names: [String] = transfer.parts.map(\.account)
    switch random.below(10) {
    case 0, 1: bank.write(any(of: names), via: router)
    case 2 where transfer.token != nil: bank.send(transfer, via: router)
    case 3, 4:
      // Write skew: each checks what the other writes.
      guard let checked = transfer.parts.last, !checked.writes else { return }
      let check: BankTransfer.Part = .init(account: names[0], writes: false, expected: bank.books[names[0]]?.count ?? 0)
      bank.send(BankTransfer(parts: [BankTransfer.Part(account: checked.account), check]), via: router)
    default: break
    }
  }

  /// - Parameter since: when its token was first used.
  private func send(_ transfer: BankTransfer, via router: Int, since: Instant, repeatsLeft: Int) {
    bank.send(transfer, via: router) { [self] outcome in
      switch outcome {
      case .transaction(.committed), .transaction(.repeated):
        for account in transfer.written { bank.get(account, via: anyRouter()) }
        guard transfer.token != nil, random.chance(1, in: 3) else { return }
        within(.seconds(3)) { [self] in reuseToken(of: transfer, via: other(than: router), since: since) }
      case .transaction(.tokenMismatch): violate("a token that had no other parameters is refused as a mismatch")
      case .transaction(.cancelled) where random.chance(3, in: 4): break
      default:
        guard repeatsLeft > 0 else { return }
        within(.milliseconds(600)) { [self] in
          send(transfer, via: other(than: router), since: since, repeatsLeft: repeatsLeft - 1)
        }
      }
    }
  }

  /// Sends the token of a committed transfer again, with the same or other parameters.
  private func reuseToken(of transfer: BankTransfer, via router: Int, since: Instant) {
    let isSame: Bool = random.chance(2, in: 3)
    var again: BankTransfer = isSame ? transfer : drawTransfer()
    again.token = transfer.token.map { ClientToken(text: $0.text, digest: isSame ? $0.digest : $0.digest + 1) }
    bank.send(again, via: router) { [self] outcome in
      guard case .transaction(let answer) = outcome, cluster.now.since(since) < bank.ledger.tokenLifetime else {
        return
      }
      switch (answer, isSame) {
      case (.repeated, true), (.tokenMismatch, false): break
      // After a split has separated the items, another repeat holds a record until it has found the commit.
      case (.inProgress, true) where !cluster.shardMap.splits.isEmpty: break
      default: violate("a committed token is not recognised with \(isSame ? "the same" : "other") parameters")
      }
    }
  }

  private func demandCommit() {
    awaitsCommit = true
    bank.send(BankTransfer(parts: accounts.map { BankTransfer.Part(account: $0) }), via: anyRouter()) {
      [self] outcome in
      guard case .transaction(.committed) = outcome else {
        return cluster.schedule(after: Self.retryPause) { [self] in if awaitsCommit { demandCommit() } }
      }
      awaitsCommit = false
    }
  }

  /// In one transaction, because a delayed transfer may still arrive.
  private func readLast(_ branch: [String]) {
    bank.read(branch, via: anyRouter()) { [self] isRead in
      guard isRead else { return cluster.schedule(after: Self.retryPause) { [self] in readLast(branch) } }
      branchesUnread? -= 1
    }
  }

  private func violate(_ text: String) {
    cluster.trace.note(cluster.now, "VIOLATION", text)
    violations.append(Violation(.transactions, text))
  }
}
