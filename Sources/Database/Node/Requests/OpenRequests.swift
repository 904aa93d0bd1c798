import DequeModule
import Environment
import Messages

/// Requests of this node that other nodes have not answered yet.
///
/// An answer may never come: the other process died, or there is no connection to it. Every request of this node to
/// another one is listed here, so that whoever sent it hears of that, whatever the request was about.
struct OpenRequests {
  /// A node of this region or, if `region` is not nil, of another one.
  struct Peer: Equatable {
    var node: NodeID
    var region: String?
  }

  struct Open {
    var id: UInt64
    var shard: ShardID
    var peer: Peer
    var sentAt: Instant
    var isLate = false
  }

  /// In the order in which they were sent.
  private var open = Deque<Open>()
  /// Requests that nobody will answer, until the next ``takeLost()``.
  private var lost: [(peer: Peer, requests: [UInt64])] = []

  /// An answer that takes longer raises doubts about the node. It still counts when it comes.
  static let patience = Span.milliseconds(400)
  /// By this time the sender of a request has given it up.
  private static let keptFor = Span.seconds(10)
  private static let countMax = 4_096

  var count: Int { open.count }

  mutating func sent(_ request: Request, to peer: Peer, now: Instant) {
    while let first = open.first, open.count >= Self.countMax || now.since(first.sentAt) >= Self.keptFor {
      open.removeFirst()
    }
    open.append(Open(id: request.id, shard: request.shard, peer: peer, sentAt: now))
  }

  mutating func answered(_ id: UInt64) {
    if let place = open.firstIndex(where: { $0.id == id }) { open.remove(at: place) }
  }

  /// These requests did not leave.
  mutating func notSent(_ requests: [UInt64], to peer: Peer) {
    lose(peer) { requests.contains($0.id) }
  }

  /// The connection to that node has ended, and with it all answers that were to come on it.
  mutating func linkDown(_ peer: Peer) {
    lose(peer) { _ in true }
  }

  private mutating func lose(_ peer: Peer, _ isLost: (Open) -> Bool) {
    let requests = open.filter { $0.peer == peer && isLost($0) }.map(\.id)
    guard !requests.isEmpty else { return }
    open.removeAll { $0.peer == peer && isLost($0) }
    lost.append((peer, requests))
  }

  mutating func takeLost() -> [(peer: Peer, requests: [UInt64])] {
    defer { lost = [] }
    return lost
  }

  /// Returns the requests that have waited longer than ``patience``, each only once.
  mutating func takeLate(now: Instant) -> [Open] {
    var late: [Open] = []
    for place in open.indices {
      guard now.since(open[place].sentAt) >= Self.patience else { break }
      if open[place].isLate { continue }
      open[place].isLate = true
      late.append(open[place])
    }
    return late
  }
}
