/// The names of DynamoDB's actions, also of those that Gantry does not serve, and of those behind `gantry cluster restore`.
public enum PolicyActions {
  static let prefix: String = "dynamodb:"

  static let known = names(
    """
    AdoptBackups ListArchivedTables RestoreArchivedTable RestoreArchivedUsers
    BatchGetItem BatchWriteItem BulkPutItems CancelBulkOperation ConditionCheckItem CreateBackup CreateGlobalTable
    CreateGlobalTableWitness CreateTable CreateTableReplica DeleteBackup DeleteGlobalTableWitness DeleteItem
    DeleteResourcePolicy DeleteTable DeleteTableReplica DescribeBackup DescribeBulkOperation DescribeContinuousBackups
    DescribeContributorInsights DescribeEndpoints DescribeExport DescribeGlobalTable DescribeGlobalTableSettings
    DescribeImport DescribeKinesisStreamingDestination DescribeLimits DescribeReservedCapacity
    DescribeReservedCapacityOfferings DescribeStream DescribeTable DescribeTableReplicaAutoScaling DescribeTimeToLive
    DisassociateTableReplica
    DisableKinesisStreamingDestination EnableKinesisStreamingDestination ExportTableToPointInTime GetAbacStatus GetItem
    GetRecords GetResourcePolicy GetShardIterator ImportTable ListBackups ListBulkOperations ListContributorInsights
    ListExports ListGlobalTables ListImports ListStreams ListTables ListTagsOfResource PartiQLDelete PartiQLInsert
    PartiQLSelect PartiQLUpdate PurchaseReservedCapacityOfferings PutItem PutResourcePolicy Query
    RestoreTableFromAwsBackup RestoreTableFromBackup RestoreTableToPointInTime Scan SearchVectors StartAwsBackupJob
    StartBulkOperation AssociateTableReplica InjectError ReadDataForReplication ReplicateSettings WriteDataForReplication
    TagResource UntagResource UpdateAbacStatus UpdateContinuousBackups UpdateContributorInsights
    UpdateGlobalTable UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem UpdateKinesisStreamingDestination
    UpdateTable UpdateTableReplicaAutoScaling UpdateTimeToLive
    """)

  private static let ofStreams = names("DescribeStream GetRecords GetShardIterator")
  private static let ofTablesAndStreams = names(
    "DeleteResourcePolicy GetResourcePolicy PutResourcePolicy ListTagsOfResource TagResource UntagResource")
  /// They act on the account, a backup, an export, an import or a table that does not exist yet.
  private static let ofOtherResources = names(
    """
    CreateTable DeleteBackup DescribeBackup DescribeEndpoints DescribeExport DescribeImport DescribeLimits
    DescribeReservedCapacity DescribeReservedCapacityOfferings ImportTable ListBackups ListContributorInsights ListExports
    ListGlobalTables ListImports ListStreams ListTables PurchaseReservedCapacityOfferings RestoreTableFromBackup
    """)

  static func names(_ text: String) -> Set<Substring> {
    Set(text.lowercased().split(whereSeparator: \.isWhitespace))
  }

  /// Whether the resource policy of a table or stream may name this action of DynamoDB, given in lower case.
  static func fitsResourcePolicy(_ action: String, ofStream: Bool) -> Bool {
    let name = action.dropFirst(prefix.count)
    if ofStream { return ofStreams.contains(name) || ofTablesAndStreams.contains(name) }
    // They are no actions, but "DynamoDB API operations supported by resource-based policies" lists them.
    if name == "transactgetitems" || name == "transactwriteitems" { return true }
    return known.contains(name) && !ofStreams.contains(name) && !ofOtherResources.contains(name)
  }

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
