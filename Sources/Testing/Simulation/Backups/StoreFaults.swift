import Environment
import Messages
import SimulatedDisk

/// While faults happen, the object store is away now and then, fails calls, and spoils what it stores and returns.
final class StoreFaults: SimulationCheck {
  private let cluster: SimulatedCluster
  private var random: SeededRandom
  /// Raised when faults end; what was planned before is void.
  private var epoch: Int = 0

  init(_ cluster: SimulatedCluster, seed: UInt64) {
    self.cluster = cluster
    random = SeededRandom(seed: seed)
  }

  func begin() { change() }

  func faultsReturn() { change() }

  func majorityIsHealed(broken: NodeID?) {
    epoch += 1
    cluster.objectStore.isAway = false
    cluster.objectStore.faultsPerMille = 0
  }

  /// ``BackupClients`` find what goes wrong.
  func judge() -> [Violation] { [] }

  private func change() {
    let store: SimulatedObjectStore = cluster.objectStore
    store.isAway = random.chance(1, in: 6)
    store.faultsPerMille = [0, 0, 10, 60][random.index(4)]
    cluster.trace.note(
      cluster.now, "fault",
      store.isAway ? "the object store is away" : "\(store.faultsPerMille) of 1000 store calls fail")
    cluster.schedule(after: .milliseconds(500 + random.below(8_000))) { [self, planned = epoch] in
      if planned == epoch { change() }
    }
  }
}
