internal import Bytes
import DataAPI
import Environment
import Items

/// One step of a traced request. It holds names of operations, numbers and times, and nothing that a client wrote.
struct TraceSpan: Sendable {
  /// Raw values are OTLP's.
  enum Kind: Int {
    case inner = 1
    case server = 2
    case client = 3
  }

  enum Value {
    case text(String)
    case number(UInt64)
  }

  let trace: String
  let id: String = UInt64.random(in: 1 ... .max).digits(16)
  let parent: String
  let name: String
  let kind: Kind
  let start: Instant
  var end: Instant
  /// The node whose work it shows; nil for the coordinator's.
  var node: String?
  var attributes: [(name: String, value: Value)] = []
  var isFailed: Bool = false

  func child(_ name: String, _ kind: Kind, from start: Instant, to end: Instant) -> TraceSpan {
    TraceSpan(trace: trace, parent: id, name: name, kind: kind, start: start, end: max(start, end), node: node)
  }

  /// Writes OTLP's JSON, in which 64-bit numbers are strings.
  ///
  /// - Parameter epochNs: the wall time at which the steady clock showed 0.
  func write(to json: inout JSONWriter, epochNs: UInt64) {
    json.beginObject()
    json.member("traceId", trace)
    json.member("spanId", id)
    json.member("parentSpanId", parent)
    json.member("name", name)
    json.key("kind")
    json.integer(kind.rawValue)
    json.member("startTimeUnixNano", "\(epochNs &+ start.nanoseconds)")
    json.member("endTimeUnixNano", "\(epochNs &+ end.nanoseconds)")
    Self.write(attributes, to: &json)
    if isFailed {
      json.key("status")
      json.rawValue(Array(#"{"code":2}"#.utf8))
    }
    json.endObject()
  }

  static func write(_ attributes: [(name: String, value: Value)], to json: inout JSONWriter) {
    json.key("attributes")
    json.beginArray()
    for (name, value) in attributes {
      json.beginObject()
      json.member("key", name)
      json.key("value")
      json.beginObject()
      switch value {
      case .text(let text): json.member("stringValue", text)
      case .number(let number): json.member("intValue", "\(number)")
      }
      json.endObject()
      json.endObject()
    }
    json.endArray()
  }
}
