import Node
import Transport

/// Answers that a coordinator does not take fast enough would fill this node's memory, and a full link is closed.
extension NodeHost {
  /// Nothing more is read for a peer while so many bytes of answers wait for it.
  static let unsentBytesMax = 2 << 20

  func blockSlowConnections() {
    guard mayHaveSlowLinks else { return }
    var slow: Set<UInt64> = []
    for (number, link) in connections where link.queuedBytes > Self.unsentBytesMax { slow.insert(number) }
    mayHaveSlowLinks = !slow.isEmpty
    node.block(slow)
  }
}
