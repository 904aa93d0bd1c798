public import Environment
internal import TableKit

/// How a load is run, whatever it does and whoever it is run against.
public struct LoadSettings: Sendable, Equatable {
  public enum Pace: Sendable, Equatable {
    /// Each client begins an operation when its last one is done.
    case closed
    /// Operations begin by a schedule, whatever the answers.
    case open([Stage])
  }

  public var pace: Pace
  /// Each has a connection and one operation under way at most.
  public var clients = 16
  /// How many clients an open loop may have: it takes more than `clients` while answers stay out. Nil: no more.
  public var clientsMax: Int?
  /// Event loops that the clients are spread over.
  public var threads = 1
  /// Before the measured time; an open loop goes at the rate that it begins with.
  public var warmUp = Span.zero
  /// Measured time of a closed loop; nil: until ``operations`` have begun. An open loop's is that of its stages.
  public var duration: Span?
  /// The load ends when so many measured operations have begun.
  public var operations: Int?
  /// For each attempt of a call.
  public var timeout = Span.seconds(10)
  /// An answer that comes later after its operation was due counts as none: nobody has waited for it.
  public var answerWithin = Span.milliseconds(UInt64(LoadLimits.goodAnswerMs))
  /// Further attempts of a call that failed for a while only.
  public var retries = 2
  /// Of the back-off before attempts; the operations have their own.
  public var seed: UInt64 = 1
  /// Records the calls that carry a ``HistoryCall``.
  public var keepsHistory = false
  /// Some operations ask for their consumed capacity. Only for the DynamoDB API.
  package var samplesCapacity: Bool = false
  /// They also ask for that of each index.
  var samplesIndexes = false
  /// The share of the operations that become ``RunReport/samples``.
  var sampledShare: Double?
  /// The tables, for naming keys in ``RunReport/tail``. Nil: no operation is timed.
  var timedTables: [TableDesign]?
  /// Nil unless several generators share the load.
  package var part: LoadPart?
  /// When the warm-up begins, in milliseconds since 1970. Nil: at once.
  package var startsAtMs: Int?

  public init(pace: Pace, duration: Span? = nil) {
    self.pace = pace
    self.duration = duration
  }

  var isOpenLoop: Bool { pace != .closed }

  /// Measured time; nil: without a bound.
  var length: Span? {
    guard case .open(let stages) = pace else { return duration }
    return Span(nanoseconds: stages.reduce(0) { $0 + $1.length.nanoseconds })
  }

  /// Of a history: operations under way on one key at a time, on each thread.
  var keyOperationsMax: Int { max(1, max(LoadLimits.keyOperationsMin, clients / 4) / threads) }

  /// From the beginning of the warm-up; nil: a closed loop.
  var schedule: ArrivalSchedule? {
    guard case .open(let stages) = pace, let first = stages.first else { return nil }
    return ArrivalSchedule((warmUp > .zero ? [.steady(first.from, warmUp)] : []) + stages)
  }

  /// Throws where these settings ask for nothing that can be done.
  package func check() throws(LoadError) {
    func require(_ isRight: Bool, _ message: String) throws(LoadError) {
      if !isRight { throw LoadError(message) }
    }
    try require((1...LoadLimits.clientsMax).contains(clients), "clients must be from 1 to \(LoadLimits.clientsMax)")
    if let clientsMax {
      try require(
        (clients...LoadLimits.clientsMax).contains(clientsMax),
        "the client limit \(clientsMax) must be from \(clients) to \(LoadLimits.clientsMax)")
    }
    try require((1...LoadLimits.threadsMax).contains(threads), "threads must be from 1 to \(LoadLimits.threadsMax)")
    try require(threads <= clients, "each of \(threads) threads needs a client, and there are \(clients)")
    try require((0...LoadLimits.retriesMax).contains(retries), "retries must be from 0 to \(LoadLimits.retriesMax)")
    try require(operations ?? 1 > 0, "a load needs at least one operation")
    try require(timeout > .zero, "the timeout must be greater than 0")
    try require(answerWithin > .zero, "the response deadline must be greater than 0")
    switch pace {
    case .closed:
      try require(duration != nil || operations != nil, "a closed loop needs a duration or a number of operations")
    case .open(let stages): try require(stages.contains { $0.operations > 0 }, "the rate is never above 0")
    }
  }
}
