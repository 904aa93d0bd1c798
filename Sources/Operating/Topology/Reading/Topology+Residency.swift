internal import Settings

extension Topology {
  /// A rule with a mistyped table name would protect nothing, and nobody would see that.
  func checkResidencyTables(_ section: SettingsSection) throws(SettingsError) {
    let known: [String] = tables.map(\.name)
    for rule in try section.sections("residency", keys: ResidencySettings.keys) {
      let table = try rule.text("table")
      guard !known.contains(table), try !rule.flag("unlistedTable") else { continue }
      let hint = NearestName.of(table, among: known).map { "did you mean '\($0)'? " } ?? ""
      throw rule.refusal(
        of: "table",
        "is '\(table)', which is not among 'tables', so the residency rule may protect nothing; \(hint)"
          + "If clients or --tables create that table, add 'unlistedTable: true' to the rule")
    }
  }
}
