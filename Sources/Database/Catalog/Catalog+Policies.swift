/// Processes that speak a protocol before ``EntryVersions/records`` cannot read resource policies.
extension Catalog {
  /// The records stay: such a process checks no signatures and keeps no audit, so it must not serve where there are any.
  public var withoutPolicies: Catalog {
    var copy: Catalog = self
    for place: Int in copy.tables.indices { copy.tables[place].definition.details.policies = [] }
    return copy
  }
}
