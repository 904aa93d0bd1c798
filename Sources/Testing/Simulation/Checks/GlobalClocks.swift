import Environment

/// Whether regions may have to wait for each other's clocks: changes from more than a minute ahead are not taken in.
final class GlobalClocks {
  private static let farAheadMs: UInt64 = 50_000
  private static let interval = Span.milliseconds(50)

  private let world: SimulatedWorld
  /// What any clock showed so far. It is in the versions of what was written then, and those never go back.
  private var newestMs: UInt64 = 0

  init(_ world: SimulatedWorld) { self.world = world }

  func watch() {
    newestMs = world.regions.map(\.wallTimesOfAllMs.newest).reduce(newestMs, max)
    world.regions[0].schedule(after: Self.interval) { [self] in watch() }
  }

  var areFarApart: Bool {
    // In a region of one or two nodes coordinators' clocks count as well. Each may be wrong for good there.
    let oldest = world.regions.map { region in
      region.nodeIDs.count < 3 ? region.wallTimesOfAllMs.oldest : region.wallTimesMs.oldest
    }
    return newestMs > (oldest.min() ?? 0) + Self.farAheadMs
  }
}
