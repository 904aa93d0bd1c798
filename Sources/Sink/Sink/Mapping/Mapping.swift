internal import Items

/// What a mapping file says: which items become rows of which tables, and what is done to attributes before.
public struct Mapping: Sendable {
  /// As the user gave it, or the name of a built-in mapping.
  let file: String
  let text: String
  /// The family of migrations that makes its tables; nil where they are the user's own.
  let schema: String?
  let residency: [ResidencyRule]
  /// In the file's order: the first that an item's keys match is its table.
  let tables: [TableRule]

  /// Mirrors items only.
  static let none = Mapping(file: "no mapping", text: "", schema: nil, residency: [], tables: [])
}

/// Which items become rows of one table.
struct TableRule: Sendable {
  var table: String
  var partition: KeyPattern
  /// Nil: any.
  var sort: KeyPattern?
  /// The primary key's index in `columns`.
  var key: Int
  var columns: [ColumnRule]
  var line: Int

  var keyType: ColumnType { columns[key].type }

  /// The values of the keys' parts; nil where the item is none of this table's.
  func parts(_ item: AttributeMap, of table: TableShape) -> [[UInt8]]? {
    guard let pk = Self.text(item[table.partitionKey]), let first = partition.match(pk) else { return nil }
    guard let sort else { return first }
    guard let name = table.sortKey, let sk = Self.text(item[name]), let second = sort.match(sk) else { return nil }
    return first + second
  }

  /// A key as patterns see it: a number in plain decimals, as in the mirror's `pk`. Binary keys fit no pattern.
  private static func text(_ key: AttributeValue?) -> [UInt8]? {
    switch key {
    case .string(let text): text
    case .number(let number): ColumnText.plain(.number(number))
    default: nil
    }
  }
}

extension Mapping {
  /// Refuses a pattern that no item of the table can match.
  ///
  /// - Parameter types: of keys, as ``TableFacts/keyTypes``.
  func check(_ table: TableShape, types: [String: String] = [:]) throws(SinkError) {
    for rule in tables {
      try check(rule, "pk", rule.partition, table.partitionKey, table, types)
      guard let sort = rule.sort else { continue }
      guard let name = table.sortKey else {
        throw SinkError(
          "\(file):\(rule.line): '\(rule.table)' has a pattern for the sort key, but \(table.name) has no sort key; leave "
            + "out 'sk'")
      }
      try check(rule, "sk", sort, name, table, types)
    }
  }

  private func check(
    _ rule: TableRule, _ key: String, _ pattern: KeyPattern, _ attribute: [UInt8], _ table: TableShape,
    _ types: [String: String]
  ) throws(SinkError) {
    let name = String(decoding: attribute, as: UTF8.self)
    switch types[name] {
    case "B":
      throw SinkError(
        "\(file):\(rule.line): '\(key)' of '\(rule.table)' is a pattern, but the key \(name) of \(table.name) is binary, "
          + "which no pattern can match")
    case "N" where !pattern.fitsNumbers:
      throw SinkError(
        "\(file):\(rule.line): '\(key)' of '\(rule.table)' has text in it, but the key \(name) of \(table.name) is a "
          + "number; a pattern for it is \"{\(name)}\"")
    default: break
    }
  }
}
