internal import Items
internal import TableKit

/// The workload that replays a census.
struct WorkloadFile {
  private typealias Placed = (access: Access, address: Address, range: QueryRange?)

  private static let heading = """
    # Written by gantry record. Replay it with: gantry load --clean-up --workload FILE
    # Keys, values and names such as a0__ are made up. They keep the recorded types and sizes.
    # The attribute \(Disguise.absent) decides conditions and filters. \(Disguise.spare) holds hidden bytes and appended elements.

    """

  let patterns: [Pattern]
  private let stage: ReplayData
  private let parts: [Part]
  private let census: Census

  init(_ census: Census, hidesNames: Bool, keepsPrefixes: Bool) {
    var patterns = census.patterns
    let designs = patterns.flatMap(\.sample.accesses).map(\.table).withoutRepeats
    let common = census.entities.values.flatMap(\.commonNames).filter {
      !hidesNames && ![Disguise.absent, Disguise.spare].contains($0.decoded)
    }
    let revealed = designs.flatMap(\.declaredNames) + common
    PatternName.assign(to: &patterns, revealed: Set(revealed))
    self.patterns = patterns
    self.census = census
    parts = patterns.flatMap { pattern in pattern.sample.accesses.map { Part($0, of: pattern, census) } }
    stage = ReplayData(Disguise(keeping: revealed, keepsPrefixes: keepsPrefixes))
    stage.tables = designs
    stage.prepare(parts, calls: patterns.sum(\.recorded.calls))
  }

  var warnings: [String] {
    let prefixes = stage.disguise.keptPrefixes.sorted().joined(separator: " ")
    let caution =
      "These real beginnings of keys are kept. Check that none is data before you share the file: \(prefixes)"
    return stage.warnings + (prefixes.isEmpty ? [] : [caution])
  }

  func text(warnings: [String]) -> String {
    let byNumber = parts.groups(by: \.claim.pattern.number).map(variants)
    let written = patterns.kinds.map { kind in entry(kind[0].name, kind.flatMap { byNumber[$0.number] }) }
    let placeholders = JSONValue.array(written + stage.items).compact.split(separator: "{")
    let used = Set(placeholders.map { String($0.prefix { $0 != ":" }) })
    let values = (stage.values + [.members(["name": .text(ItemTemplates.coin), "range": .text("0..1")])])
      .filter { used.contains($0["name"]?.text ?? "") }
    let document = JSONValue(fields: [
      "kind": .text("requests"), "tablePrefix": .text("replay_"), "tables": .array(stage.tables.map(\.request)),
      "patterns": .array(written), "values": .unlessEmpty(values), "items": .unlessEmpty(stage.items),
    ])
    return Self.heading + warnings.map { "# Warning: \($0)\n" }.joined() + YAMLText.of(document)
  }

  private func entry(_ name: String, _ variants: [JSONValue]) -> JSONValue {
    let head = JSONValue.members(["name": .text(name)])
    guard variants.count > 1 else { return .object(head.fields + variants[0].fields) }
    return head.setting(["weight": .weight(variants.sum { $0["weight"]?.double ?? 0 }), "variants": .array(variants)])
  }

  /// A pattern, once for each lane of its queues, or for each order of its steps.
  private func variants(_ parts: [Part]) -> [JSONValue] {
    let pattern = parts[0].claim.pattern
    var expected: [JSONValue] = parts.contains { $0.access.outcome == .refused } ? [.text("condition")] : []
    // The margin allows for chance.
    let conflictPercentMax = census.conflictPercent(of: pattern.kind).map { min(Int((1.5 * $0).rounded()) + 1, 100) }
    if conflictPercentMax != nil { expected.append(.text("conflict")) }
    let turn = parts[0].claim.sharesItems ? pattern.turnedPercent : 0
    let ends = Set([0, turn] + parts.flatMap { $0.addresses.map(\.end) }).sorted()
    return ends.indices.dropFirst().map { lane in
      var placed: [Placed] = parts.map { part in
        (part.access, part.addresses[part.addresses.count { $0.end < ends[lane] }].address, part.range)
      }
      let steps = pattern.steps(of: parts[0].access, at: ends[lane] - 1).map { access in
        placed[0].access = access
        return JSONValue(fields: [
          "expect": .unlessEmpty(expected), "conflictPercentMax": conflictPercentMax.map { .integer($0) },
          pattern.operation: request(pattern.operation, placed),
        ])
      }
      let head = JSONValue.members([
        YAMLText.comment: .text(pattern.comment + (ends.count > 2 ? "; lane \(lane)" : "")),
        "weight": .weight(pattern.runs * Double(ends[lane] - ends[lane - 1]) / 100),
      ])
      return steps.count > 1 ? head.setting(["steps": .array(steps)]) : .object(head.fields + steps[0].fields)
    }
  }

  private func request(_ operation: String, _ parts: [Placed]) -> JSONValue {
    func phrased(_ part: Placed) -> JSONValue {
      Phrasing(ItemTemplates(access: part.access, address: part.address, disguise: stage.disguise))
        .request(range: part.range)
    }
    func list(_ parts: [Placed], _ element: (Access.Verb, JSONValue) -> JSONValue = { $1 }) -> JSONValue {
      .array(
        parts.map {
          element($0.access.verb, phrased($0))
            .repeated($0.access.count, varying: $0.access.sharesPartition ? nil : $0.address.rank?.name)
        })
    }
    func byTable(_ content: ([Placed]) -> JSONValue) -> JSONValue {
      let tables = parts.groups(by: \.access.table.name).map { ($0[0].access.table.name, content($0)) }
      return .members(["RequestItems": JSONValue(pairs: tables)])
    }
    func action(_ verb: Access.Verb) -> String {
      verb == .check ? "ConditionCheck" : verb.rawValue.prefix(1).uppercased() + verb.rawValue.dropFirst()
    }
    switch operation {
    case "BatchGetItem":
      return byTable { parts in
        phrased(parts[0]).only("ProjectionExpression", "ExpressionAttributeNames", "ConsistentRead")
          .setting(["Keys": list(parts) { $1["Key"] ?? .null }])
      }
    case "BatchWriteItem":
      return byTable { parts in list(parts) { .members([action($0) + "Request": $1.only("Item", "Key")]) } }
    case "TransactGetItems", "TransactWriteItems":
      return .members(["TransactItems": list(parts) { .members([action($0): $1]) }])
    case "BatchExecuteStatement": return .members(["Statements": list(parts)])
    case "ExecuteTransaction": return .members(["TransactStatements": list(parts)])
    default: return phrased(parts[0])
    }
  }
}
