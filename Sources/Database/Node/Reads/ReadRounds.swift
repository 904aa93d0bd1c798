import Environment
import Messages
import Replicas
import Shards

/// The part of each turn in which a node's replicas answer reads.
struct ReadRounds {
  /// Connections whose peers have not taken the answers that they were sent (``ReadTurn``).
  private var blocked: Set<UInt64> = []
  private var longPagesRestUntil = Instant.zero
  /// The replica whose reads come first this time.
  private var first = 0
  /// Of the reads under way that want only some attributes.
  var wanted: [ReplyTo: WantedAttributes] = [:]

  /// The replicas take turns at going first, so that the same reads do not always wait.
  mutating func answer(
    _ replicas: [Replica], _ pageEnd: PageEnd, _ clock: @escaping () -> Instant, _ output: inout ReplicaOutput
  ) {
    if replicas.contains(where: { $0.hasReads }) {
      var turn = ReadTurn(blocked: blocked, longPagesRestUntil: longPagesRestUntil, pageEnd: pageEnd, clock: clock)
      first = (first + 1) % replicas.count
      let inOrder = replicas[first...] + replicas[..<first]
      for replica in inOrder { replica.answerReads(&turn, output: &output) }
      for replica in inOrder { replica.goOnWithPages(&turn, output: &output) }
      // Long pages get at most half of the time. The rest is for other work, and for nodes that share the processor.
      if turn.longPagesTook > .zero { longPagesRestUntil = clock() + turn.longPagesTook }
    }
    for replica in replicas where !replica.isSwitching {
      if let reason = replica.shard?.damage { output.damaged.append((replica.group, reason)) }
    }
  }

  mutating func block(_ connections: Set<UInt64>, _ replicas: [Replica]) {
    guard connections != blocked else { return }
    let free = blocked.subtracting(connections)
    blocked = connections
    if !free.isEmpty { for replica in replicas { replica.unblock(free) } }
  }

  mutating func forget(_ connection: UInt64) {
    blocked.remove(connection)
    wanted = wanted.filter { !$0.key.isOn(connection) }
  }

  /// The answer as it is sent.
  mutating func trim(_ answer: Answer, to: ReplyTo) -> Answer {
    guard !wanted.isEmpty, let attributes = wanted.removeValue(forKey: to) else { return answer }
    return attributes.trim(answer)
  }
}

extension ReplyTo {
  func isOn(_ connection: UInt64) -> Bool {
    if case .connection(connection, _) = self { true } else { false }
  }
}

extension Node {
  /// Names the connections whose peers have not taken the answers that they were sent. Reads for them wait until they are
  /// no longer named. Each call replaces the one before.
  public func block(_ connections: Set<UInt64>) { reads.block(connections, replicas) }
}
