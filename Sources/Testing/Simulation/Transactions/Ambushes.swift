import Environment
import Messages

/// Interrupts a transaction every few seconds while faults happen: one request is lost or late, and its coordinator may
/// die or pause at that moment. The leader that the request was meant for may fail too.
final class Ambushes: SimulationCheck {
  private let region: SimulatedRegion
  private let transfers: TransferClients?
  private var random: SeededRandom
  /// Raised when faults end; what was planned before is void.
  private var epoch: Int = 0

  private static let pauseMaxMs: UInt64 = 7_000
  private static let steps: [TransactionStep] = [.begin, .prepare, .decision, .commit, .commit]

  init(_ region: SimulatedRegion, transfers: TransferClients?, seed: UInt64) {
    self.region = region
    self.transfers = transfers
    random = SeededRandom(seed: seed)
  }

  func begin() { plan() }

  func majorityIsHealed(broken: NodeID?) {
    epoch += 1
    region.cluster.interceptor = nil
  }

  func faultsReturn() { plan() }

  /// The other checks find what goes wrong.
  func judge() -> [Violation] { [] }

  private func plan() {
    region.cluster.schedule(after: .milliseconds(random.below(Self.pauseMaxMs))) { [self, planned = epoch] in
      guard planned == epoch else { return }
      let step: TransactionStep = Self.steps[random.index(Self.steps.count)]
      let table: TableID? = transfers != nil && random.chance(1, in: 2) ? region.table.id : nil
      region.cluster.intercept(step, on: table) { [self] routed, keys in
        strike(step, routed)
        transfers?.crowd(keys, avoiding: routed.router)
        plan()
      }
    }
  }

  private func strike(_ step: TransactionStep, _ routed: RoutedRequest) {
    let cluster: SimulatedCluster = region.cluster
    // Mostly longer than shards wait for a coordinator.
    let delay: Span = .milliseconds(450 + random.below(1_000))
    let isLost: Bool = random.chance(1, in: 3)
    cluster.trace.note(
      cluster.now, "fault", "a \(step) for shard \(routed.request.shard.rawValue) is \(isLost ? "lost" : "late")")
    if !isLost { cluster.schedule(after: delay) { cluster.forward(routed) } }
    region.faults.begin(FaultSchedule(faults(at: step, routed, lasting: delay)))
  }

  private func faults(at step: TransactionStep, _ routed: RoutedRequest, lasting span: Span) -> [TimedFault] {
    let death: TimedFault = TimedFault(at: .zero, lasts: .milliseconds(50), .kill(.coordinator(routed.router)))
    let pause: TimedFault = TimedFault(at: .zero, lasts: span, .pause(.coordinator(routed.router)))
    let leader: Process = .node(routed.node)
    switch (step, random.below(6)) {
    case (_, 0): return []
    case (.begin, 1), (.begin, 2): return [pause]
    case (.begin, 3):
      // The next leader does not know that the participants were told "aborted".
      return [pause, TimedFault(at: .milliseconds(650), lasts: span, .kill(leader))]
    case (.commit, 1), (.commit, 2):
      // The participant also misses the commit that the home shard sends after half a second.
      return [death, TimedFault(at: .milliseconds(330), lasts: span + .milliseconds(500), .pause(leader))]
    case (.commit, 3), (.decision, 3):
      // The next leader inherits the locks or the record.
      return [pause, TimedFault(at: .zero, lasts: span, .kill(leader))]
    default: return [random.chance(1, in: 2) ? death : pause]
    }
  }
}
