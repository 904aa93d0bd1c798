internal import Catalog
internal import Coordinator
internal import Environment
internal import HTTPServer
internal import Messages

/// Carries out the calls of a request that is timed, traced or both, and notes their attempts. Confined to its loop.
final class WatchedRequest: CallTarget {
  private let host: CoordinatorHost
  private let clock: any Clock
  private let names: ProcessNames
  private let receivedAt: Instant
  private let trace: (any TracedRequest)?
  /// Nil unless the client has asked for timings.
  private var calls: [TimedCall]?

  init(
    _ host: CoordinatorHost, clock: any Clock, names: ProcessNames, receivedAt: Instant, isTimed: Bool,
    trace: (any TracedRequest)?
  ) {
    self.host = host
    self.clock = clock
    self.names = names
    self.receivedAt = receivedAt
    self.trace = trace
    calls = isTimed ? [] : nil
  }

  var catalog: Catalog { host.catalog }
  var catalogVersion: UInt64 { host.catalogVersion }
  var foundings: Int { host.foundings }
  var isReady: Bool { host.isReady }
  var ageTimeMs: UInt64? { host.ageTimeMs }

  func usualItemBytes(of table: TableID) -> Int? { host.usualItemBytes(of: table) }

  func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
    let submittedAt = clock.now
    host.submitTraced(call) { [self] outcome, attempts in
      calls?.append(TimedCall(start: submittedAt, end: clock.now, attempts: attempts))
      trace?.add(attempts, nodeName: nodeName)
      completion(outcome)
    }
  }

  /// Returns the answer that the client gets.
  func end(with answer: HTTPAnswer) -> HTTPAnswer {
    trace?.end(with: answer)
    guard let calls else { return answer }
    let now = clock.now
    let isDelayed = answer.headers.contains { $0.name == HTTPAnswer.injectedHeader && $0.value.hasPrefix("delay") }
    var header = TimingHeader(coordinator: names.coordinator, total: now.since(receivedAt), nodeName: nodeName)
    header.add(TimeSplit(calls, from: receivedAt, to: now, isDelayed: isDelayed))
    if let attempt = calls.last?.attempts.last { header.addState(seenBy: attempt) }
    if let map = catalog.shardMap { header.add(shardCount: map.shards.count) }
    var answer = answer
    answer.headers.append((TimingHeader.name, header.value))
    return answer
  }

  private func nodeName(of attempt: CallAttempt) -> String {
    let member = attempt.isToQuorum ? nil : catalog.members?.member(attempt.node)
    return member?.name ?? names.name(of: attempt.node, inQuorum: attempt.isToQuorum)
  }
}
