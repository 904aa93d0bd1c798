package import Items

/// Where the slowest hundredth of one pattern spent its time, and why its operations failed.
package struct PatternTail: Sendable, Equatable {
  /// The main cause.
  package struct Finding: Equatable {
    package let cause: TailCause
    /// The processes or errors that have most of it.
    let places: [String]
    /// Of the tail's time, or of all operations if they failed.
    let share: Double
    let isOfFailures: Bool
  }

  /// A partition key, as the reports show it.
  package struct Key: Sendable, Equatable {
    let text: String
    let json: JSONValue

    package init(text: String, json: JSONValue) {
      self.text = text
      self.json = json
    }
  }

  /// A healthy cluster's scheduling and syncs stay below this.
  package static let slowMs = 20.0
  /// A short stall hardly moves the p99. It counts if it makes the tail this many times as slow as ``slowMs``.
  private static let stallFactor = 5.0
  /// A tail of fewer operations is chance, so the median stands in for the p99.
  private static let samplesMin = 5
  private static let causeShareMin = 0.4
  private static let placeShareMin = 0.15

  let kind: String
  /// All of the pattern.
  let operations: Int
  /// The timed ones in the tail.
  let samples: Int
  private let p50Ms: Double
  private let p99Ms: Double
  /// For one operation of the tail, on average.
  private let partsMs: [TimePart: Double]
  private let failedShare: Double
  private let failures: [TimePart: Int]
  /// The key that was refused most, for locks and for throttling.
  package var keys: [TailCause: Key] = [:]

  package init(kind: String, operations: Int, errors: Int, _ latency: LatencySummary, _ profile: TailProfile) {
    let tail = profile.tail
    self.kind = kind
    self.operations = operations
    samples = tail.operations
    p50Ms = latency.p50Ms
    p99Ms = latency.p99Ms
    partsMs = tail.ms.mapValues { $0 / Double(tail.operations) }
    failedShare = Double(errors) / Double(max(operations, 1))
    failures = profile.failures
  }

  var meanMs: Double { partsMs.values.reduce(0, +) }

  func ms(of cause: TailCause) -> Double { partsMs.reduce(0) { $0 + ($1.key.cause == cause ? $1.value : 0) } }

  /// Nil if the tail is quick, or no cause stands out.
  func finding(slowMs: Double = slowMs) -> Finding? {
    let failing = failedShare > 0.01 ? failureFinding : nil
    let slow = timeFinding(slowMs)
    // A cluster that lacks a leader also gives errors, and its time says more than they do.
    let isExplained = failing?.cause == .retries && slow.map { $0.cause != .service && $0.cause != .retries } == true
    return isExplained ? slow : failing ?? slow
  }

  func isSlow(slowMs: Double = slowMs) -> Bool {
    (samples >= Self.samplesMin ? p99Ms : p50Ms) >= slowMs || meanMs >= Self.stallFactor * slowMs
  }

  private var failureFinding: Finding? {
    let counts = failures.mapValues(Double.init)
    return Self.largest(in: counts).map {
      Finding(cause: $0.cause, places: Self.places(of: $0.cause, in: counts), share: failedShare, isOfFailures: true)
    }
  }

  private func timeFinding(_ slowMs: Double) -> Finding? {
    guard isSlow(slowMs: slowMs) else { return nil }
    let own = partsMs.filter { $0.key.cause != .backlog }
    let ownMs = own.values.reduce(0, +)
    // Operations that are quick once they are sent have waited only because they had too few connections.
    if ownMs < slowMs / 2, ms(of: .backlog) > meanMs / 2 {
      return Finding(cause: .backlog, places: [], share: ms(of: .backlog) / meanMs, isOfFailures: false)
    }
    guard let (cause, ms) = Self.largest(in: own), ms >= Self.causeShareMin * ownMs else { return nil }
    return Finding(cause: cause, places: Self.places(of: cause, in: own), share: ms / ownMs, isOfFailures: false)
  }

  private static func largest(in amounts: [TimePart: Double]) -> (cause: TailCause, amount: Double)? {
    TailCause.allCases.map { cause in
      (cause: cause, amount: amounts.reduce(0) { $0 + ($1.key.cause == cause ? $1.value : 0) })
    }.filter { $0.amount > 0 }.max { $0.amount < $1.amount }
  }

  private static func places(of cause: TailCause, in amounts: [TimePart: Double]) -> [String] {
    let named = amounts.filter { $0.key.cause == cause && !$0.key.place.isEmpty }
    let sum = named.values.reduce(0, +)
    return named.filter { $0.value >= placeShareMin * sum }.map(\.key.place).sorted()
  }
}
