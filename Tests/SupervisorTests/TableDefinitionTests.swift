import Items
import Settings
import Testing

@testable import OS
@testable import Topology

/// A table of orders as topology files say it.
enum OrderTable {
  static let text = """
    regions:
      - {name: r, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
    tables:
      - TableName: orders
        AttributeDefinitions:
          - {AttributeName: customerId, AttributeType: S}
          - {AttributeName: orderId, AttributeType: N}
          - {AttributeName: day, AttributeType: S}
        KeySchema:
          - {AttributeName: customerId, KeyType: HASH}
          - {AttributeName: orderId, KeyType: RANGE}
        GlobalSecondaryIndexes:
          - IndexName: ByDay
            KeySchema: [{AttributeName: day, KeyType: HASH}]
            Projection: {ProjectionType: INCLUDE, NonKeyAttributes: [total]}
        StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
        TimeToLiveSpecification: {AttributeName: expiresAt, Enabled: true}
        Tags: [{Key: team, Value: ""}]

    """

  static func definition(_ changes: [(String, String)] = []) throws -> TopologyTable {
    let changed = changes.reduce(text) { $0.replacing($1.0, with: $1.1) }
    return try Topology.parse(changed, source: "t.yaml").tables[0].definition
  }
}

@Suite struct TableDefinitionTests {
  private func refusal(_ part: String, _ changed: String) -> String {
    #expect(OrderTable.text.contains(part))
    do throws(SettingsError) {
      _ = try Topology.parse(OrderTable.text.replacing(part, with: changed), source: "t.yaml")
      return "accepted"
    } catch {
      return error.description
    }
  }

