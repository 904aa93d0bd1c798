import Client
import DataAPI
import Environment
import Glibc
import Items
import Logging
import OS
import Settings
import Synchronization
import Telemetry

/// Collects the spans of a coordinator's loops, and sends them to an OTLP/HTTP receiver as JSON. No request waits for it:
/// spans that find no room or that the receiver does not take are dropped and counted.
final class SpanExporter: RequestTracer {
  let clock: any Clock
  private let settings: CoordinatorSettings
  private let endpoint: Endpoint
  private let path: String
  private let logger: Logger
  private let http: HTTPClient = HTTPClient(authorities: nil)
  private let queue: Mutex<[TraceSpan]> = Mutex([])
  private let sender: Mutex<Task<Void, Never>?> = Mutex(nil)
  private let isFailing: Atomic<Bool> = Atomic(false)
  private let exported: Counter
  private let dropped: Counter

  private static let queuedSpansMax: Int = 8_192
  private static let spansPerPostMax: Int = 512
  private static let intervalMs: Int = 200
  private static let timeoutMs: Int = 3_000

  /// Nil if the settings name no receiver.
  init?(_ settings: CoordinatorSettings, clock: any Clock, _ registry: inout MetricRegistry, _ logger: Logger) {
    guard let traces: TraceDestination = settings.traces, let endpoint: Endpoint = Endpoint(traces.origin) else {
      return nil
    }
    (self.settings, self.clock, self.endpoint, path, self.logger) = (settings, clock, endpoint, traces.path, logger)
    exported = registry.counter("gantry_trace_spans_exported_total", help: "Spans that the OTLP receiver took.")
    dropped = registry.counter(
      "gantry_trace_spans_dropped_total", help: "Spans that found the queue full, or that the receiver did not take.")
  }

  func begin(_ traceparent: String, _ operation: OperationName, receivedAt: Instant) -> (any TracedRequest)? {
    TraceParent(traceparent).map { RequestTrace($0, operation, receivedAt: receivedAt, exporter: self) }
  }

  func add(_ spans: [TraceSpan]) {
    queue.withLock { queue in
      if queue.count + spans.count <= Self.queuedSpansMax { queue += spans } else { dropped.add(UInt64(spans.count)) }
    }
  }

  func start() {
    let task: Task<Void, Never> = Task {
      while !Task.isCancelled {
        try? await TaskTimer.sleep(for: .milliseconds(Self.intervalMs))
        await sendQueued()
      }
    }
    sender.withLock { $0 = task }
  }

  /// Sends what is left.
  func shutDown() async {
    let task: Task<Void, Never>? = sender.withLock { $0 }
    task?.cancel()
    await task?.value
    await http.shutDown()
  }

  /// After a failure the rest is dropped too, so that a silent receiver costs one timeout.
  private func sendQueued() async {
    var rest: ArraySlice<TraceSpan> = queue.withLock { queue in
      defer { queue = [] }
      return queue[...]
    }
    while !rest.isEmpty {
      let batch: ArraySlice<TraceSpan> = rest.prefix(Self.spansPerPostMax)
      let (taken, failure) = await post(batch)
      if isFailing.exchange(failure != nil, ordering: .relaxed) == false, let failure {
        logger.warning("spans are dropped; check 'tracesEndpoint'", metadata: ["reason": "\(failure)"])
      }
      guard let taken else { return dropped.add(UInt64(rest.count)) }
      exported.add(UInt64(taken))
      dropped.add(UInt64(batch.count - taken))
      rest = rest.dropFirst(batch.count)
    }
  }

  /// Returns how many spans the receiver took, and why it did not take all. The number is nil if the whole call failed.
  private func post(_ spans: ArraySlice<TraceSpan>) async -> (taken: Int?, failure: String?) {
    let request = HTTPRequest("POST", path, headers: [("content-type", "application/json")], body: body(of: spans))
    do throws(TransportFailure) {
      let response = try await http.send(request, to: endpoint, timeoutMs: Self.timeoutMs)
      guard response.status / 100 == 2 else { return (nil, "\(endpoint) answered with status \(response.status)") }
      // OTLP writes a 64-bit integer as a string or as a number.
      let count = (try? JSONValue(parsing: response.body))?["partialSuccess"]?["rejectedSpans"]
      guard let rejected = count?.integer ?? count?.text.flatMap({ Int($0) }), rejected > 0 else {
        return (spans.count, nil)
      }
      return (max(0, spans.count - rejected), "\(endpoint) rejected \(rejected) of \(spans.count) spans")
    } catch { return (nil, error.description) }
  }

  private func body(of spans: ArraySlice<TraceSpan>) -> [UInt8] {
    let epochNs: UInt64 = Self.epochNs(of: clock)
    var nodes: [String?] = []
    for span: TraceSpan in spans where !nodes.contains(span.node) { nodes.append(span.node) }
    var json: JSONWriter = JSONWriter()
    json.beginObject()
    json.key("resourceSpans")
    json.beginArray()
    for node: String? in nodes { write(spans.filter { $0.node == node }, of: node, epochNs, to: &json) }
    json.endArray()
    json.endObject()
    return json.bytes
  }

  /// Spans are often shorter than the millisecond of ``Clock/wallTimeMs``.
  private static func epochNs(of clock: any Clock) -> UInt64 {
    var time: timespec = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return (UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)) &- clock.now.nanoseconds
  }

  private func write(_ spans: [TraceSpan], of node: String?, _ epochNs: UInt64, to json: inout JSONWriter) {
    json.beginObject()
    json.key("resource")
    json.beginObject()
    let service: String = node == nil ? "gantry-coordinator" : "gantry-node"
    let region = settings.quorum?.nodes.first { $0.name == node }?.zone ?? settings.region
    TraceSpan.write(
      [
        ("service.name", .text(service)), ("service.instance.id", .text(node ?? settings.name)),
        ("cloud.region", .text(region)),
      ], to: &json)
    json.endObject()
    json.key("scopeSpans")
    json.beginArray()
    json.beginObject()
    json.key("scope")
    json.rawValue(Array(#"{"name":"gantry"}"#.utf8))
    json.key("spans")
    json.beginArray()
    for span: TraceSpan in spans { span.write(to: &json, epochNs: epochNs) }
    json.endArray()
    json.endObject()
    json.endArray()
    json.endObject()
  }
}
