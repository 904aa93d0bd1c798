/// What keeps a region's replica of a table from being removed, whoever asks for it: its own region by DeleteTable, or
/// another one by UpdateTable.
extension Table {
  /// As the service has it: for how long a region stays that made another one's replica from its own.
  private static let sourceMs: UInt64 = 24 * 60 * 60 * 1_000

  /// Whether a replica was added here in the last day.
  public func actedAsSource(atMs now: UInt64) -> Bool {
    shownReplicas.contains {
      $0.status != .failed && $0.addedAtMs > TableReplica.madeWithTableMark && $0.addedAtMs + Self.sourceMs > now
    }
  }

  /// - Parameter now: nil if it is not known.
  /// - Returns: nil if nothing does.
  public func removalFault(atMs now: UInt64?) -> CatalogOutcome? {
    if definition.deletionProtection { return .deletionProtected }
    return now.map { actedAsSource(atMs: $0) } == true ? .actedAsSource : nil
  }

  /// Whether the table would live on without its withheld attributes if that region's replica went.
  public func isLastWholeReplica(in region: String) -> Bool {
    guard let residency, let own = definition.replicas?.own else { return false }
    let filled = replicas.filter { $0.status == .active || $0.isAwaited }.map(\.region) + (awaitsItems ? [] : [own])
    let staying = replicas.filter { $0.status == .active || $0.status == .creating }.map(\.region) + [own]
    return filled.filter { residency.rule(for: $0) == nil } == [region]
      && staying.contains { residency.rule(for: $0) != nil }
  }

  /// Regions whose replicas are there and would go by that definition.
  public func removedRegions(by definition: TableDefinition) -> [String] {
    replicas.filter {
      ($0.status == .creating || $0.status == .active) && definition.replicas?.others.contains($0.region) != true
    }.map(\.region)
  }
}