  @Test func aTableIsWhatCreateTableTakes() throws {
    let table = try OrderTable.definition()
    let request = try JSONValue(parsing: Array(table.request.compact.utf8))
    #expect(
      request["KeySchema"]?[1]?["AttributeName"]?.text == "orderId" && request["BillingMode"]?.text == "PAY_PER_REQUEST"
    )
    #expect(request["GlobalSecondaryIndexes"]?[0]?["Projection"]?["NonKeyAttributes"]?[0]?.text == "total")
    #expect(request["TimeToLiveSpecification"] == nil && table.expiry == "expiresAt")
    #expect(TopologyTable(request, expiry: table.expiry) == table)
  }

  /// Each slip, where it is made, with the nearest name or what to do.
  @Test(arguments: [
    (
      "AttributeName: orderId, AttributeType: N", "AttributeName: orderId, AttributeType: X",
      "t.yaml:7: 'AttributeType' takes one of S, N, B, but is 'X'"
    ),
    (
      "orderId, AttributeType: N", "orderId, AttributeType: Number",
      "t.yaml:7: 'AttributeType' takes S (text), N (number) or B (binary data): write N"
    ),
    (
      "AttributeName: orderId, KeyType", "AttributeName: orderId, KeyTyp",
      "t.yaml:11: unknown key 'KeyTyp'; did you mean 'KeyType'?"
    ),
    (
      "KeyType: RANGE", "KeyType: range",
      "t.yaml:11: 'KeyType' takes one of HASH, RANGE, but is 'range'; did you mean 'RANGE'?"
    ),
    (
      "{AttributeName: orderId, KeyType", "{AttributeName: ordrId, KeyType",
      "t.yaml:11: 'AttributeName' is 'ordrId', which AttributeDefinitions does not define; did you mean 'orderId'?"
    ),
    ("KeyType: RANGE", "KeyType: HASH", "t.yaml:11: 'KeyType' is HASH too often"),
    (
      "orderId, KeyType: RANGE", "customerId, KeyType: RANGE",
      "t.yaml:11: 'AttributeName' is 'customerId', which is in this key already"
    ),
    (
      "- {AttributeName: customerId, KeyType: HASH}", "- {AttributeName: day, KeyType: RANGE}",
      "t.yaml:11: 'KeyType' is RANGE too often"
    ),
    (
      "- {AttributeName: day, AttributeType: S}",
      "- {AttributeName: day, AttributeType: S}\n      - {AttributeName: total, AttributeType: N}",
      "t.yaml:9: 'AttributeName' is 'total', which is not a key of the table or an index; leave it out"
    ),
    ("ProjectionType: INCLUDE, ", "ProjectionType: ALL, ", "t.yaml:15: 'NonKeyAttributes' is invalid"),
    ("Projection: {ProjectionType: INCLUDE, NonKeyAttributes: [total]}", "", "'Projection' is missing"),
    ("IndexName: ByDay", "IndexName: By Day", "t.yaml:13: 'IndexName' is 'By Day', but an index's name takes 3 to 255"),
    (
      "StreamViewType: NEW_AND_OLD_IMAGES", "StreamViewType: NEW_IMAGES",
      "t.yaml:16: 'StreamViewType' takes one of KEYS_ONLY, NEW_IMAGE, OLD_IMAGE, NEW_AND_OLD_IMAGES, but is 'NEW_IMAGES'; did you mean 'NEW_IMAGE'?"
    ),
    ("StreamEnabled: true", "StreamEnabled: yes", "t.yaml:16: 'StreamEnabled' takes true or false, but is 'yes'"),
    (
      "AttributeName: expiresAt", "Attribute: expiresAt",
      "t.yaml:17: unknown key 'Attribute'; did you mean 'AttributeName'?"
    ),
    ("Tags:", "BillingMode: PAY_PER_REQEST\n    Tags:", "did you mean 'PAY_PER_REQUEST'?"),
    (
      "Tags:", "BillingMode: PROVISIONED\n    Tags:",
      "needs ProvisionedThroughput: {ReadCapacityUnits: 5, WriteCapacityUnits: 5}"
    ),
    (
      "Tags:", "ProvisionedThroughput: {ReadCapacityUnits: 5, WriteCapacityUnits: 5}\n    Tags:",
      "t.yaml:13: 'IndexName' needs ProvisionedThroughput"
    ),
    ("Tags:", "SSESpecification: {Enabled: true, SSEType: AES256}\n    Tags:", "t.yaml:18: 'SSEType' takes only KMS"),
    ("Tags:", "WarmThroughput: {ReadUnitsPerSecond: 5}\n    Tags:", "below the initial throughput of 12000"),
    (
      "TableName: orders", "TableName: my orders",
      "t.yaml:4: 'TableName' is 'my orders', but a table's name takes 3 to 255"
    ),
  ])
  func aSlipIsRefusedWithItsLine(part: String, changed: String, message: String) {
    let refusal = refusal(part, changed)
    #expect(refusal.contains(message), "\(refusal)")
  }

  @Test(arguments: [
    ("text", 410_000, "an item takes up to 409600"), ("customerId", 2_049, "it takes 1 to 2048"),
    ("day", 1_025, "it takes 1 to 1024"), ("", 1, "name has 0 bytes"),
  ])
  func aRowBeyondALimitIsRefusedWithItsLine(name: String, bytes: Int, message: String) throws {
    let folder = try temporaryFolder()
    let (file, value) = (folder.path + "/rows.json", String(repeating: "x", count: bytes))
    try Files.replace(file, with: "\n" + #"{"customerId":"a","orderId":1,"\#(name)":"\#(value)"}"#)
    let text = OrderTable.text.replacing(
      "day, KeyType: HASH}", with: "orderId, KeyType: HASH}, {AttributeName: day, KeyType: RANGE}")
    let topology = try Topology.parse(text + "sampleData: {table: orders, file: '\(file)'}\n", source: "t.yaml")
    let refused = SupervisorTests.refusal { try topology.checkRows(for: folder) } ?? "accepted"
    #expect(refused.contains("rows.json:2: ") && refused.contains(message), "\(refused)")
  }

  @Test func localIndexesShareThePartitionKey() throws {
    let index = { (attribute: String) in
      "LocalSecondaryIndexes: [{IndexName: ByTotal, Projection: {ProjectionType: ALL}, KeySchema: "
        + "[{AttributeName: \(attribute), KeyType: HASH}, {AttributeName: day, KeyType: RANGE}]}]\n    Tags:"
    }
    #expect(
      try OrderTable.definition([("Tags:", index("customerId"))]).localIndexes[0].key.map(\.attribute) == [
        "customerId", "day",
      ])
    #expect(refusal("Tags:", index("orderId")).contains("takes the table's partition key 'customerId' (HASH)"))
  }

  @Test func sampleDataAndSinksFitTheirTable() throws {
    func parse(_ more: String, _ changes: [(String, String)] = []) -> String {
      do throws(SettingsError) {
        _ = try Topology.parse(
          changes.reduce(OrderTable.text) { $0.replacing($1.0, with: $1.1) } + more, source: "t.yaml")
        return "accepted"
      } catch {
        return error.description
      }
    }
    #expect(
      parse("sampleData: {table: orders}\n").contains(
        "for rows of your own give a JSON or CSV file, such as file: orders.json"))
    #expect(parse("sampleData: {table: ordrs}\n").hasSuffix("which is not among the tables; did you mean 'orders'?"))
    #expect(parse("sampleData: {table: orders, file: o.csv, numbers: [total]}\n") == "accepted")
    #expect(
      parse("sampleData: [{table: orders, file: o.csv}, {table: orders, file: p.csv}]\n").contains(
        "has sample data already"))
    #expect(parse("sink: {table: orders}\n") == "accepted")
    let streamless = [("    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}\n", "")]
    #expect(
      parse("sink: {table: orders}\n", streamless).contains(
        "which has no stream; a sink needs in the table: StreamSpecification"))
    #expect(
      parse("sink: {table: orders}\n", [("NEW_AND_OLD_IMAGES", "KEYS_ONLY")]).contains("whose stream shows KEYS_ONLY"))
  }

  @Test func aSinkWithoutADatabaseGetsOneOfTheClustersOwn() throws {
    let topology = try Topology.parse(OrderTable.text + "sink: {table: orders}\n", source: "t.yaml")
    #expect(topology.postgres?.name == "postgres" && topology.sink?.createsTables == true)
    let elsewhere = try Topology.parse(
      OrderTable.text + "sink: {table: orders, postgres: 'postgresql://h/d'}\n", source: "t.yaml")
    #expect(elsewhere.postgres == nil)
  }

  /// What people copy has to work.
  @Test func theExampleIsATopology() throws {
    let lines = Topology.exampleText.split(separator: "\n").drop { !$0.hasPrefix("# regions:") }
    let text = lines.map { $0.dropFirst(2) }.joined(separator: "\n")
    let topology = try Topology.parse(text, source: "orders.yaml")
    #expect(topology.rowFiles.map(\.path) == ["orders.json"] && topology.sink?.table == "orders")
    #expect(Topology.printConfig.hasSuffix(Topology.exampleText))
  }
}
