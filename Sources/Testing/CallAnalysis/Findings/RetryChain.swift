/// Calls of which each repeats the failed one before it.
struct RetryChain {
  let first: RecordedCall
  private(set) var last: RecordedCall
  private(set) var repeater: CallRepeater = .unknown
  /// In seconds, from a failure to the next call.
  private(set) var pauses: [Double] = []

  private init(_ call: RecordedCall) { (first, last) = (call, call) }

  var seconds: Double { last.toSeconds - first.fromSeconds }

  private mutating func append(_ call: RecordedCall) {
    repeater = CallRepeater(call, after: last)
    pauses.append(call.fromSeconds - last.toSeconds)
    last = call
  }

  /// The chains within calls of an SDK, and those that the application makes of such calls.
  static func all(in run: RecordedRun) -> [RetryChain] {
    let invocations: [RetryChain] = invocations(run.calls)
    var roots: [Int: Int] = [:]
    var groups: [Int: [RecordedCall]] = [:]
    for invocation in invocations {
      var call: RecordedCall = invocation.last
      (call.fromSeconds, call.isMarkedAsRetry) = (invocation.first.fromSeconds, false)
      let root: Int = roots.removeValue(forKey: call.request) ?? call.request
      if call.callsForRetry { roots[call.remainder ?? call.request] = root }
      groups[root, default: []].append(call)
    }
    return (invocations + groups.values.flatMap(chains)).filter { !$0.pauses.isEmpty }
  }

  private static func invocations(_ calls: [RecordedCall]) -> [RetryChain] {
    var chains: [RetryChain] = []
    var open: [[Int?]: Int] = [:]
    for call in calls {
      let name: [Int?] = [call.request, call.invocation]
      if let place = open[name], call.isAttempt(after: chains[place].last), chains[place].last.ending.isFailure {
        chains[place].append(call)
      } else {
        if call.ending.isFailure { open[name] = chains.count }
        chains.append(RetryChain(call))
      }
    }
    return chains
  }

  /// - Parameter calls: all ask the same. Several threads, or one that polls, send such calls without retrying.
  private static func chains(_ calls: [RecordedCall]) -> [RetryChain] {
    var chains: [RetryChain] = []
    for call in calls {
      if let last = chains.last?.last, last.callsForRetry,
        call.fromSeconds - last.toSeconds < RecordedRun.patienceSeconds
      {
        chains[chains.count - 1].append(call)
      } else {
        chains.append(RetryChain(call))
      }
    }
    return chains.indices.filter { place in
      let chain: RetryChain = chains[place]
      guard chain.pauses.allSatisfy({ $0 >= 0 }) else { return false }
      let before: Double = place > 0 ? chain.first.fromSeconds - chains[place - 1].last.toSeconds : .infinity
      let after: Double =
        place + 1 < chains.count ? chains[place + 1].first.fromSeconds - chain.last.toSeconds : .infinity
      // A retry stops at success. A poll goes on at about the same pace.
      let pace: Double = chain.seconds / Double(max(1, chain.pauses.count))
      return min(before, after) > 10 * pace
    }.map { chains[$0] }
  }
}

extension RecordedCall {
  fileprivate var callsForRetry: Bool { ending.isFailure || remainder != nil && !isOfBatchWriter }
}
