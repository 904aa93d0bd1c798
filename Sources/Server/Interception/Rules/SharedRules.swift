import Bytes
import Client
import DataAPI
import Environment
internal import HTTPServer
import Settings
import Synchronization

/// The rule book of a process. Its loops share it, and it is kept equal to those of the other coordinators.
final class SharedRules: Sendable {
  private static let bookPath: String = "/peers/1/rules"
  private static let grantPath: String = "/peers/1/grant"

  /// After a rule's time is over, it stays on until the next access to the book.
  private let activity: InterceptorSwitch
  let life: CoordinatorLife
  private let book: Mutex<RuleBook>
  private let peers: PeerLinks
  private let clock: any Clock
  /// The peers for which another exchange is scheduled.
  private let behind: Mutex<Set<String>> = Mutex([])

  init(coordinator: String, activity: InterceptorSwitch, peers: PeerLinks, clock: any Clock) {
    life = CoordinatorLife(name: coordinator, number: UInt64.random(in: .min ... .max))
    book = Mutex(RuleBook(life: life))
    self.activity = activity
    self.peers = peers
    self.clock = clock
  }

  func withBook<Value: Sendable>(_ body: (inout RuleBook, Instant) throws -> Value) rethrows -> Value {
    try book.withLock { book in
      let now: Instant = clock.now
      defer { activity.turn(on: !book.inForce(at: now).isEmpty) }
      return try body(&book, now)
    }
  }

  var routes: [AdminServer.Route] {
    let merge: AdminServer.Route = PeerLinks.route(Self.bookPath) { [self] reader in
      try withBook { book, now in
        try book.merge(reader.bytes, at: now)
        return book.encoded(at: now)
      }
    }
    let grant: AdminServer.Route = PeerLinks.route(Self.grantPath) { [self] reader in
      let id: String = String(decoding: reader.bytes, as: UTF8.self)
      return [withBook { $0.grant(id, at: $1) } ? 1 : 0]
    }
    return [merge, grant]
  }

  /// Asks the owner for one of the rule's `calls`. If the owner has none left or is gone, the rule ends.
  func askOwner(of entry: RuleEntry) async -> Bool {
    guard let owner: PeerCoordinator = peers.all.first(where: { $0.name == entry.owner.name }) else { return false }
    let reply: PeerLinks.Reply = await peers.ask(owner, Self.grantPath, Array(entry.id.utf8))
    if reply == .answered([1]) { return true }
    if reply != .silent { withBook { book, _ in book.end(entry.id) } }
    return false
  }

  /// Merges this book with that of every peer, in both directions. Silent peers follow in the background.
  func exchange() async {
    await withDiscardingTaskGroup { group in
      for peer in peers.all { group.addTask { await self.exchange(with: peer) } }
    }
  }

  private func exchange(with peer: PeerCoordinator) async {
    switch await peers.ask(peer, Self.bookPath, withBook { $0.encoded(at: $1) }) {
    case .answered(let message): try? withBook { try $0.merge(message, at: $1) }
    case .absent: return
    case .silent:
      guard behind.withLock({ $0.insert(peer.name).inserted }) else { return }
      Task {
        try? await TaskTimer.sleep(for: .milliseconds(InterceptionLimits.peerRetryMs))
        behind.withLock { _ = $0.remove(peer.name) }
        await exchange(with: peer)
      }
    }
  }
}
