internal import Catalog
internal import Coordinator
internal import Environment
internal import HTTPServer
internal import Messages

/// Traces one request whose client has asked where its time goes, and tells that in the header `Server-Timing`.
final class RequestTimer: CallTarget {
  /// A request asks with this header, whatever its value.
  static let header = "x-gantry-timing"

  private let host: CoordinatorHost
  private let clock: any Clock
  private let names: ProcessNames
  private let receivedAt: Instant
  private var calls: [TimedCall] = []

  init(_ host: CoordinatorHost, clock: any Clock, names: ProcessNames, receivedAt: Instant) {
    self.host = host
    self.clock = clock
    self.names = names
    self.receivedAt = receivedAt
  }

  var catalog: Catalog { host.catalog }
  var catalogVersion: UInt64 { host.catalogVersion }
  var foundings: Int { host.foundings }
  var isReady: Bool { host.isReady }
  var ageTimeMs: UInt64? { host.ageTimeMs }

  func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
    let submittedAt = clock.now
    host.submitTraced(call) { [self] outcome, attempts in
      calls.append(TimedCall(start: submittedAt, end: clock.now, attempts: attempts))
      completion(outcome)
    }
  }

  /// Adds the header. It holds no key, value or table name.
  func stamped(_ answer: HTTPAnswer) -> HTTPAnswer {
    let now = clock.now
    let isDelayed = answer.headers.contains { $0.name == HTTPAnswer.injectedHeader && $0.value.hasPrefix("delay") }
    let catalog = host.catalog
    func name(_ attempt: CallAttempt) -> String {
      let member = attempt.isToQuorum ? nil : catalog.members?.member(attempt.node)
      return member?.name ?? names.name(of: attempt.node, inQuorum: attempt.isToQuorum)
    }
    let split = TimeSplit(calls, from: receivedAt, to: now, isDelayed: isDelayed)
    var entries = [Self.entry("gantry", now.since(receivedAt), names.coordinator)]
    for part in split.parts {
      let fallback = part.cause == .queue ? names.coordinator : ""
      entries.append(Self.entry(part.cause.rawValue, part.time, part.attempt.map(name) ?? fallback))
    }
    // Only a leader makes a log entry.
    if let write = calls.last?.attempts.last, write.timing?.index ?? 0 > 0, !write.isToQuorum {
      entries.append("shard-\(write.shard.rawValue);desc=\(Self.quoted(name(write)))")
    }
    if let map = catalog.shardMap { entries.append("shards;desc=\"\(map.shards.count)\"") }
    var answer = answer
    answer.headers.append(("server-timing", entries.joined(separator: ", ")))
    return answer
  }

  private static func entry(_ name: String, _ time: Span, _ process: String) -> String {
    let (ms, microseconds) = (time.nanoseconds / 1_000).quotientAndRemainder(dividingBy: 1_000)
    return "\(name);dur=\(ms).\(String(1_000 + microseconds).dropFirst());desc=\(quoted(process))"
  }

  private static func quoted(_ name: String) -> String {
    "\"" + name.filter { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) } + "\""
  }
}
