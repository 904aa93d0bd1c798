public import Environment
public import Messages
import Raft
import Replicas

/// Times the requests that a coordinator traces. It only watches: no answer depends on it.
struct RequestStopwatch {
  private struct Timed {
    let connection: UInt64
    let arrivedAt: Instant
    var timing: RequestTiming
    /// Where its entry was appended.
    var place: (group: GroupID, term: Term)?

    /// Never 0, which stands for a step that did not happen.
    func elapsedNs(_ now: Instant) -> UInt64 { max(now.since(arrivedAt).nanoseconds, 1) }
  }

  private var timed: [Timed] = []
  /// Each turn looks at all of them. Further requests are served without timings.
  private static let requestsMax: Int = 256

  var isRunning: Bool { !timed.isEmpty }

  mutating func start(_ requests: [UInt64], of connection: UInt64, now: Instant) {
    for request: UInt64 in requests.prefix(Self.requestsMax - timed.count) {
      timed.append(Timed(connection: connection, arrivedAt: now, timing: RequestTiming(request: request)))
    }
  }

  /// The request has just become the last entry of the replica's log.
  mutating func appended(_ to: ReplyTo, _ replica: Replica, now: Instant) {
    guard case .connection(let connection, let request) = to, let position: Int = find(request, connection) else {
      return
    }
    timed[position].place = (replica.group, replica.raft.term)
    timed[position].timing.index = replica.raft.last.index
    timed[position].timing.appendedNs = timed[position].elapsedNs(now)
  }

  /// Notes which entries are synced or committed by now. In a later term, the index may be that of another entry.
  mutating func look(at replicas: [Replica], now: Instant) {
    for position: Int in timed.indices {
      guard let (group, term) = timed[position].place,
        let replica: Replica = replicas.first(where: { $0.group == group }), replica.raft.term == term
      else { continue }
      let elapsedNs: UInt64 = timed[position].elapsedNs(now)
      let timing: RequestTiming = timed[position].timing
      if timing.syncedNs == 0, replica.raft.synced >= timing.index { timed[position].timing.syncedNs = elapsedNs }
      if timing.committedNs == 0, replica.raft.commit >= timing.index { timed[position].timing.committedNs = elapsedNs }
    }
  }

  mutating func stop(_ request: UInt64, of connection: UInt64, now: Instant) -> RequestTiming? {
    guard let position: Int = find(request, connection) else { return nil }
    var ended: Timed = timed.remove(at: position)
    ended.timing.answeredNs = ended.elapsedNs(now)
    return ended.timing
  }

  mutating func forget(_ connection: UInt64) { timed.removeAll { $0.connection == connection } }

  private func find(_ request: UInt64, _ connection: UInt64) -> Int? {
    timed.firstIndex { $0.timing.request == request && $0.connection == connection }
  }
}

extension Node {
  /// Whether ``takeTimings(of:connection:)`` may have any.
  public var isTiming: Bool { stopwatch.isRunning }

  /// Whether it is merging sorted files, which takes disk time from its log.
  public var isMerging: Bool { storage.isMerging(now: clock()) }

  /// These requests come next on the connection, and their sender wants their timings.
  public func startTiming(_ requests: [UInt64], connection: UInt64, now: Instant) {
    stopwatch.start(requests, of: connection, now: now)
  }

  /// To be called when the responses are sent.
  public func takeTimings(of responses: [Response], connection: UInt64) -> [RequestTiming] {
    let now: Instant = clock()
    return responses.compactMap { stopwatch.stop($0.id, of: connection, now: now) }
  }
}
