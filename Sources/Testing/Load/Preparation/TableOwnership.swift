internal import Client
internal import Items
internal import Tables

/// Tells the tables that loads have made from those of users.
struct TableOwnership {
  private static let tag = "gantry-load"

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

  /// Without the mark, a table belongs to the workload if the workload could have written every item.
  func resembles(_ workload: Workload) async -> Bool {
    guard let isMadeUp = workload.itemTest else { return false }
    var start: AttributeMap?
    repeat {
      guard let page = try? await TableClient(table, client).page(.scan, after: start), page.hasItemList,
        page.items.allSatisfy(isMadeUp)
      else { return false }
      start = page.next
    } while start != nil
    return true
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
  /// Recognises its items. Nil if they are made to look like real ones.
  fileprivate var itemTest: ((AttributeMap) -> Bool)? {
    switch content {
    case .keyValue(let settings): settings.items == nil ? { $0.isRecord(besides: ["id"]) } : nil
    case .transactPut: { $0.isRecord(besides: ["id", "n"]) }
    case .registers: { $0.hasKey("k") && $0.count == 2 && $0.number(named: "n")?.integer != nil }
    case .transfer: { $0.hasKey("a") && $0.count == Account.attributeCount && Account($0) != nil }
    case .risDay, .requests: nil
    }
  }
}

extension AttributeMap {
  fileprivate func hasKey(_ stem: String) -> Bool { string(named: "id")?.isNumbered(stem) == true }

  fileprivate func isRecord(besides keys: [String]) -> Bool {
    hasKey("user")
      && elements.allSatisfy { field in
        let name = String(decoding: field.name, as: UTF8.self)
        return keys.contains(name)
          || (name.isNumbered("field") && string(named: name).map(FieldText.couldBe) == true)
      }
  }
}

extension String {
  fileprivate func isNumbered(_ stem: String) -> Bool { hasPrefix(stem) && UInt64(dropFirst(stem.count)) != nil }
}
