import Catalog
import Items
import Messages
import Testing

/// A row's key is made from the item's bytes. Queries make theirs from decoded values, and the two must agree.
@Suite struct IndexLayoutTests {
  private static let values: [AttributeValue?] = [
    nil, .null, .string([]), .string([0x61]), .string([0, 1, 0]), .binary([]), .binary([0, 0xFF]), .number(Number(0)),
    .number(Number(-12_345)), .string(Array(repeating: 0x62, count: 1_024)),
    .string(Array(repeating: 0x62, count: 1_025)),
  ]

  @Test(arguments: [TableID(7), FixedOrder.firstTable], [KeyType.string, .number, .binary])
  func keysFromBytesEqualKeysFromValues(table: TableID, type: KeyType) throws {
    let base = KeyAttribute(name: [0x6B], type: .string)
    let first = KeyAttribute(name: [0x61], type: type)
    let second = KeyAttribute(name: [0x62], type: .string)
    let schemas: [(IndexDefinition.Kind, IndexKeySchema)] = [
      (.global, IndexKeySchema(partition: first, sort: second)), (.global, IndexKeySchema(partition: [first, second])),
      (.global, IndexKeySchema(partition: [base], sort: [first, second])),
      (.local, IndexKeySchema(partition: base, sort: first)),
    ]
    let row = RowKey(table: table, partition: .string([0x70, 0]), sort: nil)
    var rows = 0
    for (kind, key) in schemas {
      let index = IndexSettings(id: TableID(table.rawValue + 1), kind: kind, key: key, projection: .all)
      let layout = IndexLayout(index, of: table, base: KeySchema(partition: base))
      for (one, other) in Self.values.flatMap({ one in Self.values.map { (one, $0) } }) {
        var item = AttributeMap()
        item[base.name] = .string([0x70, 0])
        item[first.name] = one
        item[second.name] = other
        var expected: RowKey?
        if let partition = fit(key.partition, item, bytesMax: 2_048), let sort = fit(key.sort, item, bytesMax: 1_024) {
          expected = layout.row(partition, sort, base: row)
          rows += 1
        }
        #expect(try layout.row(of: EncodedItem(item), base: row) == expected)
      }
    }
    #expect(rows > 0)
  }

  private func fit(_ keys: [KeyAttribute], _ item: AttributeMap, bytesMax: Int) -> [AttributeValue]? {
    let values = keys.compactMap { key in item[key.name].flatMap { KeyType(of: $0) == key.type ? $0 : nil } }
    let isKey = values.count == keys.count && values.allSatisfy(\.isFitForKey)
    return isKey && values.reduce(0) { $0 + $1.sizeBytes } <= bytesMax ? values : nil
  }
}
