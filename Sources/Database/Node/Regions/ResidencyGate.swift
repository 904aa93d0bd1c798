import Catalog

/// Holds back a table's changes until its shard has the same residency rules as this node's settings.
struct ResidencyGate {
  private let residencies: [TableResidency]
  private let canHash: Bool
  /// Tables whose changes are held back.
  private var withheld: [String] = []

  init(_ configuration: NodeConfiguration) {
    residencies = configuration.residencies
    canHash = configuration.residencyHash != nil
  }

  enum Verdict: Equatable {
    case opened, closed
    case closedJustNow(reason: String)
  }

  private static let loosened: String =
    "a residency rule was removed or loosened while its region has a replica. Put the rule back, remove that replica, "
    + "wait until no changes are pending, and then change the rule."
  private static let different: String =
    "this node and the table's shard have different residency rules, or a rule hashes an attribute and this node has "
    + "no hash key."

  mutating func look(_ table: String, _ replication: ReplicationSettings) -> Verdict {
    let wanted = residencies.first { $0.table == table }?.residency
    if wanted == replication.residency, canHash || wanted?.rules.contains(where: \.hashes) != true {
      withheld.removeAll { $0 == table }
      return .opened
    }
    if withheld.contains(table) { return .closed }
    withheld.append(table)
    return .closedJustNow(reason: replication.isLoosened(by: wanted) ? Self.loosened : Self.different)
  }
}
