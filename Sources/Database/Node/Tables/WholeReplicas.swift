import Catalog

/// Keeps one replica with whole items while several regions remove replicas at once.
///
/// Among three replicas, ``Table/isLastWholeReplica(in:)`` is enough. Among more, each region could rely on a replica that
/// another one is removing. So only a whole replica removes a whole one, and it stays until that one has gone.
struct WholeReplicas {
  private let isOwnWhole: Bool
  private let others: [TableReplica]

  /// Nil unless the table has four or more replicas, and a restricted one among them.
  init?(of table: Table) {
    guard let residency = table.residency, let regions = table.definition.replicas, regions.others.count >= 3,
      (regions.others + [regions.own]).contains(where: { residency.rule(for: $0) != nil })
    else { return nil }
    isOwnWhole = residency.rule(for: regions.own) == nil
    others = table.replicas.filter { residency.rule(for: $0.region) == nil }
  }

  func forbidsRemoving(_ region: String) -> Bool { !isOwnWhole && others.contains { $0.region == region } }

  var ownMustStay: Bool { isOwnWhole && others.contains { $0.status == .draining } }
}
