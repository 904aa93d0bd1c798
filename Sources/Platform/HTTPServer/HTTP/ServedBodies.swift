internal import Synchronization

/// Bounds the large request bodies and fetched items that the operations of all loops work on. Connections cannot count them:
/// they see a body before it is decompressed, and its operation goes on when the client has left.
package final class ServedBodies: Sendable {
  /// The bounds on the number of requests and calls suffice for smaller ones.
  package static let countedBytesMin: Int = 16 << 10

  private let bytes: Atomic<Int> = Atomic(0)
  private let bytesMax: Int

  package init(_ limits: HTTPLimits) { bytesMax = limits.bodyBytesServedMax }

  /// Returns the reply that gives the bytes back, or nil if there is no room for them.
  package func admit(_ count: Int, _ reply: @escaping (HTTPAnswer) -> Void) -> ((HTTPAnswer) -> Void)? {
    guard take(count) else { return nil }
    return { [self] answer in
      giveBack(count)
      reply(answer)
    }
  }

  /// False if there is no room for so many bytes.
  package func take(_ count: Int) -> Bool {
    if bytes.wrappingAdd(count, ordering: .relaxed).newValue <= bytesMax { return true }
    giveBack(count)
    return false
  }

  package func giveBack(_ count: Int) { bytes.wrappingSubtract(count, ordering: .relaxed) }
}
