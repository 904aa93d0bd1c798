import Environment

/// The splits of a seed, and its changes of the number of replicas.
enum Growth {
  /// Most splits begin near another fault, because a split is over in half a second. Some split a child at once.
  static func schedule(seed: UInt64, _ regions: [SimulationOptions], _ length: Span, beside others: [TimedFault])
    -> [TimedFault]
  {
    var random = SeededRandom(seed: seed)
    guard random.chance(4, in: 5) else { return [] }
    var faults: [TimedFault] = []
    for _ in 0...random.below(3) {
      var at = random.below(length.nanoseconds)
      if !others.isEmpty, random.chance(3, in: 4) {
        let other = others[random.index(others.count)].at.nanoseconds
        at = other - min(other, random.below(600_000_000))
      }
      let (split, region) = (Fault.split(hash: random.next()), random.index(regions.count))
      for delay: UInt64 in random.chance(1, in: 3) ? [0, 600_000_000] : [0] {
        let fault = region == 0 ? split : .elsewhere(region: region, split)
        faults.append(TimedFault(at: Span(nanoseconds: at + delay), lasts: .seconds(1), fault))
      }
    }
    guard regions[0].nodes == 5, random.chance(1, in: 2) else { return faults }
    let half = length.nanoseconds / 2
    return faults
      + [(5, 0), (3, half)].map { count, start in
        TimedFault(at: Span(nanoseconds: start + random.below(half)), lasts: .seconds(1), .replication(count))
      }
  }
}
