internal import PostgreSQL

struct SearchHit {
  /// Of the current version.
  let number: Int
  let position: SearchPosition
}

/// The resources among some candidates that pass some tests.
struct SerialSet {
  private let from: SQL

  /// - Parameter candidates: selects each `serial` once.
  init(_ candidates: SQL, meeting criteria: [SearchCriterion] = []) {
    from = "FROM (\(candidates)) d WHERE \(criteria.map(\.test).all)"
  }

  func count(on session: SearchSession) throws -> Int { try session.rows("SELECT count(*) \(from)").integer(0, 0) ?? 0 }

  func hits(in order: [SearchOrder] = [], after: SearchPosition? = nil, limit: Int, on session: SearchSession) throws
    -> [SearchHit]
  {
    let columns: [SQL] = ["serial"] + order.enumerated().map { "\($1.key) AS \(sortColumn: $0)" }
    let sorting: [SQL] = order.enumerated().map { "\(sortColumn: $0) \($1.direction)" } + ["serial"]
    let isAhead = after?.followers(in: order) ?? "TRUE"
    // With the fence, each sort key is worked out once.
    let fence: SQL = order.isEmpty ? "" : "OFFSET 0"
    let rows = try session.rows(
      """
      SELECT (SELECT number FROM resources WHERE serial = m.serial), m.*
      FROM (SELECT \(columns.listed()) \(from) \(fence)) m WHERE \(isAhead) ORDER BY \(sorting.listed()) LIMIT \(limit)
      """)
    return (0..<rows.count).map { row in
      let keys = order.indices.map { rows.binary(row, $0 + 2) ?? [] }
      return SearchHit(
        number: rows.integer(row, 0) ?? 0, position: SearchPosition(keys: keys, serial: rows.integer(row, 1) ?? 0))
    }
  }
}
