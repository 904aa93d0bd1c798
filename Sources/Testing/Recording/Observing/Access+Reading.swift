internal import CallAnalysis
internal import Expressions
internal import Items
internal import PartiQL
internal import TableKit

extension Access {
  /// Nil for a part that is not valid.
  init?(at place: Int, of call: WaitingCall, in table: TableDesign) {
    let part = call.parts[place]
    guard let source = ([table.primary] + table.indexes).first(where: { $0.name == part.index }) else { return nil }
    self.init(verb: Self.verb(at: place, of: call), table: table, source: source)
    var json = part.json
    if call.operation == "BatchGetItem" {
      let tables = call.body["RequestItems"]?.fields ?? []
      json = tables.first { ("/" + $0.name.decoded).hasSuffix("/" + table.name) }?.value ?? json
    }
    options = json.only(
      "ConsistentRead", "Limit", "ScanIndexForward", "Select", "ReturnValues", "ReturnValuesOnConditionCheckFailure",
      "ReturnItemCollectionMetrics", "TotalSegments")
    page.continues = !json.only("ExclusiveStartKey", "NextToken").fields.isEmpty
    changes = part.changes ?? []
    keyed = (part.json["Key"] ?? part.json["Item"])?.attributeMap ?? keyed
    do { if let statement = part.statement { try read(statement, json) } else { try read(json) } } catch { return nil }
    guard isRange || table.primary.holds(keyed) else { return nil }
  }

  private static func verb(at place: Int, of call: WaitingCall) -> Verb {
    let part = call.parts[place]
    switch part.statement?.action {
    case .select: return .get
    case .exists: return .check
    case .insert: return .put
    case .update: return .update
    case .delete: return .delete
    case nil:
      if call.kind == .read { return Verb(rawValue: call.operation.lowercased()) ?? .get }
      if call.operation == "UpdateItem" || part.json["UpdateExpression"]?.text != nil { return .update }
      return part.isCheck ? .check : part.json["Item"] == nil ? .delete : .put
    }
  }

  private mutating func read(_ json: JSONValue) throws {
    let names = json["ExpressionAttributeNames"]?.fields.map { (placeholder: $0.name, name: $0.value.bytes ?? []) }
    var context = try ExpressionContext(
      names: names?.isEmpty == false ? names : nil, values: json["ExpressionAttributeValues"]?.attributeMap)
    if json.fields.contains(where: { $0.name.decoded.hasSuffix("Expression") && $0.value != .null }) {
      escapedNames = Set((names ?? []).map(\.name))
    }
    func node(_ text: JSONValue?, legacy: JSONValue?, any: Bool) throws -> Condition.Node? {
      if let text = text?.bytes { return try Condition.parse(text, role: .filter, context: &context).node }
      return try Condition.legacy((legacy?.fields ?? []).map(LegacyCondition.init), role: .filter, any: any)?.node
    }
    condition = try node(
      json["ConditionExpression"] ?? json["FilterExpression"],
      legacy: json["Expected"] ?? json["QueryFilter"] ?? json["ScanFilter"],
      any: json["ConditionalOperator"]?.text == "OR")
    for term in try node(json["KeyConditionExpression"], legacy: json["KeyConditions"], any: false)?.conjuncts ?? [] {
      take(keyTerm: term)
    }
    projection =
      try json["ProjectionExpression"]?.bytes.map { try Projection.parse($0, context: &context).paths }
      ?? json.list("AttributesToGet").compactMap(\.bytes).map(DocumentPath.init(name:))
  }

  private mutating func take(keyTerm term: Condition.Node) {
    switch term {
    case .compare(let comparator, .value(let value), .path(let path)):
      take(keyTerm: .compare(comparator.mirrored, .path(path), .value(value)))
    case .compare(.equal, .path(let path), .value(let value)): keyed[path.topLevelName] = value
    case .compare(let comparator, _, .value(let value)):
      page.bound = (comparator == .less || comparator == .lessOrEqual ? .below : .above, value)
    case .between(_, .value(let value), _): page.bound = (.between, value)
    case .beginsWith(_, .value(let value)): page.bound = (.prefix, value)
    default: break
    }
  }

  private mutating func read(_ statement: PartiQLStatement, _ json: JSONValue) throws {
    (isStatement, hasLiterals) = (true, json.list("Parameters").isEmpty)
    let pieces = (json["Statement"]?.bytes ?? []).split { "\"'".utf8.contains($0) }
    escapedNames = Set(pieces.map(Array.init))
    projection = try statement.columns.projection()?.paths ?? []
    returning = statement.returning.map { "\($0.isWhole ? "ALL" : "MODIFIED") \($0.isOld ? "OLD" : "NEW") *" }
    if let plan = try? ItemPlan(statement, table.primary.statementKeys, operation: "") {
      keyed = plan.keyed
      // The plan's first term is implied by the kind of statement.
      switch plan.condition?.node {
      case .all(let terms), .any(let terms): condition = Condition.Node(allOf: Array(terms.dropFirst()))
      default: break
      }
      return
    }
    switch try ReadPlan(statement, source.statementKeys) {
    case .scan(let filter): (verb, condition) = (.scan, filter?.node)
    case .keys(let reads, let reverse):
      (verb, page.partitions, page.descends) = (.query, reads.count, reverse)
      keyed[source.partition[0].name] = reads[0].partition
      let terms = reads[0].filter?.node.conjuncts ?? []
      condition = Condition.Node(
        allOf: terms.filter { !Condition($0).referencedTopLevelNames.contains(where: source.hasKey) })
      switch reads[0].ranges.first {
      case .equal(let value): keyed[source.sort[0].name] = value
      case .less(let value), .lessOrEqual(let value): page.bound = (.below, value)
      case .greater(let value), .greaterOrEqual(let value): page.bound = (.above, value)
      case .between(let value, _): page.bound = (.between, value)
      case .beginsWith(let value): page.bound = (.prefix, value)
      case nil: break
      }
    }
  }
}

extension Condition.Node {
  fileprivate init?(allOf terms: [Self]) {
    guard let first = terms.first else { return nil }
    self = terms.count == 1 ? first : .all(terms)
  }

  var conjuncts: [Self] { if case .all(let terms) = self { terms.flatMap(\.conjuncts) } else { [self] } }
}

extension LegacyCondition {
  fileprivate init(_ entry: JSONValue.Member) {
    self.init(name: entry.name)
    comparison = entry.value["ComparisonOperator"]?.text.flatMap(LegacyOperator.init)
    values = entry.value["AttributeValueList"]?.elements?.compactMap(\.attributeValue)
    value = entry.value["Value"]?.attributeValue
  }
}
