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

  enum Verdict { case opened, closed, closedJustNow }

  mutating func look(_ table: String, _ replication: ReplicationSettings) -> Verdict {
    let wanted = residencies.first { $0.table == table }?.residency
    if wanted == replication.residency, canHash || wanted?.rules.contains(where: \.hashes) != true {
      withheld.removeAll { $0 == table }
      return .opened
    }
    if withheld.contains(table) { return .closed }
    withheld.append(table)
    return .closedJustNow
  }
}
