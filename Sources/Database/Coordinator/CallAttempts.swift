import Bytes
public import Environment
public import Messages

/// One request that was sent to a node for a traced call.
public struct CallAttempt: Sendable {
  public let shard: ShardID
  public let node: NodeID
  /// The shard and the node are the quorum's.
  public let isToQuorum: Bool
  public let sentAt: Instant
  /// When the answer came or was given up; nil if the call ended first.
  public internal(set) var endedAt: Instant?
  public internal(set) var isAnswered: Bool = false
  public internal(set) var refusal: Refusal?
  /// Nil if the node is reached by a detour, or times too many requests already.
  public internal(set) var timing: RequestTiming?
  /// That of the replica that answered; 0 if none did.
  public internal(set) var term: UInt64 = 0
  /// The node was merging sorted files when it answered.
  public internal(set) var metMerge = false
  let request: UInt64
}

/// The requests of the calls that are traced. It only watches: no outcome depends on it.
struct CallAttempts {
  private var byToken: NumberMap<[CallAttempt]> = NumberMap()
  /// The token of the call that each request serves.
  private var tokens: NumberMap<UInt64> = NumberMap()
  private(set) var callCount: Int = 0

  /// A transaction of 100 items in different shards needs 300.
  private static let attemptsPerCallMax: Int = 512

  mutating func watch(_ token: UInt64) {
    byToken[token] = []
    callCount += 1
  }

  /// False if the call is not traced.
  mutating func sent(_ attempt: CallAttempt, for token: UInt64) -> Bool {
    guard let count: Int = byToken[token]?.count, count < Self.attemptsPerCallMax else { return false }
    byToken[token]?.append(attempt)
    tokens[attempt.request] = token
    return true
  }

  /// - Parameter response: nil if the request is given up.
  mutating func ended(_ request: UInt64, with response: Response?, now: Instant) {
    change(request) { attempt in
      attempt.endedAt = now
      attempt.isAnswered = response != nil
      attempt.term = response?.term ?? 0
      if case .refused(let refusal)? = response?.answer { attempt.refusal = refusal }
    }
  }

  mutating func note(_ timing: RequestTiming) { change(timing.request) { $0.timing = timing } }

  mutating func noteMerge(during request: UInt64) { change(request) { $0.metMerge = true } }

  private mutating func change(_ request: UInt64, _ body: (inout CallAttempt) -> Void) {
    guard let token: UInt64 = tokens[request], var attempts: [CallAttempt] = byToken.removeValue(forKey: token) else {
      return
    }
    if let position: Int = attempts.lastIndex(where: { $0.request == request && $0.endedAt == nil }) {
      body(&attempts[position])
    }
    byToken[token] = attempts
  }

  mutating func take(_ token: UInt64) -> [CallAttempt] {
    guard let attempts: [CallAttempt] = byToken.removeValue(forKey: token) else { return [] }
    callCount -= 1
    for attempt: CallAttempt in attempts { tokens[attempt.request] = nil }
    return attempts
  }
}

extension Coordinator {
  /// Keeps the attempts of the call that is submitted next with this token, until ``takeAttempts(of:)``.
  public func trace(_ token: UInt64) { traced.watch(token) }

  public func takeAttempts(of token: UInt64) -> [CallAttempt] { traced.take(token) }

  /// Asks the node for the request's timing if its call is traced.
  func noteAttempt(_ request: UInt64, of call: PendingCall, to node: NodeID, now: Instant) {
    let attempt = CallAttempt(
      shard: call.shard, node: node, isToQuorum: configuration.placeInQuorum != nil, sentAt: now, request: request)
    guard traced.sent(attempt, for: procedures.owner(of: call.token) ?? call.token), detours.relay(for: node) == nil,
      let position = link(to: node)
    else { return }
    links[position].timed.append(request)
  }
}
