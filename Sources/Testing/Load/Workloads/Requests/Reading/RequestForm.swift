/// What the API takes at one place of a request. YAML does not say whether `5` is a text or a number, but the form does.
indirect enum RequestForm: Sendable {
  typealias Members = [String: RequestForm]

  case text, flag, table, statement, attribute
  case integer(from: Int)
  case choice([String])
  case list(RequestForm)
  case map(RequestForm)
  /// A map whose keys are tables.
  case byTable(RequestForm)
  case structure(needs: Members, takes: Members = [:])
  /// A structure with exactly one member.
  case oneOf(Members)
  /// Sent as YAML reads it.
  case unchecked
  /// Accepted, and not sent.
  case dropped

  static let item = map(.attribute)

  static let types: Members = [
    "S": .text, "N": .text, "B": .text, "BOOL": .flag, "NULL": .flag, "SS": .list(.text), "NS": .list(.text),
    "BS": .list(.text), "L": .list(.attribute), "M": item,
  ]

  static let createTable: RequestForm = {
    let keys = list(.structure(needs: ["AttributeName": .text, "KeyType": .choice(["HASH", "RANGE"])]))
    let types = list(.structure(needs: ["AttributeName": .text, "AttributeType": .choice(["S", "N", "B"])]))
    let capacity: Members = [
      "ProvisionedThroughput": .unchecked, "OnDemandThroughput": .unchecked, "WarmThroughput": .unchecked,
    ]
    let indexes = list(
      .structure(needs: ["IndexName": .text, "KeySchema": keys, "Projection": .unchecked], takes: capacity))
    let others: Members = [
      "GlobalSecondaryIndexes": indexes, "LocalSecondaryIndexes": indexes, "StreamSpecification": .unchecked,
      "BillingMode": .choice(["PAY_PER_REQUEST", "PROVISIONED"]), "SSESpecification": .unchecked,
      "Tags": .list(.map(.text)), "TableClass": .text, "DeletionProtectionEnabled": .flag,
    ]
    return .structure(
      needs: ["TableName": .table, "AttributeDefinitions": types, "KeySchema": keys], takes: all(capacity, others))
  }()

  static func of(_ operation: DataOperation) -> RequestForm {
    func request(_ needs: Members, _ takes: Members...) -> RequestForm {
      .structure(needs: needs, takes: takes.reduce(["ReturnConsumedCapacity": .dropped]) { all($0, $1) })
    }
    let statements = list(.structure(needs: ["Statement": .statement], takes: all(parameters, consistency)))
    return switch operation {
    case .getItem: request(byKey, read)
    case .putItem: request(byItem, write)
    case .deleteItem: request(byKey, write)
    case .updateItem: request(byKey, write, update)
    case .query:
      request(
        ["TableName": .table], page,
        ["KeyConditionExpression": .text, "ScanIndexForward": .flag, "KeyConditions": legacy, "QueryFilter": legacy])
    case .scan:
      request(
        ["TableName": .table], page,
        ["Segment": .integer(from: 0), "TotalSegments": .integer(from: 1), "ScanFilter": legacy])
    case .batchGetItem: request(["RequestItems": .byTable(.structure(needs: ["Keys": .list(item)], takes: read))])
    case .batchWriteItem: request(["RequestItems": .byTable(.list(batchWrite))], metrics)
    case .transactGetItems:
      request(["TransactItems": .list(.oneOf(["Get": .structure(needs: byKey, takes: projection)]))])
    case .transactWriteItems: request(["TransactItems": .list(transactWrite)], metrics, token)
    case .executeStatement:
      request(["Statement": .statement], parameters, consistency, ["Limit": .integer(from: 1), "NextToken": .text])
    case .batchExecuteStatement: request(["Statements": statements])
    case .executeTransaction: request(["TransactStatements": statements], token)
    }
  }

  private static let byKey: Members = ["TableName": .table, "Key": item]
  private static let byItem: Members = ["TableName": .table, "Item": item]
  private static let names: Members = ["ExpressionAttributeNames": .map(.text)]
  private static let consistency: Members = ["ConsistentRead": .flag]
  private static let token: Members = ["ClientRequestToken": .text]
  private static let metrics: Members = ["ReturnItemCollectionMetrics": .choice(["NONE", "SIZE"])]
  private static let onFailure: Members = ["ReturnValuesOnConditionCheckFailure": .choice(["NONE", "ALL_OLD"])]
  private static let parameters = all(onFailure, ["Parameters": .list(.attribute)])
  private static let projection = all(names, ["ProjectionExpression": .text])
  private static let read = all(projection, consistency, ["AttributesToGet": .list(.text)])
  private static let condition = all(
    names, onFailure, ["ConditionExpression": .text, "ExpressionAttributeValues": item])
  private static let write = all(
    condition, metrics,
    ["ReturnValues": .choice(["NONE", "ALL_OLD"]), "Expected": legacy, "ConditionalOperator": .choice(["AND", "OR"])])
  private static let update: Members = [
    "UpdateExpression": .text, "ReturnValues": .choice(["NONE", "ALL_OLD", "UPDATED_OLD", "ALL_NEW", "UPDATED_NEW"]),
    "AttributeUpdates": .map(
      .structure(needs: [:], takes: ["Value": .attribute, "Action": .choice(["PUT", "ADD", "DELETE"])])),
  ]
  private static let page = all(
    read,
    [
      "IndexName": .text, "Limit": .integer(from: 1), "ExclusiveStartKey": item, "FilterExpression": .text,
      "ExpressionAttributeValues": item, "ConditionalOperator": .choice(["AND", "OR"]),
      "Select": .choice(["ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES", "SPECIFIC_ATTRIBUTES", "COUNT"]),
    ])
  private static let legacy = map(
    .structure(
      needs: [:],
      takes: [
        "ComparisonOperator": .text, "AttributeValueList": .list(.attribute), "Value": .attribute, "Exists": .flag,
      ]))
  private static let batchWrite = oneOf([
    "PutRequest": .structure(needs: ["Item": item]), "DeleteRequest": .structure(needs: ["Key": item]),
  ])
  private static let transactWrite = oneOf([
    "Put": .structure(needs: byItem, takes: condition), "Delete": .structure(needs: byKey, takes: condition),
    "Update": .structure(needs: all(byKey, ["UpdateExpression": .text]), takes: condition),
    "ConditionCheck": .structure(needs: all(byKey, ["ConditionExpression": .text]), takes: condition),
  ])

  private static func all(_ groups: Members...) -> Members { groups.reduce([:]) { $0.merging($1) { $1 } } }
}
