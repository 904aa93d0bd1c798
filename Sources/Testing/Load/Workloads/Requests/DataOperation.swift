/// The operations of the API that read or write items.
enum DataOperation: String, CaseIterable {
  case getItem = "GetItem"
  case putItem = "PutItem"
  case updateItem = "UpdateItem"
  case deleteItem = "DeleteItem"
  case query = "Query"
  case scan = "Scan"
  case batchGetItem = "BatchGetItem"
  case batchWriteItem = "BatchWriteItem"
  case transactGetItems = "TransactGetItems"
  case transactWriteItems = "TransactWriteItems"
  case executeStatement = "ExecuteStatement"
  case batchExecuteStatement = "BatchExecuteStatement"
  case executeTransaction = "ExecuteTransaction"

  var hasPages: Bool { self == .query || self == .scan || self == .executeStatement }

  /// Parts of it can fail although the request succeeds.
  var isBatch: Bool { self == .batchGetItem || self == .batchWriteItem || self == .batchExecuteStatement }

  var takesToken: Bool { self == .transactWriteItems || self == .executeTransaction }

  var itemsMax: Int { self == .batchWriteItem || self == .batchExecuteStatement ? 25 : 100 }

  /// What a later step can take from its answer.
  func answerMembers(returnsValues: Bool) -> [String] {
    switch self {
    case .getItem: ["Item"]
    case .putItem, .updateItem, .deleteItem: returnsValues ? ["Attributes"] : []
    case .query, .scan: ["Items", "Count", "LastEvaluatedKey"]
    case .executeStatement: ["Items", "NextToken"]
    case .batchGetItem, .transactGetItems, .batchExecuteStatement, .executeTransaction: ["Responses"]
    case .batchWriteItem, .transactWriteItems: []
    }
  }
}
