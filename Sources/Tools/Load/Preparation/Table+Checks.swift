internal import Client
internal import Items

extension Workload.Table {
  /// Refuses an existing table that does not fit the workload. Its operations would fail, and a report shows only the code of
  /// an error.
  func checkExisting(by client: DynamoClient) async throws {
    let answer: [UInt8] = try await client.call("DescribeTable", body: Array(#"{"TableName":"\#(name)"}"#.utf8))
    let existing: JSONValue? = try JSONValue(parsing: answer)["Table"]
    let found: String = Self.keys(of: existing)
    guard !found.isEmpty else { return }
    let wanted: String = Self.keys(of: try JSONValue(parsing: request))
    guard found == wanted else {
      throw LoadError(
        "the table \(name) has the key \(found), but the workload uses \(wanted); \(Self.advice), or use a workload with "
          + "the table's key")
    }
    let indexes: [JSONValue] = existing?["GlobalSecondaryIndexes"]?.elements ?? []
    for index: String in queriedIndexes where !indexes.contains(where: { $0["IndexName"]?.text == index }) {
      throw LoadError("the table \(name) has no global index \(index), but the workload queries it; \(Self.advice)")
    }
  }

  private static let advice: String = "name another table with --set table=NAME (in a drill: 'set' under 'load')"

  /// Such as `id (S) and n (N)`, of a table's description or its `CreateTable` request.
  private static func keys(of table: JSONValue?) -> String {
    let definitions: [JSONValue] = table?["AttributeDefinitions"]?.elements ?? []
    var keys: [String] = []
    for key in table?["KeySchema"]?.elements ?? [] {
      let name: String = key["AttributeName"]?.text ?? ""
      let definition: JSONValue? = definitions.first { $0["AttributeName"]?.text == name }
      keys.append("\(name) (\(definition?["AttributeType"]?.text ?? "?"))")
    }
    return keys.joined(separator: " and ")
  }
}
