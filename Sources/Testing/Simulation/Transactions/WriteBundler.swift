import Coordinator
import Environment
import Messages

/// Now and then collects the unconditional writes of other checks for a moment, and sends them as one transaction.
/// Each check gets the outcome of a plain write, so it demands the same of both.
final class WriteBundler {
  private typealias Waiting = (write: ItemWrite, completion: (CallOutcome) -> Void)

  private let cluster: SimulatedCluster
  private let oneIn: UInt64?
  private var random: SeededRandom
  private var bundle: [Waiting] = []

  private static let collectingTime: Span = .milliseconds(80)
  private static let writesMax: Int = 4

  /// - Parameter oneIn: one of so many writes begins a bundle; nil: none does.
  init(_ cluster: SimulatedCluster, oneIn: UInt64?) {
    self.cluster = cluster
    self.oneIn = oneIn
    random = SeededRandom(seed: cluster.options.seed ^ 0x7A_B0D1)
  }

  func submit(_ call: Call, via router: Int, _ completion: @escaping (CallOutcome) -> Void) {
    guard case .write(let write) = call, takes(write) else { return cluster.submit(call, via: router, completion) }
    if bundle.isEmpty { cluster.schedule(after: Self.collectingTime) { [self] in send(via: router) } }
    bundle.append((write, completion))
  }

  private func takes(_ write: ItemWrite) -> Bool {
    guard let oneIn, write.condition == nil else { return false }
    if bundle.isEmpty { return random.chance(1, in: oneIn) }
    return bundle.count < Self.writesMax && !bundle.contains { $0.write.key == write.key }
  }

  private func send(via router: Int) {
    let sent: [Waiting] = bundle
    bundle = []
    cluster.submit(.transactWrite(sent.map { TransactionAction($0.write) }, token: nil), via: router) { outcome in
      for (position, waiting) in sent.enumerated() {
        switch outcome {
        case .transaction(.committed(let answers)): waiting.completion(.written(answers[position]))
        case .transaction(.cancelled): waiting.completion(.failed(.conflict))
        default: waiting.completion(outcome)
        }
      }
    }
  }
}
