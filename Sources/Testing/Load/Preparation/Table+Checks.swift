internal import Client
internal import Items

extension Workload.Table {
  /// Refuses an existing table that does not fit the workload. Its operations would fail, and a report shows only the code of
  /// an error.
  func checkExisting(by client: DynamoClient) async throws {
    let answer: [UInt8] = try await client.call("DescribeTable", body: Array(#"{"TableName":"\#(name)"}"#.utf8))
    let existing: JSONValue? = try JSONValue(parsing: answer)["Table"]
    let planned: JSONValue = try JSONValue(parsing: request)
    let (found, wanted): (String, String) = (Self.keys(existing, in: existing), Self.keys(planned, in: planned))
    guard !found.isEmpty else { return }
    guard found == wanted else {
      throw LoadError(
        "the table \(name) has the key \(found), but the workload uses \(wanted); \(Self.advice), or use a workload with "
          + "the table's key")
    }
    for index: String in queriedIndexes {
      let keys: String = Self.keys(ofIndex: index, in: planned)
      guard Self.keys(ofIndex: index, in: existing) != keys else { continue }
      throw LoadError(
        "the table \(name) has no global index \(index) with the key \(keys), but the workload queries it; \(Self.advice), "
          + "or set worklists=false")
    }
  }

  private static let advice: String = "name another table with --set table=NAME (in a drill: 'set' under 'load')"

  /// Empty if the table has no such index.
  private static func keys(ofIndex name: String, in table: JSONValue?) -> String {
    keys(table?["GlobalSecondaryIndexes"]?.elements?.first { $0["IndexName"]?.text == name }, in: table)
  }

  /// Such as `id (S) and n (N)`, of a table or an index. `table` is a description or a `CreateTable` request.
  private static func keys(_ owner: JSONValue?, in table: JSONValue?) -> String {
    let definitions: [JSONValue] = table?["AttributeDefinitions"]?.elements ?? []
    var keys: [String] = []
    for key in owner?["KeySchema"]?.elements ?? [] {
      let name: String = key["AttributeName"]?.text ?? ""
      let definition: JSONValue? = definitions.first { $0["AttributeName"]?.text == name }
      keys.append("\(name) (\(definition?["AttributeType"]?.text ?? "?"))")
    }
    return keys.joined(separator: " and ")
  }
}
