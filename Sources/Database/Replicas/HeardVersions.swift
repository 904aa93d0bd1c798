public import Messages

/// Which version of the protocol between processes each node of the region was last heard to speak: that decides on what
/// may be written for it (``EntryVersions``).
///
/// One for a node and all its replicas, confined to its loop.
public final class HeardVersions {
  private let own: NodeID
  private var versions: [NodeID: UInt16] = [:]
  /// Every node of the region has spoken this version, as the catalog records. So a restart does not forget an upgrade.
  public var spokenByAll: UInt16 = EntryVersions.first

  /// - Parameter own: the node itself, which reads whatever it writes.
  public init(own: NodeID) { self.own = own }

  /// Nil for a node that was not heard of since this process began.
  public subscript(node: NodeID) -> UInt16? {
    get { versions[node] }
    set { versions[node] = newValue }
  }

  /// Whether entries and files of that version may be written. What a node was last heard to speak counts most.
  public func reads(_ version: UInt16, _ node: NodeID) -> Bool {
    speaks(version, node) || versions[node] == nil && version <= spokenByAll
  }

  /// Whether this process has heard the node speak that version.
  public func speaks(_ version: UInt16, _ node: NodeID) -> Bool {
    version <= EntryVersions.first || node == own || versions[node, default: 0] >= version
  }
}
