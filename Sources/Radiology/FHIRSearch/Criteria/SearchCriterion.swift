internal import FHIRModel

/// One condition on the resources of a type, in two forms: to find them, and to test one.
struct SearchCriterion: Sendable {
  /// How a source reads its index. The earlier ones tend to find less.
  enum Access: Comparable {
    case id, reference, key, bracket, range, join

    /// The index gives the first serials without reading the others.
    var isOrdered: Bool { self <= .key }
  }

  var access = Access.join
  /// Selects `serial`, perhaps with repeats. Nil if no index helps.
  var source: SQL?
  /// About `d.serial`.
  let test: SQL

  var negated: Self { Self(test: "NOT (\(test))") }

  func serials(of type: String) -> SQL {
    source ?? "SELECT serial FROM resources d WHERE type = \(text: type) AND \(test)"
  }

  static func every(_ type: String) -> Self {
    Self(access: .key, source: "SELECT serial FROM resources WHERE type = \(text: type)", test: "TRUE")
  }

  static func ids(_ ids: [String], of type: String) -> Self {
    let source: SQL = """
      SELECT serial FROM unnest(\(texts: ids.filter(ResourceKey.isID))) wanted,
        LATERAL (SELECT serial, type FROM resources WHERE id = wanted OFFSET 0) r WHERE type = \(text: type)
      """
    return Self(access: .id, source: source, test: "d.serial = ANY (ARRAY(\(source)))")
  }

  /// A row of the slot meets one of the conditions.
  static func rows(_ conditions: [RowCondition], in slot: SearchSlot) -> Self {
    let access = conditions.map(\.access).max() ?? .range
    let order: SQL = access.isOrdered ? "ORDER BY serial" : ""
    let sources: [SQL] = conditions.map {
      "SELECT serial FROM search_values v WHERE \(slot.owns) AND \($0.sql) \(order)"
    }
    return Self(access: access, source: sources.union, test: present(slot, where: conditions.map(\.sql).either).test)
  }

  static func present(_ slot: SearchSlot, where condition: SQL = "TRUE") -> Self {
    Self(test: "EXISTS (SELECT FROM \(SearchTables.rows()) v WHERE \(slot.owns) AND \(condition))")
  }

  static func either(_ criteria: [Self]) -> Self {
    let sources = criteria.compactMap(\.source)
    return Self(
      access: criteria.map(\.access).max() ?? .join, source: sources.count == criteria.count ? sources.union : nil,
      test: criteria.map(\.test).either)
  }
}

/// A condition on the row `v`. It always limits an indexed column.
struct RowCondition {
  var access = SearchCriterion.Access.range
  let sql: SQL

  func and(_ more: SQL?) -> Self { more.map { Self(access: access, sql: "\(sql) AND \($0)") } ?? self }
}
