/// Tells an answer of the DynamoDB API from anything else that a server, or a proxy before it, sends with status 200: a page
/// that asks for a login, or the answer to another request.
///
/// A load generator has no time to read each answer whole, so this looks at both ends and at the first member's name.
enum AnswerShape {
  private static let write = ["Attributes", "ConsumedCapacity", "ItemCollectionMetrics"]
  private static let list = ["Items", "Count", "ScannedCount", "LastEvaluatedKey", "ConsumedCapacity"]

  /// The members that an answer may begin with; nil where nothing is known of the operation.
  private static func members(of operation: String) -> [String]? {
    switch operation {
    case "GetItem": ["Item", "ConsumedCapacity"]
    case "PutItem", "UpdateItem", "DeleteItem": write
    case "Query", "Scan": list
    case "BatchGetItem": ["Responses", "UnprocessedKeys", "ConsumedCapacity"]
    case "BatchWriteItem": ["UnprocessedItems", "ItemCollectionMetrics", "ConsumedCapacity"]
    case "TransactGetItems": ["Responses", "ConsumedCapacity"]
    case "TransactWriteItems": ["ItemCollectionMetrics", "ConsumedCapacity"]
    default: nil
    }
  }

  static func fits(_ body: some BidirectionalCollection<UInt8>, _ operation: String) -> Bool {
    guard let start = body.firstIndex(where: { !isSpace($0) }), body[start] == UInt8(ascii: "{"),
      let end = body.lastIndex(where: { !isSpace($0) }), end != start, body[end] == UInt8(ascii: "}")
    else { return false }
    let inside = body[body.index(after: start)..<end].drop(while: isSpace)
    guard let quote = inside.first else { return true }
    guard quote == UInt8(ascii: "\"") else { return false }
    guard let members = members(of: operation) else { return true }
    let name = inside.dropFirst().prefix { $0 != UInt8(ascii: "\"") }
    return members.contains { name.elementsEqual($0.utf8) }
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
}
