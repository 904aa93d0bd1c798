/// All buckets of a region. It has no clock and does no I/O; times are seconds on a steady clock.
struct CapacityLedger: Sendable {
  private(set) var buckets: [CapacityCharge.Bucket: TokenBucket] = [:]
  private var sweepsAbove: Int = InterceptionLimits.bucketsMin

  func allows(_ charges: [CapacityCharge], at now: Double) -> Bool {
    ChargeSums(charges).all.allSatisfy { filled($0, at: now).allows($0.units) }
  }

  /// Takes all of the charges, or none. Returns the buckets that refuse.
  mutating func reserve(_ charges: [CapacityCharge], at now: Double) -> Set<CapacityCharge.Bucket> {
    let sums: [CapacityCharge] = ChargeSums(charges).all
    let refused: [CapacityCharge] = sums.filter { !filled($0, at: now).allows($0.units) }
    if refused.isEmpty { take(sums, at: now) }
    // A bucket that refuses must still learn a raised limit.
    for charge in refused { buckets[charge.bucket] = filled(charge, at: now) }
    return Set(refused.map(\.bucket))
  }

  /// Takes the charges even from empty buckets.
  mutating func take(_ charges: [CapacityCharge], at now: Double) {
    for charge in ChargeSums(charges).all {
      var bucket: TokenBucket = filled(charge, at: now)
      bucket.take(charge.units)
      buckets[charge.bucket] = bucket
    }
    guard buckets.count > sweepsAbove else { return }
    buckets = buckets.filter { !$0.value.isIdle(at: now) }
    sweepsAbove = max(InterceptionLimits.bucketsMin, 2 * buckets.count)
  }

  private func filled(_ charge: CapacityCharge, at now: Double) -> TokenBucket {
    var bucket: TokenBucket = buckets[charge.bucket] ?? TokenBucket(for: charge, at: now)
    bucket.fill(unitsPerSecond: charge.unitsPerSecond, at: now)
    return bucket
  }
}
