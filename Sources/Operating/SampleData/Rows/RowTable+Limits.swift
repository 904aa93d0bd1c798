internal import Items

/// DynamoDB's limits for an item. The API checks them too, but cannot name the line.
extension RowTable {
  private static let nameBytesMax: Int = 65_535
  private static let partitionBytesMax: Int = 2_048
  private static let sortBytesMax: Int = 1_024

  func checkLimits(of row: Row) throws(RowError) {
    if let fault: String = keyFault(of: row.item) ?? Self.fault(of: row.item) { throw RowError(line: row.line, fault) }
  }

  private func keyFault(of item: AttributeMap) -> String? {
    for key in types.keys.sorted() {
      guard let bytes: Int = item[Array(key.utf8)]?.sizeBytes else { continue }
      let bytesMax: Int = key == sort || indexSortKeys.contains(key) ? Self.sortBytesMax : Self.partitionBytesMax
      if !(1...bytesMax).contains(bytes) { return "the key '\(key)' has \(bytes) bytes; it takes 1 to \(bytesMax)" }
    }
    return nil
  }

  private static func fault(of item: AttributeMap) -> String? {
    for element in item.elements {
      guard (1...nameBytesMax).contains(element.name.count) else {
        return "an attribute's name has \(element.name.count) bytes; it takes 1 to \(nameBytesMax)"
      }
      guard element.value.nestingLevels <= ItemLimits.nestingLevelsMax else {
        return "a value is nested more than \(ItemLimits.nestingLevelsMax) levels deep"
      }
    }
    let bytes: Int = item.sizeBytes
    return bytes > ItemSize.bytesMax
      ? "the row has \(bytes) bytes; an item takes up to \(ItemSize.bytesMax) (400 KB)" : nil
  }
}
