import Environment
import OS

/// The processes of other nodes that this one may have made a promise to. It tells when all of a node's have ended.
///
/// The only proof is a ``LifetimeLock`` that was held at the handshake, and is free now. A refused or closed connection
/// proves nothing: a firewall makes both while the leader still uses its lease.
struct PeerProcesses {
  private struct Process {
    /// The name of its node.
    let node: String
    /// The random number of its handshake, which also names its lock.
    let start: UInt64
    let wasLockHeld: Bool
    var links = 0
    var lastLinkEndedAt = Instant.zero
  }

  /// No promise lasts nearly so long.
  private static let promisesEndAfter = Span.seconds(60)

  private var processes: [Process] = []
  private let lock: (UInt64) -> LifetimeLock.State

  init(lock: @escaping (UInt64) -> LifetimeLock.State = LifetimeLock.state) { self.lock = lock }

  /// Call this before the first frame of each link that carries Raft's messages.
  mutating func linkUp(_ node: String, start: UInt64) {
    let place = processes.firstIndex { $0.start == start } ?? processes.count
    if place == processes.count {
      processes.append(Process(node: node, start: start, wasLockHeld: lock(start) == .held))
    }
    processes[place].links += 1
  }

  mutating func linkDown(start: UInt64, now: Instant) {
    guard let place = processes.firstIndex(where: { $0.start == start }) else { return }
    processes[place].links -= 1
    processes[place].lastLinkEndedAt = now
  }

  /// Whether the kernel proves that every such process of the node has ended. It forgets those that can send no more.
  mutating func haveEnded(_ node: String, now: Instant) -> Bool {
    processes.removeAll { $0.links == 0 && now.since($0.lastLinkEndedAt) >= Self.promisesEndAfter }
    let own = processes.filter { $0.node == node }
    let ended = own.filter { $0.wasLockHeld && lock($0.start) == .free }.map(\.start)
    processes.removeAll { $0.links == 0 && ended.contains($0.start) }
    return !own.isEmpty && ended.count == own.count
  }
}
