internal import Items

/// One item's part of a transaction. An update names only what changed, so other applications keep their attributes.
struct GuardedWrite {
  /// Gateways raise `revision`. The others show the writes of applications that do not.
  private static let guards: [String] = ["revision", "updatedAt", "orderStatus", "reportStatus", "encounterStatus"]
  /// What a billing office adds. A condition can rule out a new attribute only by its name.
  private static let additions: [String] = ["claimNumber", "insuranceAmount", "patientResponsibility"]

  private let key: RecordKey
  private var attributes: [String: AttributeValue]
  private var action: String = "ConditionCheck"
  private var conditions: [String] = []
  private var update: String?
  private var names: [String] = []
  private var values: [String: AttributeValue] = [:]

  init(_ item: RecordItem) {
    key = item.key
    attributes = item.attributes
    attributes["revision"] = .number(Number((item.stored?["revision"]?.recordInteger ?? 0) &+ 1))
    guard let stored: [String: AttributeValue] = item.stored else {
      conditions = ["attribute_not_exists(PK)"]
      if item.exists { action = "Put" }
      return
    }
    conditions = stored["revision"] == nil ? ["attribute_exists(PK)", "attribute_not_exists(revision)"] : []
    for name: String in Self.guards {
      if let value: AttributeValue = stored[name] { conditions.append(equation(name, value)) }
    }
    if !item.exists {
      action = "Delete"
      guardRest(of: stored)
    } else if item.isChanged {
      action = "Update"
      update = changes(from: stored)
    }
  }

  /// A delete takes other applications' attributes with it, so these must be unchanged too.
  private mutating func guardRest(of stored: [String: AttributeValue]) {
    let rest: [String: AttributeValue] = stored.filter { !Self.guards.contains($0.key) }
    for (name, value): (String, AttributeValue) in rest.prefix(RecordLimits.guardedAttributesMax) {
      conditions.append(equation(name, value))
    }
    conditions += (["updatedAt"] + Self.additions).filter { stored[$0] == nil }.map { "attribute_not_exists(\($0))" }
  }

  private mutating func changes(from stored: [String: AttributeValue]) -> String {
    let set: [String] = attributes.filter { stored[$0.key] != $0.value }.map { equation($0.key, $0.value) }
    let removed: [String] = stored.keys.filter { attributes[$0] == nil }.map { placeholder($0) }
    return "SET \(set.joined(separator: ", "))" + (removed.isEmpty ? "" : " REMOVE \(removed.joined(separator: ", "))")
  }

  private mutating func placeholder(_ name: String) -> String {
    names.append(name)
    return "#n\(names.count - 1)"
  }

  private mutating func equation(_ name: String, _ value: AttributeValue) -> String {
    let slot: String = ":v\(values.count)"
    values[slot] = value
    return "\(placeholder(name)) = \(slot)"
  }

  func write(table: String, to request: inout JSONWriter) {
    request.beginObject()
    request.key(Array(action.utf8))
    request.beginObject()
    request.member("TableName", table)
    if action == "Put" { request.member("Item", key, with: attributes) } else { request.member("Key", key) }
    request.member("ConditionExpression", conditions.joined(separator: " AND "))
    if let update { request.member("UpdateExpression", update) }
    if !values.isEmpty {
      request.member("ExpressionAttributeValues", values)
      request.key("ExpressionAttributeNames")
      request.beginObject()
      for (index, name) in names.enumerated() {
        request.key(Array("#n\(index)".utf8))
        request.string(name)
      }
      request.endObject()
    }
    request.endObject()
    request.endObject()
  }
}
