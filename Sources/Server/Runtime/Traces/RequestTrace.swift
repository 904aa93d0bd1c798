import Coordinator
import DataAPI
import Environment
internal import HTTPServer
import Messages

/// Makes the spans of one request: the coordinator's, one for each request to a node, and those of the node and its log.
final class RequestTrace: TracedRequest {
  private let exporter: SpanExporter
  private var root: TraceSpan

  init(_ parent: TraceParent, _ operation: OperationName, receivedAt: Instant, exporter: SpanExporter) {
    self.exporter = exporter
    root = TraceSpan(
      trace: parent.trace, parent: parent.span, name: operation.rawValue, kind: .server, start: receivedAt,
      end: receivedAt, attributes: [("rpc.system", .text("aws-api")), ("rpc.method", .text(operation.rawValue))])
  }

  func add(_ attempts: [CallAttempt], nodeName: (CallAttempt) -> String) {
    let now = exporter.clock.now
    exporter.add(attempts.flatMap { spans(of: $0, node: nodeName($0), now: now) })
  }

  func end(with answer: HTTPAnswer) {
    root.end = exporter.clock.now
    root.attributes.append(("http.response.status_code", .number(UInt64(answer.status))))
    root.isFailed = answer.status >= 500
    exporter.add([root])
  }

  private func spans(of attempt: CallAttempt, node: String, now: Instant) -> [TraceSpan] {
    var asked: TraceSpan = root.child("ask node", .client, from: attempt.sentAt, to: attempt.endedAt ?? now)
    let shard: String = attempt.shard == .metadata ? "metadata" : "\(attempt.shard.rawValue)"
    asked.attributes = [
      ("gantry.shard", .text(shard)), ("gantry.node", .text(node)),
      ("gantry.outcome", .text(Self.outcome(of: attempt))),
    ]
    asked.isFailed = !attempt.isAnswered
    guard let timing: RequestTiming = attempt.timing else { return [asked] }
    // A node tells durations only. The way there is taken to be as long as the way back.
    let roundTripNs: UInt64 = asked.end.since(asked.start).nanoseconds
    let arrival: Instant = asked.start + Span(nanoseconds: (roundTripNs - min(timing.answeredNs, roundTripNs)) / 2)
    var served: TraceSpan = asked.child(
      "serve", .server, from: arrival, to: min(arrival + Span(nanoseconds: timing.answeredNs), asked.end))
    served.node = node
    served.attributes = [("gantry.shard", .text(shard))]
    guard timing.index > 0 else { return [asked, served] }
    return [
      asked, served, Self.logSpan("log sync", until: timing.syncedNs, timing, in: served),
      Self.logSpan("log commit", until: timing.committedNs, timing, in: served),
    ]
  }

  /// A step that was not over at the answer ends with it: followers can commit an entry before its leader has synced it.
  private static func logSpan(_ name: String, until endNs: UInt64, _ timing: RequestTiming, in served: TraceSpan)
    -> TraceSpan
  {
    let start: Instant = min(served.start + Span(nanoseconds: timing.appendedNs), served.end)
    let end: Instant = endNs == 0 ? served.end : min(served.start + Span(nanoseconds: endNs), served.end)
    var span: TraceSpan = served.child(name, .inner, from: start, to: end)
    span.attributes = [
      ("gantry.log.index", .number(timing.index)), ("gantry.outcome", .text(endNs == 0 ? "unfinished" : "done")),
    ]
    return span
  }

  /// Never the text of a refusal, which may quote a request.
  private static func outcome(of attempt: CallAttempt) -> String {
    switch attempt.refusal {
    case nil: attempt.isAnswered ? "answered" : "no answer"
    case .notLeader, .otherTerm: "not leader"
    case .overloaded: "overloaded"
    case .conflict: "conflict"
    case .outcomeUnknown: "unknown"
    case .expired, .wrongShard, .unknownTable, .invalid, .failed: "refused"
    }
  }
}
