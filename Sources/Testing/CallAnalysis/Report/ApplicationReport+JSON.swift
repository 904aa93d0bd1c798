public import Items
internal import ReportKit

extension ApplicationReport {
  /// The part "Your application" as one object.
  public var json: JSONValue {
    .members([
      "calls": .integer(calls), "failedCalls": .integer(failedCalls), "readUnits": .figure(readUnits),
      "writeUnits": .figure(writeUnits), "streamReads": .integer(streamReads),
      "findings": .array(findings.map(\.json)), "doubts": .array(doubts.map(\.json)),
      "accepted": .array(accepted.map(\.json)),
      "operations": .array(operations.map(\.json)), "seconds": .array(seconds.map(\.json)),
      "notes": .array(notes.map { .text($0) }), "notJudged": .array(gaps.map(\.json)),
    ])
  }
}

extension ApplicationFinding {
  fileprivate var json: JSONValue {
    .members([
      "kind": .text(kind.rawValue), "operation": .text(operation), "table": .text(table), "count": .integer(count),
      "fromSeconds": .figure(fromSeconds), "toSeconds": .figure(toSeconds), "detail": .text(detail),
      "repeatedBy": .text(repeatedBy?.rawValue), "keys": .array(keys.map { .text($0) }),
      "attributes": .array(attributes.map { .text($0) }), "history": history?.json ?? .null, "reason": .text(reason),
      "advice": .text(kind.advice), "link": .text(kind.link),
    ])
  }
}

extension OperationSummary {
  fileprivate var json: JSONValue {
    func counts(_ byName: [String: Int]) -> JSONValue {
      .object(
        byName.sorted { $0.key < $1.key }.map {
          JSONValue.Member(name: Array($0.key.utf8), value: .integer($0.value))
        })
    }
    return .members([
      "operation": .text(operation), "calls": .integer(calls), "failed": .integer(failed),
      "sdkRetries": .integer(sdkRetries), "errors": counts(errors), "cancellationReasons": counts(cancellations),
      "p50Ms": .figure(latency.p50Ms),
      "p99Ms": .figure(latency.p99Ms), "maxMs": .figure(latency.maxMs),
    ])
  }
}

extension ApplicationSecond {
  fileprivate var json: JSONValue {
    .members([
      "second": .integer(second), "calls": .integer(calls), "failed": .integer(failed), "maxMs": .figure(maxMs),
    ])
  }
}

extension JSONValue {
  fileprivate static func figure(_ value: Double) -> JSONValue { .number(Array(Decimals.shortest(value, 3).utf8)) }
}
