internal import Items
internal import Tables

/// A global index of the department's table. Its sort keys begin with a time.
package struct OrderIndex: Sendable {
  /// These two are the indexes of a table that Gantry creates. ``OrderIndexes`` finds those of an existing one.
  static let byStatus = Self(
    name: "GSI1-StatusBoard", keys: (Order.name(\.statusKey), Order.name(\.statusPlace)))
  static let byModality = Self(
    name: "GSI2-ModalitySchedule", keys: (Order.name(\.modalityKey), Order.name(\.modalityPlace)))

  package let name: String
  package let keys: (partition: String, sort: String)
  package var hasAllAttributes = true

  /// The index with the same keys in an answer of `DescribeTable`. One with all attributes is preferred.
  func counterpart(in table: JSONValue) -> OrderIndex? {
    let described = table["GlobalSecondaryIndexes"]?.elements ?? []
    let fitting = described.compactMap { index -> OrderIndex? in
      let keyNames: [String] = (index["KeySchema"]?.elements ?? []).compactMap { $0["AttributeName"]?.text }
      let status: String? = index["IndexStatus"]?.text
      let takesQueries = status != "CREATING" && status != "DELETING"
      guard keyNames == [keys.partition, keys.sort], takesQueries, let name: String = index["IndexName"]?.text else {
        return nil
      }
      return OrderIndex(name: name, keys: keys, hasAllAttributes: index["Projection"]?["ProjectionType"]?.text == "ALL")
    }
    return fitting.first(where: \.hasAllAttributes) ?? fitting.first
  }

  func read(_ list: String, _ times: ClosedRange<String>? = nil) -> TableRead {
    var read = TableRead.query("\(keys.partition) = :p", [":p": .text(list)])
    if let times {
      read = .query(
        "\(keys.partition) = :p AND \(keys.sort) BETWEEN :a AND :z",
        [":p": .text(list), ":a": .text(times.lowerBound), ":z": .text(times.upperBound)])
    }
    read.index = name
    read.isConsistent = false
    return read
  }
}
