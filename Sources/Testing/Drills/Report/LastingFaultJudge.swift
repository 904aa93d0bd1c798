internal import Environment
internal import History
internal import Load
internal import ReportKit

/// Judges how a cluster copes with a drill's first fault, once it has had time to react.
///
/// All times are seconds from the beginning of the load.
struct LastingFaultJudge {
  /// Fewer requests give no count and no median that could be trusted.
  private static let requestsMin = 10
  /// An older sample says nothing about the end of the fault.
  private static let sampleAgeSecondsMax = 2.0

  private let judge: Judge
  private let expectation: Expectation
  private let fault: FaultEvidence

  private var evidence: DrillEvidence { judge.evidence }
  private var from: Double { fault.band.fromSeconds + (expectation.after?.milliseconds ?? 0) / 1_000 }
  /// A step such as a restart is over at once, and its effects count until the load ends.
  private var to: Double {
    let end = fault.action.isLasting ? fault.easedSeconds ?? fault.band.toSeconds : nil
    return end ?? evidence.load.elapsedMs / 1_000
  }

  static func result(
    _ measure: KeyPath<LastingFaultJudge, DrillReport.Result>, of expectation: Expectation, by judge: Judge
  ) -> DrillReport.Result {
    guard let fault = judge.evidence.faults.first(where: { !$0.action.isRepair }) else {
      return judge.unmeasured(expectation, "nothing was broken")
    }
    let lasting = LastingFaultJudge(judge: judge, expectation: expectation, fault: fault)
    guard lasting.from < lasting.to else { return lasting.unmeasured("'\(fault.band.text)' ended too early") }
    return lasting[keyPath: measure]
  }

  /// A request counts by its end. One that hangs from the fault's beginning and then fails is not excused.
  var failedRequests: DrillReport.Result {
    let requests = evidence.history.filter { $0.endSeconds >= from }
    let failed = requests.filter { $0.outcome != .ok }
    var text = "of \(requests.count) requests that ended after \(shown(from)), retries included"
    if let last = failed.max(by: { $0.endSeconds < $1.endSeconds }) {
      text += "; the last failed one was sent at \(shown(last.startSeconds))"
    }
    guard Double(failed.count) <= expectation.bound else { return result(false, "\(failed.count)", text) }
    let during = requests.count { $0.endSeconds < to }
    guard during >= Self.requestsMin else { return unmeasured("only \(during) requests ended \(period)") }
    let unrecorded = evidence.load.retries + evidence.load.total.errors - evidence.history.count { $0.outcome != .ok }
    guard Double(failed.count + unrecorded) <= expectation.bound else {
      return unmeasured("\(unrecorded) requests failed at unknown times, because the history omits eventual reads")
    }
    return result(true, "\(failed.count)", text)
  }

  /// The slowest key counts. The median of all keys would hide a bad node that leads less than half of the shards.
  var writeSlowdown: DrillReport.Result {
    // A write whose condition is false needs no disk.
    let writes = evidence.history.filter { $0.operation != .get && $0.output != .applied(false) }
    let healthy = writes.filter { $0.outcome == .ok && $0.endSeconds < fault.band.fromSeconds }
    guard let healthyMs = Self.medianMs(of: healthy) else {
      return unmeasured("only \(healthy.count) writes succeeded before the fault; let it begin later")
    }
    let byKey = Dictionary(grouping: writes.filter { $0.endSeconds >= from && $0.startSeconds < to }, by: \.keys)
    let medians = byKey.values.compactMap(Self.medianMs)
    let slowestMs = medians.max() ?? 0
    let isHeld = slowestMs <= healthyMs * expectation.bound
    guard !isHeld || medians.count == Set(writes.map(\.keys)).count else {
      return unmeasured("a key had fewer than \(Self.requestsMin) writes \(period); raise the rate, or use fewer keys")
    }
    guard slowestMs.isFinite else { return result(false, "no end", "most writes of a key failed \(period)") }
    var judged = result(
      isHeld, "\(Decimals.fixed(slowestMs / healthyMs, 2)) times",
      "the median write took \(Decimals.fixed(healthyMs, 1)) ms before the fault, and "
        + "\(Decimals.fixed(slowestMs, 1)) ms for the slowest key \(period)")
    let excessMs = slowestMs - healthyMs * expectation.bound
    judged.overrun = Overrun(excessMs: excessMs, fromSeconds: from, toSeconds: to, share: 0.5)
    return judged
  }

