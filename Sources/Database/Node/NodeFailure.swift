import Messages

/// Why a node cannot start or go on: one sentence that says what failed, where, and what to do.
public struct NodeFailure: Error, Sendable, CustomStringConvertible {
  public var description: String

  public init(_ description: String) { self.description = description }

  /// Other nodes refuse this one's incarnation: they have seen a higher one, or another process with the same.
  public static func oldCopy(_ configuration: NodeConfiguration) -> NodeFailure {
    NodeFailure(
      """
      The other nodes refuse node \(configuration.node.rawValue), because its data directory \
      \(configuration.dataDirectory) is an old copy, or is in use by a second process. If a second process runs, end \
      it. Otherwise check that every shard has a leader. Only then move the directory away and start the node again: it \
      joins anew. Keep the directory until the cluster is healthy.
      """)
  }

  /// The running nodes were founded apart from this one.
  package static func otherFounding(_ configuration: NodeConfiguration) -> NodeFailure {
    NodeFailure(
      """
      The other nodes refuse node \(configuration.node.rawValue), because its data directory \
      \(configuration.dataDirectory) is from another founding of this region. A region is founded anew when all its nodes \
      start without data. To use the data in this directory, stop all nodes, give each its directory of the same time, and \
      start them. To keep the data of the running nodes, move this directory away and start the node again.
      """)
  }

  /// A start would put every replica on record as lost, for good. But the journal may only be on a disk that is not mounted.
  static func missingJournal(_ journal: String, of directory: String) -> NodeFailure {
    NodeFailure(
      """
      \(journal) is missing or empty, although this node has run before. Nothing was changed. Mount its disk or put it \
      back, and start the node again. If it is lost, move \(directory) away: the node then joins anew if most other nodes \
      have their data. Otherwise salvage the region, or restore a backup.
      """)
  }

  static func damagedIdentity(_ path: String) -> NodeFailure {
    NodeFailure("\(path) is damaged: remove the node's data directory and let the node join anew.")
  }
}
