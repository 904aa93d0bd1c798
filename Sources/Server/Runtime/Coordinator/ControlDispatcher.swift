package import Backups
package import DataAPI
package import HTTPServer
internal import Interception
internal import Kinesis
internal import TableAPI
package import Transfers

/// Takes the calls of the control plane to their operations.
package struct ControlDispatcher: ControlResponder {
  private let policies: ResourcePolicies
  private let backups: BackupService
  private let transfers: TransferService
  private let hasKinesis: Bool

  /// - Parameter warn: gets the warnings about each resource policy that is stored.
  package init(
    backups: BackupService = BackupService(), transfers: TransferService = TransferService(), hasKinesis: Bool = false,
    warn: @escaping @Sendable (_ table: String, _ warning: String) -> Void = { _, _ in }
  ) {
    policies = ResourcePolicies(warn: warn)
    self.backups = backups
    self.transfers = transfers
    self.hasKinesis = hasKinesis
  }

  package func run(_ body: UnsafeBufferPointer<UInt8>, host: String?, _ exchange: Exchange) throws(APIError) {
    switch exchange.operation {
    case .createTable: try CreateTable.run(body, policies, exchange)
    case .describeTable: try DescribeTable.run(body, exchange)
    case .listTables: try ListTables.run(body, exchange)
    case .deleteTable: try DeleteTable.run(body, exchange)
    case .listStreams: try ListStreams.run(body, exchange)
    case .describeStream: try DescribeStream.run(body, exchange)
    case .updateTable: try UpdateTable.run(body, exchange)
    case .tagResource: try ResourceTags.tag(body, exchange)
    case .untagResource: try ResourceTags.untag(body, exchange)
    case .listTagsOfResource: try ResourceTags.list(body, exchange)
    case .putResourcePolicy: try policies.put(body, exchange)
    case .getResourcePolicy: try policies.get(body, exchange)
    case .deleteResourcePolicy: try policies.delete(body, exchange)
    case .updateTimeToLive: try TimeToLive.update(body, exchange)
    case .describeTimeToLive: try TimeToLive.describe(body, exchange)
    case .updateContinuousBackups, .describeContinuousBackups, .createBackup, .describeBackup, .deleteBackup,
      .listBackups, .restoreTableFromBackup, .restoreTableToPointInTime, .describeRestore, .listArchivedTables,
      .adoptBackups, .restoreArchivedTable, .restoreArchivedUsers, .awaitArchive:
      try backups.run(body, exchange)
    case .exportTableToPointInTime, .describeExport, .listExports, .importTable, .describeImport, .listImports,
      .startBulkPutItems, .describeBulkOperation, .listBulkOperations, .cancelBulkOperation:
      try transfers.run(body, backups, exchange)
    case .createGlobalTable: try OldGlobalTables.create(body, exchange)
    case .listGlobalTables: try OldGlobalTables.list(body, exchange)
    case .describeGlobalTable: try OldGlobalTables.find(body, exchange)
    case .updateGlobalTable: try OldGlobalTables.update(body, exchange)
    case .describeGlobalTableSettings, .updateGlobalTableSettings: try OldGlobalTables.settings(body, exchange)
    case .enableKinesisStreamingDestination, .disableKinesisStreamingDestination, .updateKinesisStreamingDestination:
      try DestinationOperations.change(body, hasEndpoint: hasKinesis, exchange)
    case .describeKinesisStreamingDestination: try DestinationOperations.describe(body, exchange)
    case .updateContributorInsights, .describeContributorInsights, .listContributorInsights:
      try ContributorInsights.run(body, exchange)
    case .getInsightRuleReport: try GetInsightRuleReport.run(body, exchange)
    case .describeTableReplicaAutoScaling: try ReplicaScaling.describe(body, exchange)
    case .updateTableReplicaAutoScaling: try ReplicaScaling.update(body, exchange)
    case .registerScalableTarget, .deregisterScalableTarget, .describeScalableTargets, .putScalingPolicy,
      .deleteScalingPolicy, .describeScalingPolicies:
      try ApplicationScaling.run(body, exchange)
    case .describeLimits: try AccountFacts.limits(body, exchange)
    case .describeEndpoints: try AccountFacts.endpoints(body, host: host, exchange)
    case .describeKey: try AccountFacts.key(body, exchange)
    case .getCallerIdentity, .other: fatalError("\(exchange.operation) is no operation of the JSON protocol.")
    case .getItem, .putItem, .updateItem, .deleteItem, .query, .scan, .searchVectors, .batchGetItem, .batchWriteItem,
      .transactGetItems,
      .transactWriteItems, .executeStatement, .batchExecuteStatement, .executeTransaction, .getShardIterator,
      .getRecords:
      fatalError("\(exchange.operation) is no operation of the control plane.")
    }
  }

  package func answer(form: UnsafeBufferPointer<UInt8>, requestID: () -> [UInt8]) -> HTTPAnswer {
    CallerIdentity.isAsked(form) ? CallerIdentity.answer(requestID: requestID()) : CallerIdentity.unsupported()
  }
}
