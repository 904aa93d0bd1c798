package import Items

/// One answer of `Scan`.
package struct ScanPage: Sendable {
  package var items: [AttributeMap] = []
  /// `LastEvaluatedKey` as JSON; nil at the segment's end.
  package var nextKey: [UInt8]?
}

extension ScanPage {
  /// Reads an answer of `Scan`.
  package init(parsing body: [UInt8]) throws(ItemError) {
    var page = ScanPage()
    try JSONReader.read(body) { (reader) throws(ItemError) in
      try reader.beginObject()
      while let name = try reader.nextKey() {
        switch name {
        case "Items":
          try reader.beginArray()
          while try reader.nextElement() { page.items.append(try reader.readItem().decoded()) }
        case "LastEvaluatedKey":
          if try reader.skipNull() { continue }
          page.nextKey = try reader.readValue().serialized
        default: try reader.skipValue()
        }
      }
    }
    self = page
  }
}
