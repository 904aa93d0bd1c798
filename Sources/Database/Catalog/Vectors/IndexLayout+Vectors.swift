public import Bytes
public import Items
public import Messages

/// A row of a vector index has its item's key under the index's id, so it lies in the item's shard. It holds the projected
/// attributes, with the vector as a binary (``PackedVector``).
extension IndexLayout {
  public func vectorKey(base: RowKey) -> RowKey { RowKey(bytes: idBytes + base.bytes[4...]) }

  /// Nil if the item's vector or HASH attribute is missing or unfit.
  public func vectorRow(of item: EncodedItem) throws(MalformedBytes) -> EncodedItem? {
    guard let vector, try item.encodedValue(named: vector.attribute) != nil else { return nil }
    var row = if let projected { try item.subset(projected).decode() } else { try item.decode() }
    guard case .list(let values)? = row[vector.attribute], values.count == vector.dimensions,
      let packed = PackedVector(values)
    else { return nil }
    for key in sort where key.name == vector.hashAttribute {
      guard let value = row[key.name], vector.fault(of: value, as: key) == nil else { return nil }
    }
    row[vector.attribute] = .binary(packed.bytes)
    return EncodedItem(row)
  }

  /// Why this vector index refuses a write, in DynamoDB's words.
  ///
  /// - Parameter written: the value that the write gives an attribute.
  public func vectorFault(_ written: ([UInt8]) -> AttributeValue?) -> String? {
    guard let vector else { return nil }
    if let fault = written(vector.attribute).flatMap(vector.fault(ofVector:)) { return fault }
    for key in sort {
      if let value = written(key.name), let fault = vector.fault(of: value, as: key) { return fault }
    }
    return nil
  }
}

extension VectorSettings {
  private func invalid(_ text: String) -> String {
    "One or more parameter values were invalid. \(text) IndexName: \(indexName)"
  }

  fileprivate func fault(ofVector value: AttributeValue) -> String? {
    let place = "for parameter \(String(decoding: attribute, as: UTF8.self))"
    let expected = "Expected: 32-bit floating point number"
    guard case .list(let values) = value else { return invalid("Invalid type \(place), \(expected) list") }
    guard values.count == dimensions else {
      return invalid("Invalid size \(place), Expected: \(dimensions), Actual: \(values.count)")
    }
    for (position, element) in values.enumerated() {
      guard case .number(let number) = element else {
        return invalid("Invalid type \(place)[\(position)], \(expected), Actual: \(element.typeName).")
      }
      // The service also quotes the number.
      guard number.float != nil else {
        return invalid(
          "Invalid value \(place)[\(position)], Value is outside valid range [-3.4028235E38, 3.4028235E38].")
      }
    }
    return nil
  }

  fileprivate func fault(of value: AttributeValue, as key: KeyAttribute) -> String? {
    let name = String(decoding: key.name, as: UTF8.self)
    guard KeyType(of: value) == key.type else {
      return invalid("Attribute '\(name)' type mismatch. Expected: \(key.type.name), Actual: \(value.typeName).")
    }
    guard key.name == hashAttribute else { return nil }
    guard value.isFitForKey else {
      return
        "One or more parameter values are not valid. A value specified for a secondary index key is not supported. "
        + "The AttributeValue for a key attribute cannot contain an empty \(key.type == .string ? "string" : "binary") "
        + "value. IndexName: \(indexName), IndexKey: \(name)"
    }
    guard value.sizeBytes > KeySizes.partitionBytesMax else { return nil }
    return invalid("Attribute '\(name)' exceeds the maximum size of \(KeySizes.partitionBytesMax) bytes.")
  }
}
