internal import Expressions
internal import Items
internal import TableKit

extension Phrasing {
  /// The request, or the part of a batch or transaction.
  ///
  /// - Parameter range: for a query.
  func request(range: QueryRange?) -> JSONValue {
    if access.isStatement {
      let own = JSONValue(fields: ["Statement": .text(statement(range)), "Parameters": .unlessEmpty(values)])
      return .object(own.fields + access.options.fields)
    }
    func text(_ phrase: String?) -> JSONValue? { phrase.map { .text($0) } }
    func numbered(_ mark: String, _ all: [JSONValue]) -> JSONValue? {
      all.isEmpty ? nil : JSONValue(pairs: all.enumerated().map { ("\(mark)\($0)", $1) })
    }
    let own = JSONValue(fields: [
      "TableName": .text(access.table.name), "IndexName": text(access.source.name),
      "Item": access.verb == .put ? templates.written : nil,
      "Key": access.verb == .put || access.isRange ? nil : templates.key,
      "KeyConditionExpression": text(range.map(keyCondition)), "UpdateExpression": text(update),
      (access.isRange ? "FilterExpression" : "ConditionExpression"): text(condition),
      "ProjectionExpression": text(projection), "ExclusiveStartKey": range?.start,
      "ExpressionAttributeNames": numbered("#", names.map { .text($0) }),
      "ExpressionAttributeValues": numbered(":", values),
    ])
    return .object(own.fields + access.options.fields)
  }

  private func keyCondition(_ range: QueryRange) -> String {
    var terms = range.fixed.map { key, values in
      let list = values.map(parameter).joined(separator: ", ")
      return values.count == 1 ? "\(name(key))=\(list)" : "\(name(key)) IN [\(list)]"
    }
    if let form = access.page.bound?.form, let bounds = range.bounds {
      let key = name(bounds.key)
      switch form {
      case .prefix: terms.append("begins_with(\(key), \(parameter(bounds.prefix)))")
      case .between: terms.append("\(key) BETWEEN \(parameter(bounds.low)) AND \(parameter(bounds.high))")
      case .above: terms.append("\(key) >= \(parameter(bounds.low))")
      case .below: terms.append("\(key) <= \(parameter(bounds.high))")
      }
    }
    return terms.joined(separator: " AND ")
  }

  private func statement(_ range: QueryRange?) -> String {
    let source = [access.table.name, access.source.name].compactMap(\.self)
      .map { isBare(Array($0.utf8)) ? $0 : "\"\($0)\"" }.joined(separator: ".")
    func rest() -> String {
      let keys = access.isRange ? range : QueryRange(fixed: templates.key.fields.map { ($0.name, [$0.value]) })
      let terms = [keys.map(keyCondition), condition].compactMap { $0 }
      let returning = access.returning.map { " RETURNING \($0)" } ?? ""
      return (terms.isEmpty ? "" : " WHERE " + terms.joined(separator: " AND ")) + returning
    }
    switch access.verb {
    case .put:
      let entries = templates.written.fields.map {
        "'\(Self.literal($0.name.decoded).replacing("'", with: "''"))': \(parameter($0.value))"
      }
      return "INSERT INTO \(source) VALUE {{\(entries.joined(separator: ", "))}}"
    case .update: return "UPDATE \(source) \(update ?? "")\(rest())"
    case .delete: return "DELETE FROM \(source)\(rest())"
    case .check: return "EXISTS(SELECT * FROM \(source)\(rest()))"
    case .get, .query, .scan:
      let keys = access.page.partitions > 1 ? access.source.keys : access.source.sort
      let order = " ORDER BY " + keys.map { "\(name($0.name)) DESC" }.joined(separator: ", ")
      return "SELECT \(projection ?? "*") FROM \(source)\(rest())\(access.page.descends ? order : "")"
    }
  }
}
