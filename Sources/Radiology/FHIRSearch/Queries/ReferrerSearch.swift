package import FHIRModel
package import PostgreSQL

/// Finds clients' resources that have a relative reference to one resource, in any element.
package enum ReferrerSearch {
  /// Selects the numbers of their present versions, in ascending order. The last one may exceed `bytes`.
  package static func statement(to target: ResourceKey, after number: Int, limit: Int, bytes: Int) -> Statement {
    let owner = SearchCriterion.ids([target.id], of: target.type).serials(of: target.type)
    let step = SearchLinks(base: "").referrers(by: IndexedType.all.map(\.allLinks))
    let sql: SQL = """
      SELECT number FROM (
        SELECT number, sum(size) OVER (ORDER BY number) - size AS bytes_before FROM (
            SELECT number FROM resources WHERE serial = ANY (ARRAY(\(SearchLinks.follow(step, from: owner))))
              AND owner IS NULL AND number > \(number) ORDER BY number LIMIT \(limit)) r,
          LATERAL (SELECT octet_length(body) AS size FROM versions WHERE number = r.number OFFSET 0) v) page
      WHERE bytes_before < \(bytes) ORDER BY number
      """
    return sql.statement
  }
}