  /// If a shard has no leader at either end of the period, the period grows until all have one.
  var leaderChanges: DrillReport.Result {
    let lastLook = evidence.shards.last { $0.seconds <= to }?.seconds ?? 0
    let end = max(lastLook, to - Self.sampleAgeSecondsMax)
    let led = evidence.shards.filter { $0.elections != nil }
    guard let first = led.last(where: { $0.seconds <= from }), let before = first.elections,
      let last = led.first(where: { $0.seconds > from && $0.seconds >= end }), let after = last.elections
    else { return unmeasured("not every shard showed a leader before \(shown(from)) and after \(shown(end))") }
    let isHeld = Double(after - before) <= expectation.bound
    let within = evidence.shards.filter { (from...to).contains($0.seconds) }.map(\.elections)
    let counts = within.compactMap { $0 }
    let certain = (counts.last ?? 0) - (counts.first ?? 0)
    guard isHeld || within.contains(nil) || Double(certain) > expectation.bound else {
      return unmeasured("leaders changed between two samples, perhaps outside the time \(period)")
    }
    var text = "counted from each shard's Raft term at \(shown(first.seconds)) and at \(shown(last.seconds))"
    if after > 0, let latest = led.first(where: { $0.elections == after }) {
      text += "; the last of \(after) since the start was seen at \(shown(latest.seconds))"
    }
    return result(isHeld, "\(after - before)", text)
  }

  var rebuilt: DrillReport.Result {
    let samples = evidence.shards.filter { $0.seconds >= fault.inForceSeconds ?? from && $0.seconds < to }
      .drop { $0.lackingCopies == 0 }
    guard let first = samples.first, let last = samples.last else {
      return unmeasured("no shard was seen to lack a replica during '\(fault.band.text)'")
    }
    guard let whole = samples.first(where: { $0.lackingCopies == 0 }) else {
      let text = "\(last.lackingCopies) shards still lacked a replica \(shown(last.seconds - from)) after the fault"
      return last.seconds - from < expectation.bound ? unmeasured(text) : result(false, "never", text)
    }
    var judged = result(
      whole.seconds - from <= expectation.bound, shown(whole.seconds - from),
      "\(first.lackingCopies) shards lacked a replica, and had all again while '\(fault.band.text)' lasted")
    let excess: Double = whole.seconds - from - expectation.bound
    judged.overrun = Overrun(excessMs: excess * 1_000, fromSeconds: from, toSeconds: whole.seconds)
    return judged
  }

  /// A failed request is infinitely slow. Nil if there are too few requests.
  private static func medianMs(of requests: [HistoryEntry]) -> Double? {
    guard requests.count >= requestsMin else { return nil }
    let times: [Double] = requests.map { $0.outcome == .ok ? $0.endSeconds - $0.startSeconds : .infinity }
    return times.sorted()[times.count / 2] * 1_000
  }

  private var period: String { "from \(shown(from)) to \(shown(to))" }

  private func shown(_ seconds: Double) -> String { Decimals.fixed(seconds, 1) + " s" }

  private func unmeasured(_ reason: String) -> DrillReport.Result { judge.unmeasured(expectation, reason) }

  private func result(_ isHeld: Bool, _ measured: String, _ text: String) -> DrillReport.Result {
    judge.result(expectation, isHeld, measured, text)
  }
}

extension HistoryEntry {
  fileprivate var startSeconds: Double { Double(invoked) / 1e9 }
  fileprivate var endSeconds: Double { returned.map { Double($0) / 1e9 } ?? .infinity }
}
