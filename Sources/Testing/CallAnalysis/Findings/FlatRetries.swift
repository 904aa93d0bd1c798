/// Finds retries whose pauses do not grow.
///
/// Jitter makes any one pause short, and a busy machine makes any one long. So no single pause decides: the later
/// pauses are compared with the first two, and only when there are enough of them.
enum FlatRetries {
  /// The third pause of a chain counts 1, the fourth 2, and so on: seven pauses in one chain, or four in each of five.
  private static let evidenceMin: Int = 15
  private static let noiseSeconds: Double = 0.01
  /// One attempt a second overloads nothing.
  private static let harmlessSeconds: Double = 1

  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    let chains: [RetryChain] = RetryChain.all(in: run).filter { $0.pauses.count > 2 }
    let groups: [[String?]: [RetryChain]] = Dictionary(grouping: chains) {
      [$0.first.operation, $0.first.uses.first?.table.name, $0.repeater.rawValue]
    }
    // Among many chains with jitter, a short one looks flat by chance.
    let flat: [RetryChain] = groups.values.flatMap { group in
      areFlat(group) ? group : group.filter { $0.pauses.count >= 11 && (areFlat([$0]) || hammers($0)) }
    }
    return flat.map { chain in
      let what: String = chain.first.remainder == nil ? "failed calls" : "unprocessed items"
      var finding: ApplicationFinding = ApplicationFinding(
        .retryWithoutBackoff, chain.first, by: chain.repeater,
        "\(chain.repeater.subject) sent \(what) again, and the later pauses were no longer than the first")
      (finding.count, finding.toSeconds) = (chain.pauses.count, chain.last.toSeconds)
      return finding
    }
  }

  private static func areFlat(_ chains: [RetryChain]) -> Bool {
    let evidence: Int = chains.map(\.pauses.count).reduce(0) { (sum: Int, count: Int) in
      sum + (1...count - 2).reduce(0, +)
    }
    guard evidence >= evidenceMin, chains.count(where: isExcused) * 2 < chains.count else { return false }
    let early: Double = quantile(0.5, chains.flatMap { $0.pauses.prefix(2) })
    let late: Double = quantile(0.8, chains.flatMap { $0.pauses.dropFirst(2) })
    // Every SDK backs off unless it is told not to, and an adaptive one paces its attempts evenly.
    return late <= (chains[0].repeater == .sdk ? 0 : early * 1.1) + noiseSeconds
  }

  /// Any back-off has left such pauses behind by the eighth, whatever a busy machine does to some of them.
  private static func hammers(_ chain: RetryChain) -> Bool {
    let late: [Double] = Array(chain.pauses.dropFirst(7))
    return !isExcused(chain) && late.count { $0 < 2.5 * noiseSeconds } * 3 >= late.count * 2
  }

  private static func isExcused(_ chain: RetryChain) -> Bool {
    if chain.seconds / Double(chain.pauses.count) >= harmlessSeconds { return true }
    // Threads that back off in step leave many short pauses between a few that keep growing.
    var longest: Double = 3 * noiseSeconds
    var steps: Int = 0
    for pause in chain.pauses where pause > 1.5 * longest { (longest, steps) = (pause, steps + 1) }
    return steps >= 3
  }

  private static func quantile(_ share: Double, _ values: [Double]) -> Double {
    values.sorted()[Int(share * Double(values.count - 1))]
  }
}
