internal import Items

/// The items and keys in an answer about one table.
struct ItemAnswer {
  var items: [AttributeMap] = []
  var hasItemList = false
  var count: Int?
  var lastKey: AttributeMap?
  var unprocessedKeys: [AttributeMap] = []

  init(parsing body: [UInt8]) throws(ItemError) {
    self = try JSONReader.read(body) { (reader) throws(ItemError) in try ItemAnswer(from: &reader) }
  }

  private init(from reader: inout JSONReader) throws(ItemError) {
    try reader.beginObject()
    while let name = try reader.nextKey() {
      if try reader.skipNull() { continue }
      switch name {
      case "Item": items = [try Self.item(&reader)]
      case "Items":
        items = try Self.list(&reader)
        hasItemList = true
      case "Count": count = try reader.readValue().integer
      // Some services end with an empty key.
      case "LastEvaluatedKey": lastKey = try Self.item(&reader).nilIfEmpty
      case "Responses":
        try reader.beginObject()
        while try reader.nextKey() != nil { items += try Self.list(&reader) }
      case "UnprocessedKeys":
        try reader.beginObject()
        while try reader.nextKey() != nil { unprocessedKeys += try Self.keys(&reader) }
      default: try reader.skipValue()
      }
    }
  }

  private static func item(_ reader: inout JSONReader) throws(ItemError) -> AttributeMap {
    let encoded = try reader.readItem()
    guard let item = try? encoded.decode() else { fatalError("An item that was just encoded cannot be decoded.") }
    return item
  }

  private static func list(_ reader: inout JSONReader) throws(ItemError) -> [AttributeMap] {
    var items: [AttributeMap] = []
    try reader.beginArray()
    while try reader.nextElement() { items.append(try Self.item(&reader)) }
    return items
  }

  private static func keys(_ reader: inout JSONReader) throws(ItemError) -> [AttributeMap] {
    var keys: [AttributeMap] = []
    try reader.beginObject()
    while let name = try reader.nextKey() {
      switch name {
      case "Keys": keys = try list(&reader)
      default: try reader.skipValue()
      }
    }
    return keys
  }
}

extension AttributeMap {
  fileprivate var nilIfEmpty: AttributeMap? { isEmpty ? nil : self }
}
