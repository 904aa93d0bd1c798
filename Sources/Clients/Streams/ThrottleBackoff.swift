/// How a shard's reader answers throttling. At Amazon that is routine once more than two readers share a shard.
package struct ThrottleBackoff: Sendable {
  /// So many refusals in a row take about 20 s. Only further ones count as failures.
  static let quietRefusalsMax = 30
  private static let firstWaitMs = 100
  /// Amazon counts the reads of a second.
  private static let waitMsMax = 1_000

  private var refusals = 0

  package init() {}

  /// Whether the failure is throttling that has not lasted long, so that the reader only waits.
  package func excuses(_ failure: StreamsFailure) -> Bool {
    failure.isThrottling && refusals < Self.quietRefusalsMax
  }

  /// Counts a refusal. The wait is random, so that readers do not come back together.
  package mutating func nextWaitMs() -> Int {
    let longest = min(Self.waitMsMax, Self.firstWaitMs << min(refusals, Self.quietRefusalsMax))
    refusals += 1
    return Int.random(in: longest / 2...longest)
  }
}
