internal import Items

/// Reads no more of an answer than a load needs: the time counts towards the latency of other operations.
enum AnswerReading {
  /// Whether the answer to a read has an item. It stops at the first one.
  static func hasItem(_ body: UnsafeBufferPointer<UInt8>) -> Bool {
    var reader = JSONReader(body)
    return (try? hasItem(&reader)) ?? false
  }

  private static func hasItem(_ reader: inout JSONReader) throws(ItemError) -> Bool {
    if try reader.skipNull() { return false }
    try reader.beginObject()
    while let name = try reader.nextKey() {
      switch name {
      case "Item": if try !reader.skipNull() { return true }
      case "Count": return try reader.readInteger() > 0
      case "Items": if try hasElement(&reader) { return true }
      case "Responses": return try hasResponse(&reader)
      default: try reader.skipValue()
      }
    }
    return false
  }

  private static func hasResponse(_ reader: inout JSONReader) throws(ItemError) -> Bool {
    if try reader.peek() == .array {
      try reader.beginArray()
      while try reader.nextElement() { if try hasItem(&reader) { return true } }
    } else {
      try reader.beginObject()
      while try reader.nextKey() != nil { if try hasElement(&reader) { return true } }
    }
    return false
  }

  private static func hasElement(_ reader: inout JSONReader) throws(ItemError) -> Bool {
    try reader.beginArray()
    return try reader.nextElement()
  }

  static func tree(_ body: UnsafeBufferPointer<UInt8>, withItems: Bool) throws(ItemError) -> JSONValue {
    var reader = JSONReader(body)
    var members: [JSONValue.Member] = []
    try reader.beginObject()
    while let name = try reader.nextKey() {
      if !withItems, name == "Items" || name == "Responses" {
        try reader.skipValue()
      } else {
        members.append(JSONValue.Member(name: name.bytes, value: try reader.readValue()))
      }
    }
    return .object(members)
  }
}
