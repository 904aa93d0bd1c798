public import Items
internal import Load

extension ApplicationReport {
  /// The part "Your application" as one object.
  public var json: JSONValue {
    .fields([
      "calls": .figure(calls), "failedCalls": .figure(failedCalls), "readUnits": .figure(readUnits),
      "writeUnits": .figure(writeUnits), "streamReads": .figure(streamReads),
      "findings": .array(findings.map(\.json)), "doubts": .array(doubts.map(\.json)),
      "operations": .array(operations.map(\.json)), "seconds": .array(seconds.map(\.json)),
      "notes": .array(notes.map(JSONValue.word)),
    ])
  }
}

extension ApplicationFinding {
  fileprivate var json: JSONValue {
    .fields([
      "kind": .word(kind.rawValue), "operation": .word(operation), "table": .word(table), "count": .figure(count),
      "fromSeconds": .figure(fromSeconds), "toSeconds": .figure(toSeconds), "detail": .word(detail),
      "repeatedBy": repeatedBy.map { JSONValue.word($0.rawValue) } ?? .null, "keys": .array(keys.map(JSONValue.word)),
      "advice": .word(kind.advice), "link": .word(kind.link),
    ])
  }
}

extension OperationSummary {
  fileprivate var json: JSONValue {
    let counts: [JSONValue.Member] = errors.sorted { $0.key < $1.key }.map {
      JSONValue.Member(name: Array($0.key.utf8), value: .figure($0.value))
    }
    return .fields([
      "operation": .word(operation), "calls": .figure(calls), "failed": .figure(failed),
      "sdkRetries": .figure(sdkRetries), "errors": .object(counts), "p50Ms": .figure(latency.p50Ms),
      "p99Ms": .figure(latency.p99Ms), "maxMs": .figure(latency.maxMs),
    ])
  }
}

extension ApplicationSecond {
  fileprivate var json: JSONValue {
    .fields(["second": .figure(second), "calls": .figure(calls), "failed": .figure(failed), "maxMs": .figure(maxMs)])
  }
}

extension JSONValue {
  fileprivate static func figure(_ value: Int) -> JSONValue { .number(Array(String(value).utf8)) }

  fileprivate static func figure(_ value: Double) -> JSONValue { .number(Array(Decimals.shortest(value, 3).utf8)) }
}
