internal import Items

/// The workload that replays a census.
struct WorkloadFile {
  private struct Part {
    let pattern: Int
    var access: Access
    var share = KeyCounts.Share()
    var address = Address()
    var range: QueryRange?
  }

  private static let heading = """
    # Written by gantry record. Replay it with: gantry load --clean-up --workload FILE
    # Keys, values and names such as a0__ are made up. They keep the recorded types and sizes.
    # The attribute \(Disguise.absent) decides conditions and filters. \(Disguise.spare) holds hidden bytes and appended elements.

    """

  let patterns: [Pattern]
  private let stage: Stage
  private var parts: [Part]

  init(_ census: Census, hidesNames: Bool) {
    let patterns = census.patterns
    var parts = patterns.enumerated().flatMap { place, pattern in
      pattern.sample.accesses.map { Part(pattern: place, access: $0) }
    }
    let designs = parts.map(\.access.table).withoutRepeats
    let common = census.entities.values.flatMap(\.commonNames).filter {
      !hidesNames && ![Disguise.absent, Disguise.spare].contains($0.decoded)
    }
    stage = Stage(Disguise(keeping: designs.flatMap(\.declaredNames) + common))
    stage.tables = designs
    let scopes = parts.map { KeyCounts.Scope(patterns[$0.pattern].operation, $0.access) }
    for places in Array(parts.indices).groups(by: { scopes[$0] }) {
      let demands = places.map { parts[$0] }.map {
        patterns[$0.pattern].recorded.calls * ($0.access.sharesPartition ? 1 : $0.access.count)
      }
      let shares = census.keys[scopes[places[0]]]?.shares(for: demands) ?? []
      for (place, share) in zip(places, shares) { parts[place].share = share }
    }
    stage.openQueues(patterns)
    (self.patterns, self.parts) = (patterns, parts)
    for place in parts.indices.sorted(by: { parts[$0].access.writes && !parts[$1].access.writes }) { prepare(place) }
  }

  var warnings: [String] { stage.warnings }

  private mutating func prepare(_ place: Int) {
    let (part, pattern) = (parts[place], patterns[parts[place].pattern])
    switch part.access.verb {
    case .scan: stage.prepareScan(&parts[place].access)
    case .query: parts[place].range = stage.prepareQuery(part.access, in: pattern, part.share)
    default: parts[place].address = stage.address(of: part.access, in: pattern, part.share)
    }
  }

  func text(warnings: [String]) -> String {
    let written = parts.groups(by: \.pattern).map(pattern)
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

  private func pattern(_ parts: [Part]) -> JSONValue {
    let pattern = patterns[parts[0].pattern]
    var expected: [JSONValue] = parts.contains { $0.access.outcome == .refused } ? [.text("condition")] : []
    if pattern.operation.contains("Transact") { expected.append(.text("conflict")) }
    func step(_ parts: [Part]) -> JSONValue {
      JSONValue(fields: ["expect": .unlessEmpty(expected), pattern.operation: request(pattern.operation, parts)])
    }
    // A pattern with a reversal makes two calls.
    let scale = pattern.reversal == nil && patterns.contains { $0.reversal != nil } ? 2 : 1
    let head = JSONValue.members(["name": .text(pattern.name), "weight": .integer(pattern.recorded.calls * scale)])
    guard let reversal = pattern.reversal else { return .object(head.fields + step(parts).fields) }
    var back = parts[0]
    back.access = reversal
    return head.setting(["steps": .array([step(parts), step([back])])])
  }

  private func request(_ operation: String, _ parts: [Part]) -> JSONValue {
    func phrased(_ part: Part) -> JSONValue {
      Phrasing(ItemTemplates(access: part.access, address: part.address, disguise: stage.disguise))
        .request(range: part.range)
    }
    func list(_ parts: [Part], _ element: (Access.Verb, JSONValue) -> JSONValue = { $1 }) -> JSONValue {
      .array(
        parts.map {
          element($0.access.verb, phrased($0))
            .repeated($0.access.count, varying: $0.access.sharesPartition ? nil : $0.address.rank?.name)
        })
    }
    func byTable(_ content: ([Part]) -> JSONValue) -> JSONValue {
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
