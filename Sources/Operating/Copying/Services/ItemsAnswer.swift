internal import Items

/// An answer of `Scan` or `BatchGetItem`. Its items are in the canonical form: however a service spells numbers and
/// orders sets and attributes, equal items have equal bytes.
struct ItemsAnswer: Sendable {
  var items: [EncodedItem] = []
  var count: Int?
  /// `LastEvaluatedKey`, as the service spelled it.
  var nextKey: JSONValue?
  var unprocessedKeys: [JSONValue] = []
  /// An answer without its list must not pass for one that found nothing.
  var hasList: Bool = false

  init(parsing body: [UInt8]) throws(ItemError) {
    try JSONReader.read(body) { (reader: inout JSONReader) throws(ItemError) in
      try reader.beginObject()
      while let name: JSONName = try reader.nextKey() {
        if try reader.skipNull() { continue }
        switch name {
        case "Items": try readItems(&reader)
        case "Count": count = try reader.readValue().integer
        case "LastEvaluatedKey": nextKey = try reader.readValue()
        case "UnprocessedKeys":
          if case .object(let tables) = try reader.readValue() {
            unprocessedKeys = tables.first?.value["Keys"]?.elements ?? []
          }
        case "Responses":
          hasList = true
          try reader.beginObject()
          while try reader.nextKey() != nil { try readItems(&reader) }
        default: try reader.skipValue()
        }
      }
    }
    if nextKey == .object([]) { nextKey = nil }
  }

  private mutating func readItems(_ reader: inout JSONReader) throws(ItemError) {
    hasList = true
    try reader.beginArray()
    while try reader.nextElement() { items.append(try reader.readItem()) }
  }
}

extension EncodedItem {
  /// Nil if the JSON is no item.
  init?(json: JSONValue?) {
    guard let json else { return nil }
    guard
      let item: EncodedItem = try? JSONReader.read(
        json.serialized, { (reader) throws(ItemError) in try reader.readItem() })
    else { return nil }
    self = item
  }

  func json() throws -> JSONValue {
    var writer: JSONWriter = JSONWriter()
    try writer.item(self)
    return try JSONValue(parsing: writer.bytes)
  }
}
