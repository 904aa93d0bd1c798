import Catalog
import Items
import Messages
import Testing

@testable import Backups
@testable import DataAPI

struct BackupTests {
  private static let tables: String = "arn:aws:dynamodb:eu-central-1:000000000000:table/"
  private static let id: String = "01700000000000-abcdef12"
  private static let index: String =
    #""KeySchema":[{"AttributeName":"colour","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}"#
  private static let units: String = #"{"ReadCapacityUnits":2,"WriteCapacityUnits":3}"#

  private func restored(_ overrides: String, from source: Table? = nil) throws -> TableDefinition {
    let request: RestoreRequest = try Array("{\(overrides)}".utf8).withUnsafeBufferPointer {
      try RestoreRequest.parse($0)
    }
    return try request.definition("new", from: try #require(source ?? Catalog.sample().table(named: "pair")), in: "r")
  }

  @Test(arguments: [
    ("not an ARN at all, though it is long enough", "Invalid Backup ARN"),
    ("\(tables)pair/backup/\(id)/more", "Invalid Backup ARN"),
    ("\(tables)no/backup/\(id)", "Invalid Backup ARN"),
    ("\(tables)pair/backup/17-abcdef12", "Invalid Request: BackupArn is not valid"),
    ("arn:aws:s3:eu-central-1:000000000000:table/pair/backup/\(id)", "Invalid Request: BackupArn is not valid"),
    ("arn:aws:dynamodb:eu-central-1:111111111111:table/pair/backup/\(id)", "Access is denied"),
    ("\(tables)pair/backup/\(id)", "Backup not found: \(tables)pair/backup/\(id)"),
  ])
  func anARNIsCheckedBeforeItsBackupIsLookedFor(arn: String, message: String) throws {
    for operation in ["DescribeBackup", "DeleteBackup", "RestoreTableFromBackup"] {
      #expect(try ask(operation, #"{"BackupArn":"\#(arn)","TargetTableName":"new"}"#).message == message)
    }
  }

  @Test(arguments: [
    ("CreateBackup", #""TableName":"absent","BackupName":"one""#, "Table not found: absent"),
    ("CreateBackup", #""TableName":"pair","BackupName":"a b""#, "at 'backupName' failed"),
    ("CreateBackup", #""TableName":"pair","BackupName":"one""#, "Set `archive`"),
    ("ListBackups", #""Limit":101"#, "less than or equal to 100"),
    ("ListBackups", #""TimeRangeLowerBound":9,"TimeRangeUpperBound":8"#, "lower bound must be less"),
    ("ListBackups", #""TimeRangeUpperBound":1e30"#, "must not be after 5138-11-16T09:46:39.999Z"),
    ("ListBackups", #""TableName":"single","ExclusiveStartBackupArn":"\#(tables)pair/backup/\#(id)""#, "predicate"),
    ("RestoreTableToPointInTime", #""TargetTableName":"new""#, "'TableName' is required"),
    ("RestoreTableToPointInTime", #""SourceTableArn":"arn:""#, "Partition must be non-empty"),
    ("RestoreTableToPointInTime", #""SourceTableArn":"arn:aws:dynamodb:x:000000000000:table/pair""#, "cross-region"),
    ("RestoreTableToPointInTime", #""SourceTableName":"pair","TargetTableName":"new""#, "Either one of"),
    (
      "RestoreTableToPointInTime", #""SourceTableName":"pair","TargetTableName":"new","RestoreDateTime":5"#,
      "Point in time recovery is not enabled for table 'pair'"
    ),
  ])
  func aRefusalNamesItsCause(operation: String, members: String, part: String) throws {
    let answer: Answered = try ask(operation, "{\(members)}")
    #expect(answer.status == 400 && answer.message?.contains(part) == true, "\(answer.text)")
  }

  @Test func aRestoredTableKeepsKeysAndIndexesOnly() throws {
    var source: Table = try #require(Catalog.sample().table(named: "pair"))
    (source.definition.deletionProtection, source.definition.timeToLive) = (true, [1])
    source.definition.details.capacity = CapacityDetails(
      limits: OnDemandLimits(readUnits: 7, writeUnits: 8), warm: Throughput(readUnits: 20_000, writeUnits: 9_000))
    var expected: TableDefinition = TableDefinition(
      name: "new", key: Catalog.testKey, attributes: source.definition.attributes, indexes: source.definition.indexes)
    expected.details.capacity.limits = OnDemandLimits(readUnits: 10, writeUnits: 8)
    #expect(try restored(#""OnDemandThroughputOverride":{"MaxReadRequestUnits":10}"#, from: source) == expected)
  }

  @Test func indexesCanBeRenamedOrLeftOut() throws {
    #expect(try restored(#""GlobalSecondaryIndexOverride":[]"#).attributes == Catalog.testKey.attributes)
    let renamed: TableDefinition = try restored(
      #""BillingModeOverride":"PROVISIONED","ProvisionedThroughputOverride":\#(Self.units),"#
        + #""GlobalSecondaryIndexOverride":[{"IndexName":"other",\#(Self.index),"ProvisionedThroughput":\#(Self.units)}]"#
    )
    #expect(renamed.indexes.map(\.name) == ["other"] && renamed.billingMode == .provisioned)
    #expect(renamed.indexes[0].throughput == Throughput(readUnits: 2, writeUnits: 3))
  }

  @Test(arguments: [
    (#""BillingModeOverride":"PROVISIONED""#, "is overridden to PROVISIONED"),
    (
      #""BillingModeOverride":"PROVISIONED","ProvisionedThroughputOverride":\#(units)"#,
      "PROVISIONED for index byColour"
    ),
    (#""ProvisionedThroughputOverride":\#(units)"#, "unless BillingMode is PROVISIONED"),
    (
      #""ProvisionedThroughputOverride":\#(units),"OnDemandThroughputOverride":{"MaxWriteRequestUnits":1}"#,
      "when ProvisionedThroughputOverride is present"
    ),
    (
      #""LocalSecondaryIndexOverride":[{"IndexName":"new",\#(index)}]"#,
      "cannot be created during the restore operation"
    ),
  ])
  func overridesMustFitTheSource(overrides: String, ending: String) throws {
    let error: APIError? = #expect(throws: APIError.self) { try restored(overrides) }
    #expect(error?.message?.hasSuffix(ending) == true, "\(String(describing: error))")
  }

  @Test func thePeriodEndsWithTheDaysThatAreKept() {
    let day: UInt64 = 86_400_000
    let period: ArchivePeriod = ArchivePeriod(earliestMs: day + 700, latestMs: 10 * day)
    let young: RestorableTimes = RestorableTimes(
      period, PointInTimeRecovery(enabledAtMs: day, days: 35), nowMs: 10 * day)
    #expect(young.earliestMs == day && young.archiveTime(for: Int64(day)) == day + 700)
    #expect([-1, Int64(day) - 1, Int64(10 * day) + 1].allSatisfy { young.archiveTime(for: $0) == nil })
    #expect(
      RestorableTimes(period, PointInTimeRecovery(enabledAtMs: day, days: 2), nowMs: 10 * day).earliestMs == 8 * day)
  }

  @Test func anyTimeCanBeQuoted() {
    #expect(RequestTime.text(Int64(0)) == "1970-01-01T00:00:00Z")
    #expect(RequestTime.text(Int64(-1)) == "1969-12-31T23:59:59.999Z")
    #expect(RequestTime.text(Int64.max) == "+292278994-08-17T07:12:55.807Z")
    #expect(RequestTime.text(Int64.min) == "-292275055-05-16T16:47:04.192Z")
  }
}
