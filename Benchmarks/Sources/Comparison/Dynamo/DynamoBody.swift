/// Bodies of the DynamoDB API, put together from pieces that are made once.
struct DynamoBody: Sendable {
  private let putStart: [UInt8]
  private let putMiddle = Array(#""},"v":{"S":""#.utf8)
  private let putEnd = Array(#""}}}"#.utf8)
  private let getStart: [UInt8]
  private let staleGetEnd = Array(#""}}}"#.utf8)
  private let getEnd = Array(#""}},"ConsistentRead":true}"#.utf8)

  init(table: String) {
    putStart = Array(#"{"TableName":"\#(table)","Item":{"pk":{"S":""#.utf8)
    getStart = Array(#"{"TableName":"\#(table)","Key":{"pk":{"S":""#.utf8)
  }

  func put(_ key: [UInt8], _ value: [UInt8]) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(putStart.count + key.count + putMiddle.count + value.count + putEnd.count)
    bytes += putStart
    bytes += key
    bytes += putMiddle
    bytes += value
    bytes += putEnd
    return bytes
  }

  func get(_ key: [UInt8]) -> [UInt8] { getStart + key + getEnd }

  func staleGet(_ key: [UInt8]) -> [UInt8] { getStart + key + staleGetEnd }

  /// A `BatchWriteItem` that puts these items.
  static func batch(table: String, items: [[UInt8]]) -> [UInt8] {
    var bytes = Array(#"{"RequestItems":{"\#(table)":["#.utf8)
    for (place, item) in items.enumerated() {
      bytes += (place == 0 ? #"{"PutRequest":{"Item":"# : #",{"PutRequest":{"Item":"#).utf8
      bytes += item
      bytes += "}}".utf8
    }
    return bytes + "]}}".utf8
  }

  /// The item that ``put(_:_:)`` writes.
  static func item(_ key: [UInt8], _ value: [UInt8]) -> [UInt8] {
    var bytes = Array(#"{"pk":{"S":""#.utf8)
    bytes += key
    bytes += #""},"v":{"S":""#.utf8
    bytes += value
    return bytes + #""}}"#.utf8
  }
}
