import Catalog
public import Environment
public import Messages

/// A node learns another region's members from that region. If it knows none that answers, its owner has to name others.
extension Node {
  /// Since when the region's catalog was asked for in vain; nil if the last request was answered. An answer counts only if
  /// this node can reach the catalog's nodes.
  public func silentSince(region: String) -> Instant? {
    guard let other: OtherRegion = regions.others.first(where: { $0.name == region }) else { return nil }
    return other.catalog?.lacksAddresses(besides: other.nodes) == true ? .zero : other.silentSince
  }

  /// Names one more node that may be asked for the region's catalog.
  public func introduce(_ node: NodeID, of region: String) {
    guard let other: Int = regions.others.firstIndex(where: { $0.name == region }) else { return }
    regions.others[other].introduce(node)
  }
}
