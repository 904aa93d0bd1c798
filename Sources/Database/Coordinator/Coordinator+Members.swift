import Catalog
public import Environment
public import Messages

/// A coordinator learns the members from the catalog. If it knows no node that gives it, its owner has to name others.
extension Coordinator {
  /// When a request for the catalog was last answered. An answer counts only if the coordinator can reach its nodes.
  public var silentSince: Instant { catalog.lacksAddresses(besides: links.map(\.node)) ? .zero : catalogHeardAt }

  /// Names one more node that may be asked once its link is up.
  public func introduce(_ node: NodeID) {
    guard !links.contains(where: { $0.node == node }) else { return }
    links.append(NodeLink(node: node))
  }
}
