internal import Admin
internal import OS

/// Waits until a cluster is whole and all its replicas are equal.
struct Convergence: Sendable, Equatable {
  private static let noteInterval = Duration.seconds(10)

  /// From the end of the timeline; nil: it did not come so far.
  var seconds: Double?
  /// What was in its way at last.
  var obstacle: String?
  /// Replicas had different checksums at the same log index. A replica that only lags does not count.
  var sawDifference = false

  /// What it means that the expectation was missed.
  func miss(limitSeconds: Double, after faults: [FaultEvidence]) -> Miss {
    if sawDifference { return .safety }
    guard let seconds else { return .time([]) }
    let start: Double = faults.map { $0.band.toSeconds ?? $0.band.fromSeconds }.max() ?? 0
    return .late(byMs: (seconds - limitSeconds) * 1_000, from: start)
  }

  /// Nil at once if the drill expects nothing of it.
  static func wait(
    for cluster: DrilledCluster, ifAskedBy drill: Drill, _ notes: (String) -> Void = { _ in }
  ) async throws -> Convergence? {
    guard drill.asks(.convergedWithinSeconds) else { return nil }
    return try await wait(for: cluster, limit: drill.convergenceLimit, notes)
  }

  /// - Parameter limit: when to give up.
  private static func wait(for cluster: DrilledCluster, limit: Duration, _ notes: (String) -> Void) async throws
    -> Convergence
  {
    let start = ContinuousClock.now
    var sawDifference = false
    var nextNote = noteInterval
    while true {
      // Checksums cost each replica a look at all its rows, so they come last.
      var obstacles = try await cluster.view().obstacles
      if obstacles.isEmpty {
        let compared = try await cluster.view(checksums: true)
        obstacles = compared.obstacles
        if compared.replicasDiffer { sawDifference = true }
      }
      let waited = ContinuousClock.now - start
      if obstacles.isEmpty { return Convergence(seconds: Clocks.seconds(waited), sawDifference: sawDifference) }
      if waited > limit { return Convergence(obstacle: obstacles[0], sawDifference: sawDifference) }
      if waited > nextNote {
        nextNote += noteInterval
        let areLinksWhole = try ClusterCondition(of: cluster.folder).areLinksWhole
        let hint = areLinksWhole ? "" : "; a fault of the links is still in force, so give its step a duration"
        notes("waiting for the cluster to be whole: \(obstacles[0])\(hint)")
      }
      try await TaskTimer.sleep(for: .milliseconds(50))
    }
  }
}

extension Drill {
  /// So long at least: how much too late a cluster is whole is worth knowing.
  private static let convergenceSecondsMin: Double = 60

  /// When to stop waiting for replicas, regions or the mirror.
  var convergenceLimit: Duration {
    let bound: Double = expectations.first { $0.kind == .convergedWithinSeconds }?.bound ?? 0
    return .seconds(isWeakened ? bound : max(bound, Self.convergenceSecondsMin))
  }
}
