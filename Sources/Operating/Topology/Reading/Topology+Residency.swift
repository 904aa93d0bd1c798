internal import Settings

extension Topology {
  /// A rule with a mistyped table name protects nothing. It cannot be refused, because clients may create the table later.
  package var residencyWarnings: [String] {
    let known: [String] = tables.map(\.name)
    return residency.filter { !known.contains($0.table) }.map { (rule: ResidencySettings) -> String in
      let hint: String = NearestName.of(rule.table, among: known).map { " Did you mean '\($0)'?" } ?? ""
      return
        "warning: the residency rule for \(rule.region) names the table '\(rule.table)', which is not in the topology. "
        + "It protects only a table of exactly this name.\(hint)"
    }
  }
}
