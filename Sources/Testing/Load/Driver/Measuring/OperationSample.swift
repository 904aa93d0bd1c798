internal import Environment

/// One measured operation with its requests, for finding out later which keys were slow or frequent.
struct OperationSample: Equatable {
  var kind: Int
  /// None of them holds a part of an answer.
  var calls: [WireCall]
  /// Infinite if it failed.
  var latencyMs: Double
}

/// Keeps a share of one loop's operations. It halves the share when it has too many.
struct OperationSamples {
  private(set) var kept: [OperationSample] = []
  private var share: Double
  private var bytes = 0
  private var random = SeededRandom(seed: 1)
  private let countMax: Int

  init(share: Double, threads: Int) {
    self.share = min(share, 1)
    countMax = LoadLimits.samplesMax / threads
  }

  mutating func offer(_ client: DriverClient, _ ending: Tally.Ending, _ now: Instant) {
    guard random.unit() < share, let operation = client.operation else { return }
    let latencyMs = if case .failed = ending { Double.infinity } else { now.since(client.intended).milliseconds }
    let calls = operation.run?.madeUpCalls ?? [client.earlierCall, operation.call].compactMap { $0 }
    kept.append(OperationSample(kind: operation.kind, calls: calls, latencyMs: latencyMs))
    bytes += calls.reduce(0) { $0 + $1.body.count }
    guard bytes > LoadLimits.sampledBytesMax || kept.count > countMax else { return }
    kept = stride(from: 0, to: kept.count, by: 2).map { kept[$0] }
    (share, bytes) = (share / 2, bytes / 2)
  }
}
