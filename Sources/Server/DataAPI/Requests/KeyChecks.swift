internal import Bytes
package import Catalog
internal import Items
internal import Messages

/// Primary keys of requests: checked against a table's schema, and made into row keys.
enum KeyChecks {
  static let mismatch = APIError.validation("The provided key element does not match the schema")
  /// Only the messages about empty keys begin like this.
  private static let emptyOpening: String = "One or more parameter values are not valid."

  static func isAboutEmptyKey(_ error: APIError) -> Bool { error.message?.hasPrefix(emptyOpening) == true }

  /// The row key of a whole item that is to be put.
  ///
  /// - Parameter inBatch: where DynamoDB says less of what is wrong.
  static func rowKey(
    ofItem item: EncodedItem, _ table: TableHandle, inBatch: Bool = false
  ) throws(APIError) -> RowKey {
    let partition = try attribute(table.key.partition, ofItem: item, inBatch)
    let sort: AttributeValue? =
      if let schema = table.key.sort { try attribute(schema, ofItem: item, inBatch) } else { nil }
    try checkSizes(partition, sort)
    return RowKey(table: table.id, partition: partition, sort: sort)
  }

  /// The row key of a `Key` parameter, which holds the key attributes and nothing else.
  static func rowKey(ofKey key: EncodedItem, _ table: TableHandle) throws(APIError) -> RowKey {
    let values = try keyValues(key, table)
    try checkNotEmpty(values.partition, table.key.partition)
    if let sort = values.sort, let schema = table.key.sort { try checkNotEmpty(sort, schema) }
    try checkSizes(values.partition, values.sort)
    return RowKey(table: table.id, partition: values.partition, sort: values.sort)
  }

  /// The values of a parameter that must be a primary key in form.
  static func keyValues(
    _ key: EncodedItem, _ table: TableHandle
  ) throws(APIError) -> (partition: AttributeValue, sort: AttributeValue?) {
    guard key.count == (table.key.sort == nil ? 1 : 2) else { throw mismatch }
    guard let partition = key.attribute(table.key.partition.name),
      KeyType(of: partition) == table.key.partition.type
    else { throw mismatch }
    guard let schema = table.key.sort else { return (partition, nil) }
    guard let sort = key.attribute(schema.name), KeyType(of: sort) == schema.type else { throw mismatch }
    return (partition, sort)
  }

  private static func attribute(
    _ key: KeyAttribute, ofItem item: EncodedItem, _ inBatch: Bool
  ) throws(APIError) -> AttributeValue {
    guard let value = item.attribute(key.name) else {
      if inBatch { throw mismatch }
      throw .invalid("Missing the key \(key.text) in the item")
    }
    guard KeyType(of: value) == key.type else {
      if inBatch { throw mismatch }
      throw .invalid("Type mismatch for key \(key.text) expected: \(key.type.name) actual: \(value.typeName)")
    }
    try checkNotEmpty(value, key)
    return value
  }

  static func checkNotEmpty(_ value: AttributeValue, _ key: KeyAttribute) throws(APIError) {
    let kind: String
    switch value {
    case .string(let bytes) where bytes.isEmpty: kind = "string"
    case .binary(let bytes) where bytes.isEmpty: kind = "binary"
    default: return
    }
    throw .validation(
      "\(emptyOpening) The AttributeValue for a key attribute cannot contain an empty "
        + "\(kind) value. Key: \(key.text)")
  }

  static func checkSizes(_ partition: AttributeValue?, _ sort: AttributeValue?) throws(APIError) {
    var sizes = KeySizes()
    sizes.add(partition: partition?.sizeBytes ?? 0)
    sizes.add(sort: sort?.sizeBytes ?? 0)
    if let fault = sizes.fault { throw .invalid(fault) }
  }

  /// An item that has an index's key attribute must have it with the index's type, not empty and not too long.
  static func checkIndexKeys(of item: EncodedItem, _ table: TableHandle) throws(APIError) {
    if !table.vectorIndexes.isEmpty { try table.checkVectors(item.attribute) }
    for (key, index) in table.indexKeyUses {
      guard item.keyValue(key.name)?.fits(key.type, bytesMax: bytesMax(of: key, in: index)) == false else { continue }
      // Only the message needs the decoded value.
      if let value = item.attribute(key.name) { try checkIndexKey(value, key, index) }
    }
    // The sums come last, because the errors above name the attribute and the index.
    for index in table.indexes where index.status != .deleting && index.layout.vector == nil {
      var sizes = KeySizes()
      for key in index.layout.partition { sizes.add(partition: item.keyValue(key.name)?.sizeBytes ?? 0) }
      for key in index.layout.sort { sizes.add(sort: item.keyValue(key.name)?.sizeBytes ?? 0) }
      if let fault = sizes.fault { throw .invalid(fault) }
    }
  }

  private static func bytesMax(of key: KeyAttribute, in index: IndexDefinition) -> Int {
    index.key.partition.contains(key) ? KeySizes.partitionBytesMax : KeySizes.sortBytesMax
  }

  static func checkIndexKey(
    _ value: AttributeValue, _ key: KeyAttribute, _ index: IndexDefinition, inUpdate: Bool = false
  ) throws(APIError) {
    guard KeyType(of: value) == key.type else {
      throw .invalid(
        "Type mismatch for Index Key \(key.text) Expected: \(key.type.name) Actual: \(value.typeName) "
          + "IndexName: \(index.name)")
    }
    let bytesMax = bytesMax(of: key, in: index)
    guard value.sizeBytes <= bytesMax else {
      throw .invalid(
        "Size limit exceeded for Index Key \(key.text) Actual Size: \(value.sizeBytes) bytes "
          + "Max Size: \(bytesMax) bytes IndexName: \(index.name)")
    }
    try checkNotEmpty(value, key, ofIndex: index.name, inUpdate: inUpdate)
  }

  static func checkNotEmpty(
    _ value: AttributeValue, _ key: KeyAttribute, ofIndex index: String, inUpdate: Bool = false
  ) throws(APIError) {
    let isEmpty =
      switch value {
      case .string(let bytes), .binary(let bytes): bytes.isEmpty
      default: false
      }
    guard isEmpty else { return }
    let rule: String =
      "The AttributeValue for a key attribute cannot contain an empty \(key.type == .string ? "string" : "binary") value."
    if inUpdate {
      throw .validation(
        "\(emptyOpening) The update expression attempted to update a secondary index key to a value that is not "
          + "supported. \(rule)")
    }
    throw .validation(
      "\(emptyOpening) A value specified for a secondary index key is not supported. \(rule) "
        + "IndexName: \(index), IndexKey: \(key.text)")
  }
}

extension KeyAttribute {
  package var text: String { String(decoding: name, as: UTF8.self) }
}

/// Reads of items that were encoded in this process or arrived in a checksummed frame.
extension EncodedItem {
  func attribute(_ name: [UInt8]) -> AttributeValue? {
    do throws(MalformedBytes) {
      return try value(named: name)
    } catch {
      fatalError("An encoded item cannot be read: \(error.what).")
    }
  }

  fileprivate func keyValue(_ name: [UInt8]) -> EncodedKeyValue? {
    do throws(MalformedBytes) {
      return try keyValue(named: name)
    } catch {
      fatalError("An encoded item cannot be read: \(error.what).")
    }
  }

  var count: Int {
    do throws(MalformedBytes) {
      return try attributeCount()
    } catch {
      fatalError("An encoded item cannot be read: \(error.what).")
    }
  }
}
