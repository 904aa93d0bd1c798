import Environment
import Messages

/// Wall clocks of nodes and coordinators that are wrong by more than a day, forwards or backwards: longer than streams keep
/// their records.
///
/// One at a time in a region. That is what the product promises to come through; of two it may believe the wrong ones.
enum StrayClocks {
  private static let hourMs = 3_600_000
  private static let lastsMax: UInt64 = 8_000_000_000
  private static let gapMax: UInt64 = 6_000_000_000

  /// In two of three seeds.
  ///
  /// - Parameter regions: the one that the run is about first.
  static func schedule(seed: UInt64, _ regions: [SimulationOptions], _ length: Span) -> [TimedFault] {
    var random = SeededRandom(seed: seed)
    guard random.chance(2, in: 3) else { return [] }
    var faults: [TimedFault] = []
    // With fewer nodes a wrong clock may be one of two that are left after a start. Then nobody knows which one is right.
    for (number, region) in regions.enumerated() where region.nodes >= 3 {
      var at = Span(nanoseconds: random.below(gapMax))
      while at < length {
        let lasts = Span(nanoseconds: 1_000_000_000 + random.below(lastsMax))
        let fault = Fault.strayClock(process(of: region, &random), milliseconds: error(&random))
        faults.append(TimedFault(at: at, lasts: lasts, number == 0 ? fault : .elsewhere(region: number, fault)))
        at = Span(nanoseconds: at.nanoseconds + lasts.nanoseconds + 1 + random.below(gapMax))
      }
    }
    return faults
  }

  private static func process(of region: SimulationOptions, _ random: inout SeededRandom) -> Process {
    random.chance(1, in: 3)
      ? .coordinator(random.index(region.coordinators)) : .node(NodeID(UInt32(1 + random.index(region.nodes))))
  }

  private static func error(_ random: inout SeededRandom) -> Int {
    let milliseconds = 25 * hourMs + random.index(100 * hourMs)
    return random.chance(1, in: 3) ? -milliseconds : milliseconds
  }
}
