internal import Items
internal import ReportKit

/// The JSON form of a report, which `--json` writes and `compare` reads. Names end in their unit; times are
/// milliseconds.
extension RunReport {
  /// Of the format; raised where an older reader would misunderstand.
  static let format = 1

  /// One line, with its line break. It is written piece by piece, because a long run has many seconds.
  public var json: [UInt8] {
    var writer = JSONWriter(capacity: 16_384 + seconds.count * 512)
    writer.beginObject()
    writer.member("format", Self.format)
    writer.key("settings")
    writer.value(settings.json)
    writer.member("startedAt", startedAt)
    writer.member("elapsedMs", elapsedMs)
    if isInterrupted { writer.member("interrupted", true) }
    writer.array("operations", operations) { $0.value($1.json) }
    writer.key("total")
    writer.value(total.json)
    writer.array("errors", errors) { $0.value($1.json) }
    writer.member("retries", retries)
    writer.member("missed", missed)
    writer.member("consumedCapacityUnits", consumedCapacity)
    writer.member("cpuMicrosecondsPerOperation", cpuMicrosecondsPerOperation)
    writer.array("assertions", assertions) { $0.value($1.json) }
    writer.array("seconds", seconds) { $0.value($1.json) }
    let sections: [(StaticString, JSONValue?)] = [
      ("rateSearch", rateFinding?.json), ("tail", tail?.json), ("amazon", forecast?.json),
      ("histograms", histograms?.json),
    ]
    for case (let name, let section?) in sections {
      writer.key(name)
      writer.value(section)
    }
    if let cost {
      writer.key("cost")
      writer.rawValue(cost.json)
    }
    writer.endObject()
    return writer.bytes + [UInt8(ascii: "\n")]
  }
}

extension RunSettings {
  fileprivate var json: JSONValue {
    JSONValue(fields: [
      "loop": .text(isOpenLoop ? "open" : "closed"), "workload": .text(workload),
      "set": overrides.map { .array($0.map { JSONValue.text($0) }) }, "seed": .integer(seed),
      "endpoints": .array(endpoints.map { JSONValue.text($0) }), "clients": .integer(clients),
      "clientsMax": clientsMax.map { JSONValue.integer($0) }, "ratePerSecond": .decimal(rate), "stages": .text(stages),
      "durationMs": .decimal(durationMs), "warmUpMs": .decimal(warmUpMs), "answerWithinMs": .decimal(answerWithinMs),
      "part": part.map { .members(["number": .integer($0.number), "count": .integer($0.count)]) },
    ])
  }
}

extension OperationReport {
  fileprivate var json: JSONValue {
    JSONValue(fields: [
      "kind": .text(kind), "count": .integer(count), "errors": .integer(errors),
      "answeredWell": answeredWell.map { JSONValue.integer($0) }, "unsent": .integer(unsent),
      "perSecond": .decimal(perSecond), "latency": latency.json, "serviceTime": serviceTime.json,
      "empty": .integer(empty), "refused": .integer(refused), "successLatency": successLatency?.json,
    ])
  }
}

extension LatencySummary {
  fileprivate var json: JSONValue {
    .members([
      "count": .integer(count), "meanMs": .decimal(meanMs), "p50Ms": .decimal(p50Ms), "p90Ms": .decimal(p90Ms),
      "p95Ms": .decimal(p95Ms), "p99Ms": .decimal(p99Ms), "p999Ms": .decimal(p999Ms), "maxMs": .decimal(maxMs),
      "percentiles": .array(percentiles.map(\.json)),
    ])
  }
}

extension Percentile {
  fileprivate var json: JSONValue {
    .members(["quantile": .decimal(quantile), "valueMs": .decimal(valueMs)])
  }
}

extension SecondReport {
  fileprivate var json: JSONValue {
    .members([
      "atSeconds": .decimal(atSeconds), "lengthSeconds": .decimal(lengthSeconds), "total": total.json,
      "kinds": .array(kinds.map(\.json)), "waiting": backlog.json,
    ])
  }
}

extension Backlog {
  var json: JSONValue {
    .members(["operations": .integer(operations), "unsent": .integer(unsent), "longestMs": .decimal(longestMs)])
  }
}

extension SecondValues {
  fileprivate var json: JSONValue {
    .members([
      "operations": .integer(operations), "errors": .integer(errors), "p50Ms": .decimal(p50Ms),
      "p95Ms": .decimal(p95Ms), "p99Ms": .decimal(p99Ms), "p999Ms": .decimal(p999Ms), "maxMs": .decimal(maxMs),
    ])
  }
}

extension ErrorCount {
  fileprivate var json: JSONValue {
    .members(["type": .text(type), "count": .integer(count), "isExpected": .bool(isExpected)])
  }
}

extension AssertionResult {
  fileprivate var json: JSONValue {
    .members(["text": .text(text), "isHeld": .bool(isHeld), "measured": .text(measured)])
  }
}
