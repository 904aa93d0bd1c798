internal import Expressions
internal import Items
internal import TableKit

/// The items and values of an access.
///
/// An index is written only if its row changes. So what the recorded write changed is random, and what it left is steady.
struct ItemTemplates {
  /// The name of a value that is 0 or 1.
  static let coin = "coin"

  let access: Access
  let address: Address
  let disguise: Disguise

  func isSteady(_ name: AttributeName) -> Bool {
    access.writes && !access.table.indexes.isEmpty && !access.alters(name)
      && (access.verb == .put || access.changes.contains { $0.path.topLevelName == name })
  }

  /// Whether a write needs an added random value, because its own changes would take effect only once.
  var needsStirring: Bool {
    guard let before = access.before, let after = access.after, before != after,
      access.table.indexes.contains(where: { $0.included == nil && ($0.holds(before) || $0.holds(after)) })
    else { return false }
    let written = access.changes.filter { if case .set(.operand(.ifNotExists)) = $0.change { false } else { true } }
    let paths = access.verb == .put ? after.elements.map { DocumentPath(name: $0.name) } : written.map(\.path)
    return !paths.contains { path in
      path.value(in: after).flatMap(KeyType.init(of:)) != nil && access.alters(path.topLevelName)
        && !access.crossedIndexes.contains { $0.hasKey(path.topLevelName) }
    }
  }

  /// Nil for other attributes. No query reads a row with such keys.
  func indexKey(_ name: AttributeName, like item: AttributeMap) -> JSONValue? {
    guard let key = access.table.keys.first(where: { $0.name == name }) else { return nil }
    if let placed = address.keys[name] { return placed.json }
    var text = KeyTemplate(key.type == .number ? "9" : "X")
    if access.flips(name) {
      text = text + .number(Self.coin, 1) + address.rankText
    } else if access.crossedIndexes.contains(where: { $0.hasKey(name) }) || isSteady(name) {
      text = text + address.rankText
    } else {
      text = text + .number(key.type == .string ? "letters" : "digits", max((item[name]?.length ?? 0) - 1, 2))
    }
    return text.value(key, like: access.after?[name] == nil ? item : access.after ?? item).json
  }

  var key: JSONValue {
    .object(access.table.primary.keys.map { .init(name: $0.name, value: address.keys[$0.name]?.json ?? .null) })
  }

  /// The item of a put.
  var written: JSONValue {
    var whole = access.keyed
    for key in access.crossedIndexes.flatMap(\.keys) { whole[key.name] = whole[key.name] ?? access.before?[key.name] }
    return item(whole).setting([Disguise.spare: needsStirring ? Disguise.letters(2) : nil])
  }

  func item(_ item: AttributeMap) -> JSONValue {
    let all = disguise.entries(fitted(item), isNested: false, paths: access.paths.map { $0.components[...] }) {
      indexKey($0.name, like: item)
        ?? disguise.value($0.value, isSteady: isSteady($0.name), paths: $1)
    }
    return .object(key.fields + all.fields.filter { !access.table.primary.hasKey($0.name) })
  }

  /// Takes from the longest text what the keys have gained.
  private func fitted(_ item: AttributeMap) -> AttributeMap {
    let gain = item.elements.sum { entry in address.keys[entry.name]?.bytes.map { $0 - entry.value.sizeBytes } ?? 0 }
    let fixed = access.table.keys.map(\.name) + access.paths.map(\.topLevelName)
    let texts = item.elements.filter { KeyType(of: $0.value) == .string && !fixed.contains($0.name) }
    guard let longest = texts.max(by: { $0.value.sizeBytes < $1.value.sizeBytes }) else { return item }
    var item = item
    item[longest.name] = .string(Array(repeating: 0, count: max(longest.value.sizeBytes - gain, 1)))
    return item
  }
}
