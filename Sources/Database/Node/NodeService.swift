import Environment
import Messages
import Replicas

/// One kind of work that a node does beside reads and writes: keeping indexes, say, or comparing replicas.
///
/// A service has its own state and its own folder. The node calls it at the moments below, always on the node's loop. What a
/// service needs of the node, it takes from there: replicas, requests to other nodes, work on threads. Puts and gets pass no
/// service.
///
/// Each method has a version that does nothing. To add a service, name it in ``Node/services``.
protocol NodeService: AnyObject {
  /// Called every 10 to 20 ms, in the order of ``Node/services``. A service looks at ``Node/active`` then, and calls
  /// ``Replica/keepActive()`` where its work is unfinished.
  func tick(now: Instant)

  /// Offers a request to the service before it goes to a replica. Returns true if the service answers or refuses it.
  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool

  /// The mark in the numbers of this service's requests; nil if it expects no answers.
  var asker: RequestNumbers.Asker? { get }

  /// The answer to a request of this service.
  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant)

  /// Called once a turn, after the replicas have acted on what came in.
  func follow(_ output: ReplicaOutput, now: Instant)

  /// A replica was added to the node.
  func joined(_ replica: Replica)

  /// A replica was removed from the node.
  func left(_ replica: Replica, now: Instant)
}

extension NodeService {
  func tick(now: Instant) {}
  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool { false }
  var asker: RequestNumbers.Asker? { nil }
  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {}
  func follow(_ output: ReplicaOutput, now: Instant) {}
  func joined(_ replica: Replica) {}
  func left(_ replica: Replica, now: Instant) {}
}
