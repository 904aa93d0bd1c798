public import PostgreSQL

/// Questions that show a person what a mirror holds.
public enum MirrorOverview {
  /// Each query with what it tells. For the radiology tables those of a department's billing; for others how many items
  /// and rows there are, and how many rows are missing. The mapping is the one that the table's sink used last.
  public static func queries(
    _ target: PostgresTarget, table: String
  ) async throws -> [(title: String, query: String)] {
    let text = try await target.read { connection -> String in
      let rows = try connection.query("SELECT mapping FROM gantry_tables WHERE table_name = $1", [.text(table)])
      return rows.count == 1 ? rows.text(0, 0) ?? "" : ""
    }
    let mapping = text.isEmpty ? .none : try Mapping.parse(text, file: "the mapping of \(table)")
    if mapping.schema == "radiology" { return AnalyticsQueries.all.map { (title: $0.0, query: $0.1) } }
    return [(title: "The table \(table) in PostgreSQL", query: counts(table, mapping))]
  }

  private static func counts(_ table: String, _ mapping: Mapping) -> String {
    let mirrored = line("items in gantry_mirror", "gantry_mirror WHERE table_name = \(Identifier.literal(table))")
    let rows = mapping.tables.map { line("rows of \($0.table)", Identifier.quoted($0.table)) }
    let missing = [
      line("rows that wait for their parent, in gantry_parked", "gantry_parked HAVING count(*) > 0"),
      line(
        "items without a row, in gantry_dead_letters",
        "gantry_dead_letters WHERE table_name = \(Identifier.literal(table)) HAVING count(*) > 0",
        counting: "DISTINCT item_key"),
    ]
    return ([mirrored] + rows + (mapping.tables.isEmpty ? [] : missing)).joined(separator: "\nUNION ALL ")
  }

  private static func line(_ what: String, _ source: String, counting: String = "*") -> String {
    "SELECT \(Identifier.literal(what)) AS what, count(\(counting)) FROM \(source)"
  }
}
