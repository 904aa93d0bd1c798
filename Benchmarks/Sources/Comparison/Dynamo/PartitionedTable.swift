internal import Load

/// A table with 100 items in each partition. Item `n` has the partition key `n / 100` and the sort key `n`.
struct PartitionedTable: Sendable {
  static let partitionItems: Int = 100
  /// Of each global index.
  private static let indexPartitions: Int = 1_000

  /// Two global indexes, which project all attributes. Items have the same attributes without them.
  let hasIndexes: Bool

  var name: String { hasIndexes ? "indexed" : "plain" }

  var request: String {
    func keys(_ partition: String) -> String {
      #"[{"AttributeName":"\#(partition)","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}]"#
    }
    let indexKeys: [String] = hasIndexes ? ["state", "group"] : []
    let definitions: [String] = (["pk", "sk"] + indexKeys).map { #"{"AttributeName":"\#($0)","AttributeType":"S"}"# }
    let indexes: [String] = indexKeys.map {
      #"{"IndexName":"by-\#($0)","KeySchema":\#(keys($0)),"Projection":{"ProjectionType":"ALL"}}"#
    }
    return #"{"TableName":"\#(name)","BillingMode":"PAY_PER_REQUEST","KeySchema":\#(keys("pk")),"#
      + (hasIndexes ? #""GlobalSecondaryIndexes":[\#(indexes.joined(separator: ","))],"# : "")
      + #""AttributeDefinitions":[\#(definitions.joined(separator: ","))]}"#
  }

  func get(_ number: Int) -> WireCall {
    var body: [UInt8] = Array(#"{"TableName":"\#(name)","ConsistentRead":true,"Key":"#.utf8)
    body += key(number)
    return WireCall("GetItem", body: body + "}}".utf8)
  }

  /// Reads the whole partition of an item.
  func query(_ number: Int) -> WireCall {
    var body: [UInt8] = Array(#"{"TableName":"\#(name)","ConsistentRead":true,"#.utf8)
    body += #""KeyConditionExpression":"pk = :p","ExpressionAttributeValues":{":p":{"S":""#.utf8
    body += KeySpace.key(number / Self.partitionItems)
    return WireCall("Query", body: body + #""}}}"#.utf8)
  }

  func put(_ number: Int, version: Int) -> WireCall {
    var body: [UInt8] = Array(#"{"TableName":"\#(name)","Item":"#.utf8)
    body += item(number, version: version)
    return WireCall("PutItem", body: body + "}".utf8)
  }

  func batch(_ numbers: some Sequence<Int>, version: Int) -> WireCall {
    WireCall("BatchWriteItem", body: DynamoBody.batch(table: name, items: numbers.map { item($0, version: version) }))
  }

  /// Without its closing brace.
  private func key(_ number: Int) -> [UInt8] {
    var bytes: [UInt8] = Array(#"{"pk":{"S":""#.utf8)
    bytes += KeySpace.key(number / Self.partitionItems)
    bytes += #""},"sk":{"S":""#.utf8
    bytes += KeySpace.key(number)
    return bytes + #""}"#.utf8
  }

  /// A new version moves the item in the first index, as a change of state does. It keeps its place in the second.
  private func item(_ number: Int, version: Int) -> [UInt8] {
    var bytes: [UInt8] = key(number)
    bytes += #","state":{"S":""#.utf8
    bytes += KeySpace.key((number + version) % Self.indexPartitions)
    bytes += #""},"group":{"S":""#.utf8
    bytes += KeySpace.key(number % Self.indexPartitions)
    bytes += #""},"v":{"S":""#.utf8
    bytes += ComparisonSource.value(UInt64(version))
    return bytes + #""}}"#.utf8
  }
}
