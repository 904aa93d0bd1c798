import Bytes
import Catalog
import Items

extension ServedTable {
  private static let invalid = "One or more parameter values were invalid: "

  /// With its entries in local indexes.
  func bytes(of item: EncodedItem) -> Int {
    let bytes = item.sizeBytes
    guard !locals.isEmpty, bytes * (1 + locals.count) > ItemSize.bytesMax else { return bytes }
    return locals.reduce(bytes) { sum, plan in
      guard plan.layout.vector == nil, (try? plan.layout.values(of: item)) != nil,
        let entry = try? plan.layout.projection(of: item)
      else {
        return sum
      }
      return sum + entry.sizeBytes
    }
  }

  /// Why an item may not be put: it has the key attribute of an index with a value that no key may have. The edge says
  /// so first, and with the index's name; what it let through does not know yet of an index that is new.
  func keyFault(of item: EncodedItem) throws(MalformedBytes) -> String? {
    for plan in plans {
      if let fault = plan.layout.vectorFault({ try? item.value(named: $0) }) { return fault }
      guard plan.layout.vector == nil else { continue }
      var sizes = KeySizes()
      for (position, key) in plan.keys.enumerated() {
        guard let encoded = try item.keyValue(named: key.name) else { continue }
        if position < plan.layout.partition.count {
          sizes.add(partition: encoded.sizeBytes)
        } else {
          sizes.add(sort: encoded.sizeBytes)
        }
        // Only a wrong value is decoded.
        guard !encoded.fits(key.type, bytesMax: .max), let value = try item.value(named: key.name) else { continue }
        if let fault = putFault(of: value, key) { return fault }
      }
      if let fault = sizes.fault { return Self.invalid + fault }
    }
    return nil
  }

  private func putFault(of value: AttributeValue, _ key: KeyAttribute) -> String? {
    let name = String(decoding: key.name, as: UTF8.self)
    guard KeyType(of: value) == key.type else {
      return Self.invalid + "Type mismatch for Index Key \(name) Expected: \(key.type.name) Actual: \(value.typeName)"
    }
    guard value.isFitForKey else {
      return
        "One or more parameter values are not valid. A value specified for a secondary index key is not supported. "
        + "The AttributeValue for a key attribute cannot contain an empty "
        + "\(key.type == .string ? "string" : "binary") value. IndexKey: \(name)"
    }
    return nil
  }

  /// Why an update may not lead to that item: it gives the key attribute of an index a value that no key may have. Others
  /// may be as they were, from before there was such an index. The texts are DynamoDB's, but for the index's name,
  /// which a shard does not know.
  func keyFault(from old: AttributeMap, to new: AttributeMap) -> String? {
    for plan in plans {
      if let fault = plan.layout.vectorFault({ new[$0] == old[$0] ? nil : new[$0] }) { return fault }
      guard plan.layout.vector == nil else { continue }
      for key in plan.keys {
        guard let value = new[key.name], value != old[key.name] else { continue }
        if let fault = fault(of: value, key) { return fault }
      }
      var sizes = KeySizes()
      if plan.layout.partition.contains(where: { new[$0.name] != old[$0.name] }) {
        for key in plan.layout.partition { sizes.add(partition: new[key.name]?.sizeBytes ?? 0) }
      }
      if plan.layout.sort.contains(where: { new[$0.name] != old[$0.name] }) {
        for key in plan.layout.sort { sizes.add(sort: new[key.name]?.sizeBytes ?? 0) }
      }
      if let fault = sizes.fault { return Self.invalid + fault }
    }
    return nil
  }

  private func fault(of value: AttributeValue, _ key: KeyAttribute) -> String? {
    guard KeyType(of: value) == key.type else {
      return "The update expression attempted to update the secondary index key to unsupported type"
    }
    guard value.isFitForKey else {
      return "The update expression attempted to update the secondary index key to a value that is not supported. "
        + "The AttributeValue for a key attribute cannot contain an empty "
        + "\(key.type == .string ? "string" : "binary") value."
    }
    return nil
  }
}
