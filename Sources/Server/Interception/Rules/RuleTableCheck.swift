import Settings

/// Tells whether a new rule's table exists. A missing one is no reason to refuse the rule: it may be created later.
struct RuleTableCheck: Sendable {
  let directory: TableDirectory
  let settings: CoordinatorSettings

  func warning(about rule: ErrorRule) async -> String? {
    guard let table: String = rule.table, !rule.isAboutService,
      await tables(for: rule, refreshed: false)?.contains(table) == false,
      let known: [String] = await tables(for: rule, refreshed: true), !known.contains(table)
    else { return nil }
    let advice: String =
      NearestName.of(table, among: known).map { "did you mean '\($0)'?" }
      ?? "the rule changes only calls that name it"
    return "\(settings.region) has no table '\(table)'; \(advice)"
  }

  private func tables(for rule: ErrorRule, refreshed: Bool) async -> [String]? {
    guard let stored: [String] = await directory.names(refreshed: refreshed) else { return nil }
    // In `gantry local`, a table's owner also has a region, which the rule does not tell.
    guard let key: String = rule.accessKey, !settings.emulation.imitatesLocal else {
      return stored.map(TableSpace.shownName)
    }
    return TableSpace(accessKey: key, region: nil, settings.emulation).names(among: stored)
  }
}
