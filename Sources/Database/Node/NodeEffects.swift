public import Environment
public import Messages

/// What happened to a node that an operator should know.
public struct NodeNotice: Equatable, Sendable {
  /// Nil if it concerns the whole node.
  public var shard: ShardID?
  public var text: String
}

/// An encoded frame for a consensus connection. An urgent one must not wait behind the others, which may carry entries.
public typealias PeerFrame = (node: NodeID, bytes: [UInt8], isUrgent: Bool)

/// What a node wants done after one turn, in order.
public struct NodeEffects {
  /// Encoded ``Beat``s and ``ConsensusFrame``s, few a peer, those that need no sync first.
  public var consensus: [PeerFrame] = []
  /// Encoded ``SnapshotFrame``s, to be sent on the bulk connections; one that is lost is asked for again.
  public var bulk: [(node: NodeID, bytes: [UInt8])] = []
  /// Requests of this node to other nodes, on connections for operations.
  public var requests: [(node: NodeID, requests: [Request])] = []
  /// Requests of this node to nodes of other regions.
  public var regional: [(region: String, node: NodeID, requests: [Request])] = []
  /// Answers to requests, by the connection that they came on.
  public var responses: [(connection: UInt64, responses: [Response])] = []
  /// Blocking work, to be reported by ``Node/jobFinished(_:error:now:)``.
  public var jobs: [Job] = []
  /// What the process should log.
  public var notices: [NodeNotice] = []
  /// Work is left over: the owner ends another turn soon, after what else has arrived.
  public var hasMore = false
  /// Entries are held back: the owner ends another turn at this time, if none has come before.
  public var turnDueAt: Instant?
  /// A job under way whose success would change nothing now. The owner may wait with its report until just before the next
  /// turn, and so saves a turn. A failure is reported at once.
  public var unawaitedJob: UInt64?
  /// The node cannot go on and must stop without sending anything more.
  public var failure: NodeFailure?

  /// - Parameter total: how many responses the turn has for all connections.
  mutating func add(_ response: Response, connection: UInt64, of total: Int) {
    let position: Int = responses.indices.first { responses[$0].connection == connection } ?? responses.count
    if position == responses.count {
      responses.append((connection, []))
      // Most turns answer on one connection.
      if position == 0 { responses[0].responses.reserveCapacity(total) }
    }
    responses[position].responses.append(response)
  }

  mutating func add(_ request: Request, to peer: OpenRequests.Peer) {
    if let region = peer.region {
      if let position = regional.firstIndex(where: { $0.region == region && $0.node == peer.node }) {
        regional[position].requests.append(request)
      } else {
        regional.append((region, peer.node, [request]))
      }
    } else if let position = requests.firstIndex(where: { $0.node == peer.node }) {
      requests[position].requests.append(request)
    } else {
      requests.append((peer.node, [request]))
    }
  }
}
