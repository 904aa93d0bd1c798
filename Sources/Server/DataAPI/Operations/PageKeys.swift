internal import Bytes
internal import Catalog
internal import Items
internal import Messages

/// Where a page of Query or Scan begins and ends: the key that clients pass from `LastEvaluatedKey` to
/// `ExclusiveStartKey`, and the row key that it stands for.
extension ReadSource {
  func attributes(of row: RowKey) -> AttributeMap {
    do throws(MalformedBytes) {
      if let index { return try index.layout.attributes(of: row) }
      return try table.key.attributes(of: row)
    } catch {
      fatalError("A replica answered with a row key that cannot be read: \(error.what).")
    }
  }

  /// The row that a starting key stands for. It has the key attributes and nothing else.
  ///
  /// - Parameter partition: taken in place of the one given.
  func row(atStart given: EncodedItem, partition: [AttributeValue]? = nil) throws(APIError) -> RowKey {
    try checkCount(ofStart: given)
    try check(given, has: keyAttributes)
    func all(_ keys: [KeyAttribute]) -> [AttributeValue] { keys.compactMap { given.attribute($0.name) } }
    let base = all(table.key.attributes)
    let sort = base.dropFirst().first
    guard let index else { return RowKey(table: table.id, partition: partition?[0] ?? base[0], sort: sort) }
    let item = RowKey(table: table.id, partition: base[0], sort: sort)
    return index.layout.row(partition ?? all(index.layout.partition), all(index.layout.sort), base: item)
  }

  func checkNotEmpty(start: EncodedItem?, _ exchange: Exchange) throws(APIError) {
    guard let start else { return }
    for key in keyAttributes {
      guard let value = start.attribute(key.name) else { continue }
      // The service's Scan names an index even for a key of the table.
      if exchange.operation == .scan, let name = (index ?? table.indexes.first)?.name {
        try KeyChecks.checkNotEmpty(value, key, ofIndex: name)
      }
      try KeyChecks.checkNotEmpty(value, key)
    }
  }

  func checkCount(ofStart given: EncodedItem) throws(APIError) {
    guard given.count == keyAttributes.count else { throw Self.invalidStart }
  }

  func check(_ start: EncodedItem, has keys: [KeyAttribute]) throws(APIError) {
    for key in keys {
      guard let value = start.attribute(key.name), KeyType(of: value) == key.type else { throw Self.invalidStart }
    }
  }

  static let invalidStart = APIError.validation("The provided starting key is invalid")
}

extension KeySchema {
  /// The key attributes that a row's key tells.
  func attributes(of row: RowKey) throws(MalformedBytes) -> AttributeMap {
    var reader = ByteReader(row.bytes, in: RowKey.headerBytes..<row.bytes.count)
    var attributes = AttributeMap()
    attributes[partition.name] = try KeyCodec.readPartition(partition.type, from: &reader)
    if let sort { attributes[sort.name] = try KeyCodec.readSort(sort.type, from: &reader) }
    return attributes
  }
}
