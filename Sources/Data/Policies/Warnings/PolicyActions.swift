/// The names of DynamoDB's actions, also of those that Gantry does not serve, and of those behind `gantry cluster restore`.
public enum PolicyActions {
  private static let prefix: String = "dynamodb:"

  private static let known: Set<Substring> = Set(
    """
    AdoptBackups ListArchivedTables RestoreArchivedTable RestoreArchivedUsers
    BatchGetItem BatchWriteItem BulkPutItems CancelBulkOperation ConditionCheckItem CreateBackup CreateGlobalTable
    CreateGlobalTableWitness CreateTable CreateTableReplica DeleteBackup DeleteGlobalTableWitness DeleteItem
    DeleteResourcePolicy DeleteTable DeleteTableReplica DescribeBackup DescribeBulkOperation DescribeContinuousBackups
    DescribeContributorInsights DescribeEndpoints DescribeExport DescribeGlobalTable DescribeGlobalTableSettings
    DescribeImport DescribeKinesisStreamingDestination DescribeLimits DescribeReservedCapacity
    DescribeReservedCapacityOfferings DescribeStream DescribeTable DescribeTableReplicaAutoScaling DescribeTimeToLive
    DisableKinesisStreamingDestination EnableKinesisStreamingDestination ExportTableToPointInTime GetAbacStatus GetItem
    GetRecords GetResourcePolicy GetShardIterator ImportTable ListBackups ListBulkOperations ListContributorInsights
    ListExports ListGlobalTables ListImports ListStreams ListTables ListTagsOfResource PartiQLDelete PartiQLInsert
    PartiQLSelect PartiQLUpdate PurchaseReservedCapacityOfferings PutItem PutResourcePolicy Query
    RestoreTableFromAwsBackup RestoreTableFromBackup RestoreTableToPointInTime Scan SearchVectors StartAwsBackupJob
    StartBulkOperation
    TagResource UntagResource UpdateAbacStatus UpdateContinuousBackups UpdateContributorInsights
    UpdateGlobalTable UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem UpdateKinesisStreamingDestination
    UpdateTable UpdateTableReplicaAutoScaling UpdateTimeToLive
    """.lowercased().split(whereSeparator: \.isWhitespace))

  /// What to write instead of a name that is no action of DynamoDB. Nil for an action, and for other services.
  public static func advice(for action: String) -> String? {
    let lower: String = action.lowercased()
    let name: Substring = lower.dropFirst(prefix.count)
    guard lower.hasPrefix(prefix), !known.contains(name) else { return nil }
    switch name {
    case "transactgetitems", "transactwriteitems":
      return "Name the action of each item, such as GetItem or PutItem."
    case "executestatement", "batchexecutestatement", "executetransaction":
      return "Name the action of each statement, such as PartiQLSelect."
    case "startbulkputitems": return "Name BulkPutItems and StartBulkOperation."
    default: return "Check its spelling: actions look like GetItem."
    }
  }
}
