package import Items
package import SampleData

/// Items of a shape of their own, in place of numbered texts beside the key `id`.
package struct ShapedItems: Sendable, Equatable {
  package var shape: ItemShape
  /// The table's keys, the partition key first.
  package var key: [Key]
  /// What times in items are near to: when the workload was read.
  package var nowMs: UInt64

  package init(shape: ItemShape, key: [Key], nowMs: UInt64) {
    self.shape = shape
    self.key = key
    self.nowMs = nowMs
  }

  package struct Key: Sendable, Equatable {
    package var name: String
    package var type: KeyType

    package init(name: String, type: KeyType) {
      self.name = name
      self.type = type
    }
  }

  /// The attributes that an update changes together, by their places in the shape.
  package var groups: [[Int]] { shape.groups(besides: key.map(\.name)) }

  package func maker(seed: UInt64) -> ItemMaker { ItemMaker(shape, seed: seed, nowMs: nowMs, key: key.map(\.name)) }

  /// The places of the key's attributes in the shape.
  package var keyPlaces: [Int] { key.compactMap { key in shape.names.firstIndex(of: key.name) } }

  /// The first of some items that has the key of an earlier one; nil where all are different.
  package func firstRepeat(seed: UInt64, among count: Int) -> Int? {
    let maker = maker(seed: seed)
    let places = keyPlaces
    var seen: Set<[AttributeMap.Element]> = []
    return (0..<count).first { !seen.insert(maker.elements(places, $0, 0)).inserted }
  }
}
