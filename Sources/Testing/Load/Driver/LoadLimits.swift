/// Every bound of a load.
public enum LoadLimits {
  public static let clientsMax = 20_000
  public static let threadsMax = 64
  /// Of an open loop that is not told otherwise.
  public static let openLoopClientsMax = 2_000
  /// See ``LoadSettings/answerWithin``, where nothing else is said. What waits for longer is told while a load runs.
  public static let goodAnswerMs = 1_000.0
  /// Operations that were never sent are made after the load to see their kinds: at most so many, which stand for all.
  static let unsentMadeMax = 100_000
  /// See ``LoadSettings/keyOperationsMax``.
  static let keyOperationsMin = 4
  /// Operations that are held back for their keys; beyond it all others wait too.
  static let heldOperationsMax = 100_000
  /// Each thread asks for consumed capacity until so many operations of a kind have succeeded.
  static let firstCapacitySamples: Int = 100
  /// After that it asks with one operation in so many.
  static let operationsPerCapacitySample: Int = 1_000
  /// So many failures without one success are no bad luck.
  static let telltaleFailures = 10
  /// Of the requests that each thread keeps as an ``OperationSample``.
  static let sampledBytesMax = 16 << 20
  /// Of such operations, on all threads.
  static let samplesMax = 16_000
  /// A timed request takes a slower path through a cluster. So many a second are timed up to ``lightRate``.
  static let timedPerSecondMax = 500.0
  /// Above that rate processor time gets scarce, and ever fewer are timed, down to this.
  static let timedPerSecondMin = 100.0
  /// Operations a second.
  static let lightRate = 1_000.0
  /// A processor, a thread or a set of connections that is busy for this share of the time is a limit.
  static let busyShare = 0.85
  /// Operations a second.
  public static let rateMax = 10_000_000.0
  public static let retriesMax = 100
  /// How much before an operation is due its loop wakes at most; never more than a quarter of the time until then.
  static let wakeLeadNanosecondsMax: UInt64 = 50_000
  /// How often deadlines are looked at.
  static let tickMs: Int64 = 20
  /// How long an interrupted load waits for what is under way.
  static let interruptedWaitMs: UInt64 = 2_000
  /// Back-off before an attempt is made again: full jitter under a doubling cap.
  static let firstRetryDelayMs: UInt64 = 25
  static let retryDelayMsMax: UInt64 = 1_000
  /// Connections that are made at a time, so that a server's queue of new ones does not overflow.
  static let connectsAtOnce = 32
  static let connectTimeoutMs: Int64 = 2_000
  static let responseHeadBytesMax = 16 << 10
  static let responseBodyBytesMax = 32 << 20
}
