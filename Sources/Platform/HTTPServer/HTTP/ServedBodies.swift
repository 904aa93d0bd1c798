internal import Synchronization

/// Bounds the large request bodies that the operations of all loops work on. Connections cannot count them: they see a
/// body before it is decompressed, and its operation goes on when the client has left.
package final class ServedBodies: Sendable {
  /// The bounds on the number of requests and calls suffice for smaller ones.
  package static let countedBytesMin: Int = 16 << 10

  private let bytes: Atomic<Int> = Atomic(0)
  private let bytesMax: Int

  package init(_ limits: HTTPLimits) { bytesMax = limits.bodyBytesServedMax }

  /// Returns the reply that gives the bytes back, or nil if there is no room for them.
  package func admit(_ count: Int, _ reply: @escaping (HTTPAnswer) -> Void) -> ((HTTPAnswer) -> Void)? {
    guard bytes.load(ordering: .relaxed) + count <= bytesMax else { return nil }
    bytes.wrappingAdd(count, ordering: .relaxed)
    return { [self] answer in
      bytes.wrappingSubtract(count, ordering: .relaxed)
      reply(answer)
    }
  }
}
