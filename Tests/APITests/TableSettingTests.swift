import Catalog
import Coordinator
import DataAPI
import Items
import Testing

@testable import TableAPI

/// Changes of tables, and what descriptions tell of them.
@Suite struct TableSettingTests {
  @Test func aTableKeepsTheTypesThatItKnows() throws {
    let target = CannedTarget.altering()
    let answer = try ask(
      "UpdateTable",
      #"{"TableName":"pair","AttributeDefinitions":[{"AttributeName":"SK","AttributeType":"S"},{"AttributeName":"size","AttributeType":"N"},{"AttributeName":"idle","AttributeType":"B"}],"GlobalSecondaryIndexUpdates":[{"Create":{"IndexName":"bySize","KeySchema":[{"AttributeName":"size","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}}}]}"#,
      target: target)
    #expect(answer.status == 200, "\(answer.text)")
    let definition = try #require(target.catalog.table(named: "pair")?.definition)
    #expect(definition.attributes.map(\.text) == ["PK", "SK", "colour", "size"])
    #expect(definition.key.sort?.type == .number)
  }

  @Test func aStoredTableMayKeepOrLowerUnitsAboveTheQuota() throws {
    var catalog = Catalog.sample()
    var definition = try #require(catalog.table(named: "single")?.definition)
    definition.name = "large"
    definition.billingMode = .provisioned
    definition.throughput = Throughput(readUnits: 90_000, writeUnits: 5)
    let created = catalog.apply(.createTable(definition, createdAtMs: 0, uniqueID: Array(0..<16)))
    guard case .table(let table) = created else { fatalError("A sample table was refused.") }
    _ = catalog.apply(.activate(table.id, version: 1))
    let target = CannedTarget.altering(catalog)
    func refusal(read: Int, write: Int) throws -> String? {
      let units = #"{"ReadCapacityUnits":\#(read),"WriteCapacityUnits":\#(write)}"#
      return try ask("UpdateTable", #"{"TableName":"large","ProvisionedThroughput":\#(units)}"#, target: target).type
    }
    #expect(try refusal(read: 90_000, write: 6) == nil)
    #expect(try refusal(read: 80_000, write: 6) == nil)
    #expect(try refusal(read: 80_001, write: 6) == "LimitExceededException")
    #expect(try refusal(read: 80_000, write: 40_001) == "LimitExceededException")
  }

  @Test func indexesIncludeAHundredAttributesTogether() throws {
    func create(_ indexes: Int) throws -> Answered {
      let names = (0..<20).map { #""a\#($0)""# }.joined(separator: ",")
      let schema = #"[{"AttributeName":"PK","KeyType":"HASH"}]"#
      let definitions = (0..<indexes).map {
        #"{"IndexName":"index\#($0)","KeySchema":\#(schema),"Projection":{"ProjectionType":"INCLUDE","NonKeyAttributes":[\#(names)]}}"#
      }.joined(separator: ",")
      let rest = #""BillingMode":"PAY_PER_REQUEST","GlobalSecondaryIndexes":[\#(definitions)]"#
      return try ask("CreateTable", CreateTableTests.request(rest: rest), target: .altering())
    }
    #expect(try create(5).status == 200)
    #expect(try create(6).message?.contains("limit of 100, number of projected attributes:120") == true)
  }

  private func expire(
    _ isOn: Bool, _ target: CannedTarget, intervalMs: UInt64
  ) throws -> Answered {
    try ask(
      "UpdateTimeToLive",
      #"{"TableName":"single","TimeToLiveSpecification":{"Enabled":\#(isOn),"AttributeName":"ttl"}}"#, target: target,
      timeToLiveIntervalMs: intervalMs)
  }

  @Test func timeToLiveChangesOnceInAnInterval() throws {
    let target = CannedTarget.altering()
    #expect(try expire(true, target, intervalMs: 60_000).status == 200)
    #expect(try expire(true, target, intervalMs: 60_000).message == "TimeToLive is already enabled")
    #expect(
      try expire(false, target, intervalMs: 60_000).message
        == "Time to live has been modified multiple times within a fixed interval")
    #expect(try expire(false, target, intervalMs: 0).status == 200)
    #expect(try expire(true, target, intervalMs: 0).status == 200)
  }

  @Test func continuousBackupsAreOnWhateverTheRecoverySetting() throws {
    let answer = try ask("DescribeContinuousBackups", #"{"TableName":"single"}"#).body["ContinuousBackupsDescription"]
    #expect(answer?["ContinuousBackupsStatus"]?.text == "ENABLED")
    #expect(answer?["PointInTimeRecoveryDescription"]?["PointInTimeRecoveryStatus"]?.text == "DISABLED")
  }

  @Test func eachRegionShowsAnotherTableID() {
    let made = TableIdentity.make(in: "eu-west-1")
    let own = TableIdentity.text(of: made, in: "eu-west-1")
    let other = TableIdentity.text(of: made, in: "us-east-1")
    #expect(own != other && other == TableIdentity.text(of: made, in: "us-east-1"))
    #expect(other != TableIdentity.text(of: made, in: "ap-south-1"))
    for text in [own, other] {
      let parts = text.split(separator: "-")
      #expect(parts.map(\.count) == [8, 4, 4, 4, 12] && parts[2].first == "8")
    }
    // As earlier releases made them.
    var earlier = made
    earlier[6] = 0x4A
    #expect(TableIdentity.text(of: earlier, in: "eu-west-1") == TableIdentity.text(of: earlier, in: "us-east-1"))
  }

  @Test func replicasNeedATableOnDemand() throws {
    let target = CannedTarget.altering()
    _ = try ask(
      "CreateTable",
      CreateTableTests.request(rest: #""ProvisionedThroughput":{"ReadCapacityUnits":7,"WriteCapacityUnits":3}"#),
      target: target)
    let answer = try ask(
      "UpdateTable", #"{"TableName":"orders","ReplicaUpdates":[{"Create":{"RegionName":"us-east-1"}}]}"#,
      target: target,
      otherRegions: ["us-east-1"])
    #expect(answer.message == "Table write capacity should either be Pay-Per-Request or AutoScaled.")
  }
}
