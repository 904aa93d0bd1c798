import Node
import Transport

/// Answers that a coordinator does not take fast enough would fill this node's memory, and a full link is closed.
extension NodeHost {
  /// Nothing more is read for a peer while so many bytes of answers wait for it.
  private static let unsentBytesMax = 2 << 20
  /// The same for all peers together. Beyond it, only peers with a short queue get more.
  private static let allUnsentBytesMax = 64 << 20
  static let shortQueueBytesMax = 64 << 10

  func blockSlowConnections() {
    guard mayHaveSlowLinks else { return }
    let backlogged = connections.filter { $0.value.queuedBytes > Self.shortQueueBytesMax }
    let isShortOfMemory = backlogged.values.reduce(0) { $0 + $1.queuedBytes } > Self.allUnsentBytesMax
    mayHaveSlowLinks = !backlogged.isEmpty
    node.block(Set(backlogged.filter { isShortOfMemory || $0.value.queuedBytes > Self.unsentBytesMax }.keys))
  }
}
