internal import Glibc

/// Where the timed operations of one pattern spent their time. It keeps sums by latency, so its size is bounded, and the
/// slowest hundredth can be chosen when the run has ended.
package struct TailProfile: Sendable {
  struct Sums: Sendable {
    var operations = 0
    var ms: [TimePart: Double] = [:]

    mutating func add(_ other: Sums) {
      operations += other.operations
      ms.merge(other.ms, uniquingKeysWith: +)
    }
  }

  /// The steps between a latency and its double.
  private static let stepsPerDoubling = 16.0

  private var steps: [Int: Sums] = [:]
  /// How often each cause made an operation fail.
  private(set) var failures: [TimePart: Int] = [:]

  package init() {}

  package mutating func record(_ parts: [TimePart: Double], latencyMs: Double, failure: TimePart? = nil) {
    let step = Int((log2(max(latencyMs, 0.001)) * Self.stepsPerDoubling).rounded(.down))
    steps[step, default: Sums()].add(Sums(operations: 1, ms: parts))
    if let failure { failures[failure, default: 0] += 1 }
  }

  package mutating func add(_ other: TailProfile) {
    for (step, sums) in other.steps { steps[step, default: Sums()].add(sums) }
    failures.merge(other.failures, uniquingKeysWith: +)
  }

  /// The slowest hundredth, and at least one operation if any was timed.
  var tail: Sums {
    var wanted = (steps.values.reduce(0) { $0 + $1.operations } + 99) / 100
    var tail = Sums()
    for (_, sums) in steps.sorted(by: { $0.key > $1.key }) where wanted > 0 {
      let taken = min(wanted, sums.operations)
      tail.add(Sums(operations: taken, ms: sums.ms.mapValues { $0 * Double(taken) / Double(sums.operations) }))
      wanted -= taken
    }
    return tail
  }
}
