internal import Environment
internal import Glibc
internal import Load

/// Drives systems in turns, and lets all of them come to rest after each.
struct Turns {
  private static let restWindowMs: Int = 400
  /// Of one core, by each system.
  private static let restingShare = 0.10

  let systems: [any MeasuredSystem]
  let interruption: Interruption
  let note: (String) -> Void
  /// Its files are read into the page cache before each turn. Nil: none are.
  var cachedFolder: String?
  /// The longest wait for the systems to come to rest.
  var restTimeoutMs: Int = 120_000

  /// The cases of each round, each at one system after the other; the result is by case, then by system.
  func run(rounds: Int, _ cases: (_ round: Int) -> [Case]) throws -> [(title: String, measured: [Measurement])] {
    var found: [[[Measurement]]] = cases(0).map { _ in systems.map { _ in [] } }
    for round in 0..<rounds {
      for (number, one) in cases(round).enumerated() {
        for (place, system) in systems.enumerated() {
          let measurement = try turn(system, one)
          found[number][place].append(measurement)
          note(
            "\(one.title): \(system.name) \(Numbers.grouped(measurement.perSecond))/s, "
              + "p99 \(Numbers.milliseconds(measurement.p99Ms)) ms"
              + (measurement.errorText.map { "; errors: \($0)" } ?? ""))
        }
      }
    }
    return zip(cases(0), found).map { one, measured in (one.title, measured.map { Measurement(rounds: $0) }) }
  }

  func turn(_ system: any MeasuredSystem, _ one: Case) throws -> Measurement {
    try turn(system, one.settings, one.verb, one.space)
  }

  func turn(_ system: any MeasuredSystem, _ settings: LoadSettings, _ verb: Verb, _ space: KeySpace) throws
    -> Measurement
  {
    fillPageCache()
    let before = ProcessTimes.seconds(system.pids)
    let report = try system.run(settings, verb, space, interruption)
    try rest(afterMs: verb == .put ? system.deferralMs : 0)
    let spent = ProcessTimes.seconds(system.pids) - before
    // The operations of the warm-up cost as much and are not among those counted.
    let share = report.elapsedMs / (report.elapsedMs + settings.warmUp.milliseconds)
    let operations = Double(max(report.total.count, 1))
    return Measurement(report, systemCPUMicroseconds: spent * share * 1e6 / operations)
  }

  func fillPageCache() {
    if let cachedFolder { PageCache.fill(from: cachedFolder) }
  }

  /// Waits until what the last turn left to do is done: flushes of one system must not slow another.
  ///
  /// - Parameter afterMs: time to let pass first, for work that a system puts off.
  /// - Returns: the seconds for which a system was still busy after that.
  @discardableResult
  func rest(afterMs: Int = 0) throws -> Double {
    usleep(UInt32(afterMs) * 1_000)
    let window: Double = Double(Self.restWindowMs) / 1_000
    for round in 0..<restTimeoutMs / Self.restWindowMs {
      try interruption.check()
      let before: [Double] = systems.map { ProcessTimes.seconds($0.pids) }
      usleep(UInt32(Self.restWindowMs) * 1_000)
      let spent: [Double] = zip(systems, before).map { ProcessTimes.seconds($0.pids) - $1 }
      if spent.allSatisfy({ $0 < Self.restingShare * window }) { return Double(round) * window }
    }
    note("The systems did not come to rest; the next turn begins anyway.")
    return Double(restTimeoutMs) / 1_000
  }
}
