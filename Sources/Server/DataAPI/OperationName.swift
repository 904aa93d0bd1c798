/// The operations that are served.
package enum OperationName: String, CaseIterable, Sendable {
  case getItem = "GetItem"
  case putItem = "PutItem"
  case updateItem = "UpdateItem"
  case deleteItem = "DeleteItem"
  case query = "Query"
  case scan = "Scan"
  case searchVectors = "SearchVectors"
  case batchGetItem = "BatchGetItem"
  case batchWriteItem = "BatchWriteItem"
  case transactGetItems = "TransactGetItems"
  case transactWriteItems = "TransactWriteItems"
  case executeStatement = "ExecuteStatement"
  case batchExecuteStatement = "BatchExecuteStatement"
  case executeTransaction = "ExecuteTransaction"
  case createTable = "CreateTable"
  case describeTable = "DescribeTable"
  case listTables = "ListTables"
  case deleteTable = "DeleteTable"
  case listStreams = "ListStreams"
  case describeStream = "DescribeStream"
  case getShardIterator = "GetShardIterator"
  case getRecords = "GetRecords"
  case updateTable = "UpdateTable"
  case tagResource = "TagResource"
  case untagResource = "UntagResource"
  case listTagsOfResource = "ListTagsOfResource"
  case putResourcePolicy = "PutResourcePolicy"
  case getResourcePolicy = "GetResourcePolicy"
  case deleteResourcePolicy = "DeleteResourcePolicy"
  case updateTimeToLive = "UpdateTimeToLive"
  case describeTimeToLive = "DescribeTimeToLive"
  case updateContinuousBackups = "UpdateContinuousBackups"
  case describeContinuousBackups = "DescribeContinuousBackups"
  case createBackup = "CreateBackup"
  case describeBackup = "DescribeBackup"
  case deleteBackup = "DeleteBackup"
  case listBackups = "ListBackups"
  case restoreTableFromBackup = "RestoreTableFromBackup"
  case restoreTableToPointInTime = "RestoreTableToPointInTime"
  case describeRestore = "DescribeRestore"
  case awaitArchive = "AwaitArchive"
  case listArchivedTables = "ListArchivedTables"
  case adoptBackups = "AdoptBackups"
  case restoreArchivedUsers = "RestoreArchivedUsers"
  case restoreArchivedTable = "RestoreArchivedTable"
  case exportTableToPointInTime = "ExportTableToPointInTime"
  case describeExport = "DescribeExport"
  case listExports = "ListExports"
  case importTable = "ImportTable"
  case describeImport = "DescribeImport"
  case listImports = "ListImports"
  case startBulkPutItems = "StartBulkPutItems"
  case describeBulkOperation = "DescribeBulkOperation"
  case listBulkOperations = "ListBulkOperations"
  case cancelBulkOperation = "CancelBulkOperation"
  case createGlobalTable = "CreateGlobalTable"
  case describeGlobalTable = "DescribeGlobalTable"
  case listGlobalTables = "ListGlobalTables"
  case updateGlobalTable = "UpdateGlobalTable"
  case describeGlobalTableSettings = "DescribeGlobalTableSettings"
  case updateGlobalTableSettings = "UpdateGlobalTableSettings"
  case enableKinesisStreamingDestination = "EnableKinesisStreamingDestination"
  case disableKinesisStreamingDestination = "DisableKinesisStreamingDestination"
  case updateKinesisStreamingDestination = "UpdateKinesisStreamingDestination"
  case describeKinesisStreamingDestination = "DescribeKinesisStreamingDestination"
  case describeLimits = "DescribeLimits"
  case describeEndpoints = "DescribeEndpoints"
  case updateContributorInsights = "UpdateContributorInsights"
  case describeContributorInsights = "DescribeContributorInsights"
  case listContributorInsights = "ListContributorInsights"
  case describeTableReplicaAutoScaling = "DescribeTableReplicaAutoScaling"
  case updateTableReplicaAutoScaling = "UpdateTableReplicaAutoScaling"
  case getInsightRuleReport = "GetInsightRuleReport"
  case registerScalableTarget = "RegisterScalableTarget"
  case deregisterScalableTarget = "DeregisterScalableTarget"
  case describeScalableTargets = "DescribeScalableTargets"
  case putScalingPolicy = "PutScalingPolicy"
  case deleteScalingPolicy = "DeleteScalingPolicy"
  case describeScalingPolicies = "DescribeScalingPolicies"
  /// Of KMS.
  case describeKey = "DescribeKey"
  case getCallerIdentity = "GetCallerIdentity"
  /// Requests that name no operation that is served.
  case other = "other"

  /// Its place in `allCases`. An enum without payloads is stored as that number.
  var position: Int { Int(unsafeBitCast(self, to: UInt8.self)) }

  /// What `X-Amz-Target` names.
  enum Target: Equatable {
    case served(OperationName)
    case unknown
  }

  private static let prefix = "DynamoDB_20120810."
  private static let keyTarget = "TrentService.DescribeKey"

  static func target(_ header: String) -> Target {
    if let operation = served[header] { return .served(operation) }
    if header == keyTarget { return .served(.describeKey) }
    let streams = "DynamoDBStreams_20120810."
    guard header.hasPrefix(streams) else { return .unknown }
    return ofStreams.first { $0.rawValue == header.dropFirst(streams.count) }.map { .served($0) } ?? .unknown
  }

  /// Those of the other service that is spoken here.
  private static let ofStreams: [OperationName] = [.listStreams, .describeStream, .getShardIterator, .getRecords]

  /// Those that DynamoDB does not have.
  private static let own: [OperationName] = [
    .describeRestore, .listArchivedTables, .adoptBackups, .restoreArchivedTable, .restoreArchivedUsers,
    .awaitArchive,
  ]

  /// Of CloudWatch and Application Auto Scaling.
  static let (metricsPrefix, scalingPrefix) = ("GraniteServiceVersion20100801.", "AnyScaleFrontendService.")

  package var isOfOtherService: Bool { [Self.metricsPrefix, Self.scalingPrefix].contains(targetPrefix) }

  private var targetPrefix: String {
    switch self {
    case .getInsightRuleReport: Self.metricsPrefix
    case .registerScalableTarget, .deregisterScalableTarget, .describeScalableTargets, .putScalingPolicy,
      .deleteScalingPolicy, .describeScalingPolicies:
      Self.scalingPrefix
    default: Self.own.contains(self) ? "Gantry_1." : Self.prefix
    }
  }

  private static let served: [String: OperationName] = Dictionary(
    uniqueKeysWithValues: OperationName.allCases
      .filter { ![.other, .getCallerIdentity, .describeKey].contains($0) && !ofStreams.contains($0) }
      .map { ($0.targetPrefix + $0.rawValue, $0) })
}
