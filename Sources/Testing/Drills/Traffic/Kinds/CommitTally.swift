/// The commits that PostgreSQL has acknowledged to a drill. Times count from the traffic's start.
struct CommitTally: Sendable {
  let failoversMin: Int
  private var numbers: [Int] = []
  private var last: (server: String, ms: Int)?
  private var (failovers, gapMs) = (0, 0)
  /// Attempts without an acknowledgement. Some may have committed.
  private var unknown = 0
  private var isFailing = false

  init(failoversMin: Int) { self.failoversMin = failoversMin }

  mutating func acknowledge(_ number: Int, by server: String, atMs ms: Int) {
    numbers.append(number)
    if let last, last.server != server { failovers += 1 }
    gapMs = max(gapMs, ms - (last?.ms ?? 0))
    (last, isFailing) = ((server, ms), false)
  }

  mutating func fail() { (unknown, isFailing) = (unknown + 1, true) }

  /// - Parameter stored: the numbers that the primary has at the end.
  func finding(stored: Result<Set<Int>, DrillError>, endMs: Int) -> TrafficFinding {
    var lost = TrafficFinding.Measure(evidence: "of \(numbers.count) acknowledged commits, over \(failovers) failovers")
    switch stored {
    case .success(let found): lost.value = numbers.count { !found.contains($0) }
    case .failure(let error): lost.violations = ["the commits cannot be read: \(error)"]
    }
    let longestMs = max(gapMs, endMs - (last?.ms ?? 0))
    let gap = TrafficFinding.Measure(
      value: longestMs, unit: " ms", violations: isFailing ? ["commits still failed at the end"] : [],
      evidence: "between two acknowledged commits; \(unknown) attempts were not acknowledged")
    return TrafficFinding(
      measures: [.lostCommits: lost, .commitGapMsMax: gap],
      gap: TrafficFinding.first(of: [
        "only \(numbers.count) commits were acknowledged": numbers.count < Judge.ledgerWritesMin,
        "only \(failovers) of \(failoversMin) failovers happened": failovers < failoversMin,
      ]),
      counts: ["acknowledged": numbers.count, "unknown": unknown, "failovers": failovers, "longestGapMs": longestMs])
  }
}
