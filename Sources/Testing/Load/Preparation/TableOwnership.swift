internal import Client
internal import Items

/// Tells the tables that loads have made from those of users.
struct TableOwnership {
  private static let tag = "gantry-load"
  private static let sampleItems = 100

  private let table: String
  private let arn: String
  private let client: DynamoClient
  /// The regions that hold this table. A table of the same name elsewhere is another table.
  let regions: [String]

  /// Nil if the table does not exist.
  init?(of table: String, by client: DynamoClient) async throws(CallError) {
    (self.table, self.client) = (table, client)
    do {
      let description = try await client.description(of: table)
      arn = description["TableArn"]?.text ?? ""
      regions = [client.region] + (description["Replicas"]?.elements ?? []).compactMap { $0["RegionName"]?.text }
    } catch {
      if error.code == "ResourceNotFoundException" { return nil }
      throw error
    }
  }

  /// Marks the table as a load's. That may fail: some services have no tags, and some callers may not set them.
  func claim() async {
    _ = await ask("TagResource") { writer in
      writer.member("ResourceArn", arn)
      writer.key("Tags")
      writer.rawValue(Array(#"[{"Key":"\#(Self.tag)","Value":"made-up data"}]"#.utf8))
    }
  }

  func isMarked() async -> Bool {
    let tags = await ask("ListTagsOfResource") { $0.member("ResourceArn", arn) }?["Tags"]?.elements ?? []
    return tags.contains { $0["Key"]?.text == Self.tag }
  }

  /// Without the mark, a table belongs to the workload if its first items have only the workload's attributes.
  func resembles(_ workload: Workload) async -> Bool {
    guard let stems = workload.attributeStems else { return false }
    let page = await ask("Scan") { writer in
      writer.member("TableName", table)
      writer.member("Limit", Self.sampleItems)
      writer.member("ConsistentRead", true)
    }
    guard let items = page?["Items"]?.elements else { return false }
    return items.allSatisfy { item in
      guard case .object(let attributes) = item else { return false }
      return attributes.allSatisfy { stems.contains(String(decoding: $0.name, as: UTF8.self).filter { !$0.isNumber }) }
    }
  }

  /// Nil if the call fails.
  private func ask(_ operation: String, members: (inout JSONWriter) -> Void) async -> JSONValue? {
    var writer = JSONWriter()
    writer.beginObject()
    members(&writer)
    writer.endObject()
    return try? JSONValue(parsing: await client.call(operation, body: writer.bytes))
  }
}

extension Workload {
  /// The names of its items' attributes, without digits. Nil if its items are made to look like real ones.
  fileprivate var attributeStems: Set<String>? {
    switch content {
    case .keyValue(let settings): settings.items == nil ? ["id", "field"] : nil
    case .registers: ["id", "n"]
    case .transfer: ["id", "balance", "version", "w"]
    case .transactPut: ["id", "n", "field"]
    case .risDay: nil
    }
  }
}
