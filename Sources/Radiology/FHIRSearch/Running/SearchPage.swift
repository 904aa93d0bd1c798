package import FHIRModel
package import PostgreSQL

package struct SearchPage: Sendable {
  /// The numbers of versions, as ``included``.
  package let matches: [Int]
  package let included: [Int]
  package let total: Int?
  /// The parameters that took effect.
  package let used: SearchQuery.Parameters
  /// The whole query of the next page.
  package let next: SearchQuery.Parameters?
  package let warnings: [FHIRIssue]
}

extension SearchQuery {
  /// The connection must be in a transaction whose statements all see the same state.
  package func page(on connection: Connection) throws -> SearchPage {
    let (session, size) = (try SearchSession(connection), options.pageSize)
    let counts = options.wantsTotal ?? (session.versionCount <= SearchLimits.countedVersionsMax ? true : nil)
    let (hits, total) = try run(after: options.after, limit: size == 0 ? 0 : size + 1, counts: counts, on: session)
    let matches = Array(hits.prefix(size))
    return SearchPage(
      matches: matches.map(\.number), included: try includes.included(with: matches, on: session).map(\.number),
      total: counts == false ? nil : total, used: options.used,
      next: hits.count > size ? matches.last.map { options.next(after: $0.position) } : nil, warnings: options.warnings)
  }

  /// The version numbers of the first matches, whatever page the query names.
  package func matches(limit: Int, on connection: Connection) throws -> [Int] {
    try run(after: nil, limit: limit, counts: false, on: SearchSession(connection)).hits.map(\.number)
  }

  private func run(after: SearchPosition?, limit: Int, counts: Bool?, on session: SearchSession) throws -> (
    hits: [SearchHit], total: Int?
  ) {
    if let everything { return try everything.run(after: after, limit: limit, on: session) }
    let present = try session.present(branches.map(\.type.name))
    let results = try branches.filter { present.contains($0.type.name) }
      .map { try $0.run(after: after, limit: limit, counts: counts, on: session) }
    let hits = results.flatMap(\.hits).sorted { $0.position.precedes($1.position, in: branches[0].order) }
    let totals = results.compactMap(\.total)
    return (Array(hits.prefix(limit)), totals.count == results.count ? totals.reduce(0, +) : nil)
  }
}
