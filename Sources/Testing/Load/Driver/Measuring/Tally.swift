internal import History
internal import ReportKit

/// What was answered in some time, and how long it took.
struct Tally: Sendable {
  /// How an operation ended.
  enum Ending: Equatable {
    case done
    /// Done, and one of its reads found nothing.
    case empty
    /// With an answer that the workload foresees.
    case foreseen(String)
    case failed(String)
  }

  struct Kind: Sendable {
    var succeeded = Times()
    var failed = Times()
    var serviceTime = Times()
    var empty = 0
    var refused = 0
    /// Without an error, and soon enough.
    var answeredWell = 0

    var errors: Int { failed.count }
    var count: Int { succeeded.count + failed.count }

    var latency: Times {
      var all = succeeded
      all.add(failed)
      return all
    }

    mutating func add(_ other: Kind) {
      succeeded.add(other.succeeded)
      failed.add(other.failed)
      serviceTime.add(other.serviceTime)
      empty += other.empty
      refused += other.refused
      answeredWell += other.answeredWell
    }

    mutating func reset() {
      succeeded.reset()
      failed.reset()
      serviceTime.reset()
      empty = 0
      refused = 0
      answeredWell = 0
    }
  }

  struct ErrorType: Hashable, Sendable {
    var name: String
    var isForeseen: Bool
  }

  private(set) var measured: [Kind]
  /// Of operations that were due in the warm-up, whenever they were answered.
  private(set) var warmUp: [Kind]
  private(set) var errors: [ErrorType: Int] = [:]
  /// For measured operations, as ``capacityUnits``.
  private(set) var retries = 0
  private(set) var capacityUnits = 0.0
  private(set) var history: [HistoryEntry] = []
  private var transactions: [TransactionTrace] = []

  init(kinds: Int) {
    measured = Array(repeating: Kind(), count: kinds)
    warmUp = measured
  }

  mutating func record(
    kind: Int, _ ending: Ending, latency: UInt64, serviceTime: UInt64?, isInTime: Bool, isMeasured: Bool
  ) {
    if isMeasured {
      measured[kind].record(ending, latency, serviceTime, isInTime)
      switch ending {
      case .done: break
      case .empty: measured[kind].empty += 1
      case .foreseen(let name):
        measured[kind].refused += 1
        errors[ErrorType(name: name, isForeseen: true), default: 0] += 1
      case .failed(let name): errors[ErrorType(name: name, isForeseen: false), default: 0] += 1
      }
    } else {
      warmUp[kind].record(ending, latency, serviceTime, isInTime)
    }
  }

  /// With the warm-up.
  var kinds: [Kind] {
    zip(measured, warmUp).map { measured, warmUp in
      var kind = measured
      kind.add(warmUp)
      return kind
    }
  }

  /// Whether nothing was answered.
  var isEmpty: Bool { measured.allSatisfy { $0.count == 0 } && warmUp.allSatisfy { $0.count == 0 } }

  mutating func countRetry() { retries += 1 }

  mutating func count(capacityUnits units: Double) { capacityUnits += units }

  mutating func append(_ entry: HistoryEntry) { history.append(entry) }

  mutating func append(_ trace: TransactionTrace) { transactions.append(trace) }

  mutating func add(_ other: Tally) {
    for kind in measured.indices { measured[kind].add(other.measured[kind]) }
    for kind in warmUp.indices { warmUp[kind].add(other.warmUp[kind]) }
    for (type, count) in other.errors { errors[type, default: 0] += count }
    retries += other.retries
    capacityUnits += other.capacityUnits
    history += other.history
    transactions += other.transactions
  }

  mutating func reset() {
    for kind in measured.indices { measured[kind].reset() }
    for kind in warmUp.indices { warmUp[kind].reset() }
    errors = [:]
    retries = 0
    capacityUnits = 0
    history = []
    transactions = []
  }

  mutating func takeTransactions() -> [TransactionTrace] {
    defer { transactions = [] }
    return transactions
  }

  mutating func takeHistory() -> [HistoryEntry] {
    defer { history = [] }
    return history
  }
}

extension Tally.Kind {
  fileprivate mutating func record(
    _ ending: Tally.Ending, _ latency: UInt64, _ serviceTime: UInt64?, _ isInTime: Bool
  ) {
    if let serviceTime { self.serviceTime.record(serviceTime) }
    if case .failed = ending { return failed.record(latency) }
    succeeded.record(latency)
    if isInTime { answeredWell += 1 }
  }
}
