import Bytes
import Environment
import Messages
import Raft
import Replicas

/// Forwards requests to a shard's leader for nodes that cannot reach it.
///
/// A request is forwarded only once, so that it cannot go round in circles.
final class RelayService: NodeService {
  private struct Pending {
    var id: UInt64
    var to: ReplyTo
    var until: Instant
  }

  private unowned let node: Node
  private var pending: [Pending] = []
  private var numbers: RequestNumbers

  /// By this time the sender has repeated its request.
  private static let timeout = Span.seconds(2)
  private static let countMax = 1_024

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .relays, from: firstRequest)
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .relay(let bytes) = request.operation else { return false }
    guard let question = Request.inRelay(bytes) else {
      node.answer(to, .refused(.failed("The relayed request cannot be read.")))
      return true
    }
    let leader = node.replica(GroupID(question.shard))?.leader
    if leader == node.configuration.node {
      node.submit(question, to: to, now: now)
    } else if let leader, let id = add(to, now: now) {
      var passed = question
      passed.id = id
      node.requests.send(passed, to: leader)
    } else {
      node.answer(to, .refused(.notLeader(leader: nil)))
    }
    return true
  }

  /// The number for the forwarded request; nil if too many are under way.
  private func add(_ to: ReplyTo, now: Instant) -> UInt64? {
    pending.removeAll { $0.until <= now }
    guard pending.count < Self.countMax else { return nil }
    let id = numbers.take()
    pending.append(Pending(id: id, to: to, until: now + Self.timeout))
    return id
  }

  let asker: RequestNumbers.Asker? = .relays

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    guard let position = pending.firstIndex(where: { $0.id == response.id }) else { return }
    node.answer(pending.remove(at: position).to, response.answer, term: response.term)
  }
}

extension Request {
  /// Nil if the request cannot be read, or is itself a relay.
  fileprivate static func inRelay(_ bytes: [UInt8]) -> Request? {
    var reader = ByteReader(bytes)
    guard let request = try? Request(from: &reader), (try? reader.finish()) != nil else { return nil }
    if case .relay = request.operation { return nil }
    return request
  }

  /// As ``Operation/relay(_:)`` carries it.
  func encoded() -> [UInt8] {
    var writer = ByteWriter()
    encode(into: &writer)
    return writer.bytes
  }
}
