internal import Streams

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
  /// Whether the file has the key `residency`, even with an empty list.
  var mentionsResidency: Bool = false

  /// Mirrors items only.
  static let none = Mapping(file: "no mapping", text: "", schema: nil, residency: [], tables: [])
}

extension Mapping {
  struct FilledColumn {
    var table: String
    var name: String
    var attribute: String
  }

  /// The columns whose values come from attributes.
  var filledColumns: [FilledColumn] {
    tables.flatMap { rule in
      rule.columns.compactMap { column -> FilledColumn? in
        guard case .attribute(let name) = column.source else { return nil }
        return FilledColumn(table: rule.table, name: column.name, attribute: String(decoding: name, as: UTF8.self))
      }
    }
  }

  /// The residency rules that `old` lacks, or has in a form that shows more characters.
  func rules(addedTo old: Mapping) -> [ResidencyRule] {
    residency.filter { rule in
      !old.residency.contains { $0.attribute == rule.attribute && $0.action == rule.action && $0.keep <= rule.keep }
    }
  }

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
