package import Bytes
package import Items

/// Writes the lines of an export's data file, as DynamoDB JSON or as Ion text.
///
/// Source: "DynamoDB table export output format", Amazon DynamoDB Developer Guide.
package struct ExportLines {
  private let isIon: Bool
  package private(set) var bytes: [UInt8] = []
  package private(set) var count: Int = 0

  package init(isIon: Bool) { self.isIon = isIon }

  /// Of a full export.
  package mutating func add(_ item: EncodedItem) throws(MalformedBytes) {
    bytes += isIon ? "$ion_1_0 {".utf8 : "{".utf8
    try member("Item", item)
    end("}\n")
  }

  /// Of an incremental export.
  package mutating func add(
    keys: EncodedItem, old: EncodedItem?, new: EncodedItem?, timeMs: UInt64
  ) throws(MalformedBytes) {
    let time: AttributeValue = .number(Number(Int(timeMs) * 1_000))
    bytes += isIon ? "$ion_1_0 {Record:{".utf8 : "{".utf8
    try member("Metadata", EncodedItem(AttributeMap([.init(name: Array("WriteTimestampMicros".utf8), value: time)])))
    for case (let name, let image?) in [("Keys", keys), ("OldImage", old), ("NewImage", new)] {
      bytes.append(UInt8(ascii: ","))
      try member(name, image)
    }
    end(isIon ? "}}\n" : "}\n")
  }

  private mutating func member(_ name: String, _ item: EncodedItem) throws(MalformedBytes) {
    if !isIon { bytes.append(UInt8(ascii: "\"")) }
    bytes += name.utf8
    bytes += isIon ? ":".utf8 : "\":".utf8
    guard !isIon else { return bytes.append(ion: .map(try item.decode())) }
    var writer: JSONWriter = JSONWriter(capacity: 2 * item.bytes.count)
    try writer.item(item)
    bytes += writer.bytes
  }

  private mutating func end(_ text: String) {
    bytes += text.utf8
    count += 1
  }
}
