internal import Items

extension RunComparison {
  /// One line, with its line break. `before` and `after` are in the unit that the metric's name ends in; `isBetter` is
  /// null where nothing changed.
  public var json: [UInt8] {
    let json = JSONValue.members([
      "format": .integer(1), "before": .text(names.before), "after": .text(names.after),
      "warnings": .array(warnings.map { .text($0) }), "differences": .array(differences.map(\.json)),
      "outcome": .text(outcome.rawValue), "headline": .text(headline),
    ])
    return json.serialized + [UInt8(ascii: "\n")]
  }
}

extension MetricChange {
  fileprivate var json: JSONValue {
    .members([
      "kind": .text(kind), "metric": .text(metric.member), "before": .decimal(before), "after": .decimal(after),
      "verdict": .text(verdict.rawValue), "isBetter": isBetter.map(JSONValue.bool) ?? .null,
      "isWorse": .bool(isWorse), "isOfStall": .bool(isOfStall),
    ])
  }
}
