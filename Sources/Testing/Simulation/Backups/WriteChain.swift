import Coordinator
import Environment
import Items
import Messages

/// One client that makes each change only after the one before has taken effect. So each change is the cause of the next,
/// and a consistent state of its items is the result of some first changes. Some changes are transactions.
final class WriteChain {
  /// The numbers in the chain's items, by key.
  typealias State = [String: Int]

  private struct Step {
    var keys: [String]
    var isDeletion: Bool = false
    /// By the clock that is furthest behind.
    var sentAtMs: UInt64 = 0
    /// By the clock that is furthest ahead; nil until it has taken effect.
    var doneAtMs: UInt64?
  }

  let prefix: String
  private let cluster: SimulatedCluster
  private let table: SimulatedTable
  private var random: SeededRandom
  private var steps: [Step] = []
  /// Items that were put by a single request. No delayed copy of it can bring them back after a deletion.
  private var deletable: [String] = []
  private(set) var isBusy: Bool = false
  var isRunning: Bool = true

  private static let sharedKeys: Int = 6

  init(_ prefix: String, _ cluster: SimulatedCluster, table: TableID, seed: UInt64) {
    self.prefix = prefix
    self.cluster = cluster
    self.table = SimulatedTable(id: table)
    random = SeededRandom(seed: seed)
  }

  var sentCount: Int { steps.count }
  var doneCount: Int { steps.count - (steps.last.map { $0.doneAtMs == nil ? 1 : 0 } ?? 0) }

  func sentCount(beforeMs: UInt64) -> Int { steps.prefix { $0.sentAtMs < beforeMs }.count }

  func doneCount(beforeMs: UInt64) -> Int { steps.prefix { $0.doneAtMs ?? .max < beforeMs }.count }

  /// How many changes lead to that state; nil if no number does.
  func length(of found: State) -> ClosedRange<Int>? {
    var state: State = [:]
    var lengths: [Int] = found.isEmpty ? [0] : []
    let highest: Int = found.values.max() ?? 0
    for (number, step) in zip(1..., steps) {
      for key: String in step.keys { state[key] = step.isDeletion ? nil : number }
      if number >= highest, state.count == found.count, state == found { lengths.append(number) }
    }
    return lengths.first.map { $0...(lengths.last ?? $0) }
  }

  // MARK: Changes

  /// Changes come in bursts, so that a cause and its effect often meet a cut.
  func next() {
    isBusy = isRunning
    guard isRunning else { return }
    steps.append(drawStep())
    steps[steps.count - 1].sentAtMs = cluster.wallTimesMs.oldest
    send(isFirstTry: true)
  }

  private func drawStep() -> Step {
    let first: Int = random.index(Self.sharedKeys)
    switch random.below(8) {
    case 0, 1: return Step(keys: ["\(prefix)once\(steps.count)"])
    case 2 where !deletable.isEmpty:
      return Step(keys: [deletable.remove(at: random.index(deletable.count))], isDeletion: true)
    case 3, 4: return Step(keys: (0..<3).map { "\(prefix)\((first + $0) % Self.sharedKeys)" })
    default: return Step(keys: ["\(prefix)\(first)"])
    }
  }

  /// The condition makes a repeat harmless, however late it comes.
  private func send(isFirstTry: Bool) {
    let (number, step): (Int, Step) = (steps.count, steps[steps.count - 1])
    let writes: [ItemWrite] = step.keys.map { key in
      ItemWrite(
        key: table.row(key), action: step.isDeletion ? .delete : .put(SimulatedTable.item(key, number, bodyBytes: 8)),
        condition: SimulatedTable.isBelow(number))
    }
    let call: Call =
      writes.count == 1 ? .write(writes[0]) : .transactWrite(writes.map { TransactionAction($0) }, token: nil)
    cluster.submit(call, via: random.index(cluster.options.coordinators)) { [self] outcome in
      guard Self.hasTakenEffect(outcome) else {
        return cluster.schedule(after: .milliseconds(30)) { [self] in send(isFirstTry: false) }
      }
      steps[number - 1].doneAtMs = cluster.wallTimesMs.newest
      if isFirstTry, !step.isDeletion, step.keys[0].hasPrefix("\(prefix)once") { deletable.append(step.keys[0]) }
      guard random.chance(1, in: 10) else { return next() }
      cluster.schedule(after: .milliseconds(random.below(1_200))) { [self] in next() }
    }
  }

  private static func hasTakenEffect(_ outcome: CallOutcome) -> Bool {
    switch outcome {
    case .written, .conditionFailed, .transaction(.committed): true
    case .transaction(.cancelled(let findings)):
      findings.allSatisfy { if case .conditionFailed = $0 { true } else { false } }
    default: false
    }
  }
}
