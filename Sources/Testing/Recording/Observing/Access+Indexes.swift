internal import Expressions
internal import Items
internal import TableKit

/// What a write does to indexes.
extension Access {
  func alters(_ name: AttributeName) -> Bool { before?[name] != after?[name] || stirredKeys.contains(name) }

  /// What holds its keys in a table or an index.
  func row(in source: TableDesign.Source) -> AttributeMap {
    [after, before].compactMap(\.self).first(where: source.holds) ?? keyed
  }

  func partition(in source: TableDesign.Source) -> Int { source.partition.map { row(in: source)[$0.name] }.hashValue }

  /// One index for each further partition key that it writes to.
  var writtenIndexes: [TableDesign.Source] {
    table.indexes.filter { index in
      writes && index.partition != table.primary.partition && index.holds(row(in: index))
        && (index.included.map { ($0 + index.keys.map(\.name)).contains(where: alters) } ?? (before != after))
    }.groups(by: \.partition).map { $0[0] }
  }

  /// An item can enter or leave an index only once. It stays there instead, and its row is written once on average.
  var crossedIndexes: [TableDesign.Source] {
    guard let before, let after else { return [] }
    return table.indexes.filter { $0.holds(before) != $0.holds(after) }
  }

  /// Whether only a change of this key can write a crossed index. It then changes every other time.
  func flips(_ name: AttributeName) -> Bool {
    crossedIndexes.contains { $0.hasKey(name) && $0.included?.contains(where: alters) == false }
  }

  /// A row can move to a hot partition only once. Moving it within that partition costs the same.
  var movingBySortKeys: Access {
    guard let before, let after else { return self }
    var moved = self
    for index in table.indexes where index.holds(before) && index.holds(after) && index.partition.count == 1 {
      let (key, others) = (index.partition[0].name, [table.primary] + table.indexes.filter { $0 != index })
      guard let sort = index.sort.first?.name, let value = after[sort], alters(key), !alters(sort),
        !paths.contains(where: { $0.topLevelName == sort }),
        !others.contains(where: { ($0.keys.map(\.name) + ($0.included ?? [])).contains { $0 == key || $0 == sort } })
      else { continue }
      moved.before?[key] = after[key]
      moved.stirredKeys.append(sort)
      moved.mention(sort)
      moved.changes = moved.changes.map {
        $0.path.topLevelName == key ? (DocumentPath(name: sort), .set(.operand(.value(value)))) : $0
      }
    }
    return moved
  }
}
