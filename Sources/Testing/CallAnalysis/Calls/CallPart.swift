package import Items
package import PartiQL

/// What a call asks of one item or range. Batches and transactions have several parts.
package struct CallPart: Sendable {
  package let table: String
  /// The object with `Key`, `Item` and the expressions.
  package let json: JSONValue
  package let statement: PartiQLStatement?
  /// A `ConditionCheck` of a transaction.
  package private(set) var isCheck: Bool = false

  /// - Parameter name: of a table, or an ARN or a shard iterator, which have it behind their first slash.
  private init?(_ name: String?, _ json: JSONValue, _ statement: PartiQLStatement? = nil) {
    guard let name, let table = name.split(separator: "/").prefix(2).last.map(String.init), Self.isName(table) else {
      return nil
    }
    (self.table, self.json, self.statement) = (table, json, statement)
  }

  /// Only such names reach a report.
  static func isName(_ text: String) -> Bool {
    text.utf8.count <= ApplicationLimits.nameBytesMax
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == "-" || $0 == ".") }
  }

  static func all(_ operation: String, _ request: JSONValue) -> [CallPart] {
    switch operation {
    case "BatchGetItem", "BatchWriteItem": return batch(request["RequestItems"])
    case "TransactGetItems", "TransactWriteItems":
      return list(request["TransactItems"]).compactMap { element in
        var part: CallPart? = action(element).flatMap { CallPart($0["TableName"]?.text, $0) }
        part?.isCheck = element["ConditionCheck"]?["Key"] != nil
        return part
      }
    case "ExecuteStatement": return [request].compactMap(parsed)
    case "BatchExecuteStatement": return list(request["Statements"]).compactMap(parsed)
    case "ExecuteTransaction": return list(request["TransactStatements"]).compactMap(parsed)
    default:
      let name: JSONValue? = request["TableName"] ?? request["StreamArn"] ?? request["ShardIterator"]
      return CallPart(name?.text, request).map { [$0] } ?? []
    }
  }

  /// - Parameter tables: `RequestItems`, `UnprocessedItems` or `UnprocessedKeys`.
  static func batch(_ tables: JSONValue?) -> [CallPart] {
    var parts: [CallPart] = []
    for table in tables?.fields ?? [] where parts.count < ApplicationLimits.itemsPerCallMax {
      let reads: [JSONValue] = list(table.value["Keys"]).map { .members(["Key": $0]) }
      let writes: [JSONValue] = list(table.value).compactMap(action)
      parts += (reads + writes).compactMap { CallPart(String(decoding: table.name, as: UTF8.self), $0) }
    }
    return parts
  }

  private static func list(_ json: JSONValue?) -> [JSONValue] {
    Array((json?.elements ?? []).prefix(ApplicationLimits.itemsPerCallMax))
  }

  /// The inside of `{"Put": {…}}`.
  private static func action(_ json: JSONValue) -> JSONValue? { json.fields.first { $0.value != .null }?.value }

  private static func parsed(_ json: JSONValue) -> CallPart? {
    let parameters: [AttributeValue] = json["Parameters"]?.elements?.compactMap(\.attributeValue) ?? []
    guard let text = json["Statement"]?.utf8, text.count <= StatementLimits.lengthMax,
      let statement = try? PartiQLStatement.parse(text, parameters: parameters)
    else { return nil }
    return CallPart(statement.table, json, statement)
  }
}
