internal import Items

/// The members of the four operations' inputs. One parser serves all; each says which members it has.
package struct StreamRequest {
  package var tableName: String?
  package var streamArn: String?
  package var exclusiveStartStreamArn: String?
  package var shardID: String?
  package var exclusiveStartShardID: String?
  var iteratorType: String?
  var sequenceNumber: String?
  /// Seconds since 1970.
  var timestamp: Double?
  var iterator: String?
  package var limit: Int?
  package var filter: Filter?

  package struct Filter {
    package var type: String?
    package var shardID: String?
  }

  package static func parse(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) -> StreamRequest {
    var request = StreamRequest()
    try JSONReader.eachMember(of: body) { (name, reader) throws(ItemError) in try request.read(name, &reader) }
    return request
  }

  private mutating func read(_ name: JSONName, _ reader: inout JSONReader) throws(ItemError) {
    switch name {
    case "TableName": tableName = try reader.readText()
    case "StreamArn": streamArn = try reader.readText()
    case "ExclusiveStartStreamArn": exclusiveStartStreamArn = try reader.readText()
    case "ShardId": shardID = try reader.readText()
    case "ExclusiveStartShardId": exclusiveStartShardID = try reader.readText()
    case "ShardIteratorType": iteratorType = try reader.readText()
    case "SequenceNumber": sequenceNumber = try reader.readText()
    case "Timestamp": timestamp = try reader.readDouble()
    case "ShardIterator": iterator = try reader.readText()
    case "Limit": limit = try reader.readInteger()
    case "ShardFilter": filter = try Filter(&reader)
    default: try reader.skipValue()
    }
  }
}

extension StreamRequest.Filter {
  init(_ reader: inout JSONReader) throws(ItemError) {
    try reader.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "Type": type = try reader.readText()
      case "ShardId": shardID = try reader.readText()
      default: try reader.skipValue()
      }
    }
  }
}

/// The service model's constraints of streams.
extension Violations {
  package mutating func checkArn(_ arn: String?, at path: String) { checkLength(arn, at: path, min: 37, max: 1_024) }

  package mutating func checkShardID(_ id: String?, at path: String) {
    checkLength(id, at: path, min: StreamShardName.lengthMin, max: StreamShardName.lengthMax)
  }
}

extension ModelEnums {
  package static let shardFilterType = ["CHILD_SHARDS"]
  static let shardIteratorType = [
    "AFTER_SEQUENCE_NUMBER", "LATEST", "AT_TIMESTAMP", "AT_SEQUENCE_NUMBER", "TRIM_HORIZON",
  ]
}
