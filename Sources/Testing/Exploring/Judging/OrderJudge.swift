internal import CallAnalysis
internal import OS

/// Compares two different, interleaved requests with one of their serial orders. Pure.
///
/// A flaw counts only if the other order gives one too.
struct OrderJudge {
  /// The two requests one after the other.
  let baseline: Baseline
  let otherOrder: Baseline?
  let run: RunRecord

  var flaw: Flaw? {
    let all = baseline.deviations(of: run, from: baseline.twice)
    guard run.hasSucceeded else { return all.isEmpty ? nil : refusal }
    let outdated = run.outdatedWrites
    for (place, item) in outdated {
      let related = all.filter { $0.measure.family == baseline.mask.family(of: item) }
      if !related.isEmpty, let flaw = loss(at: place, item, related) { return flaw }
    }
    // A request that only reads may see the other one half done.
    let writers = [0, 1].filter { Self.hasWritten(process(at: $0), in: run) }
    let hasUsualAnswers = writers.allSatisfy {
      baseline.answers[$0]?.difference(to: run.processes[process(at: $0)].answer ?? "").isEmpty != false
    }
    if all.isEmpty, hasUsualAnswers, baseline.record.hasSucceeded { return nil }
    if writers.count == 2, !baseline.record.hasSucceeded || !Self.hasWritten(1, in: baseline.record) {
      let detail = "Both requests did their work. One after the other, only one of them does."
      return Flaw(.lostUpdate, detail, all, on: outdated.first?.item)
    }
    if all.isEmpty {
      return Flaw(.wrongAnswer, isProven: false, "The responses fit neither order of the two requests.")
    }
    let certain = againstBothOrders(all)
    guard certain.isEmpty else {
      let isLoss = certain.contains { $0.found < $0.expected }
      let detail = "Both requests reported success. Either order of them leaves data that this run does not."
      return Flaw(isLoss ? .lostUpdate : .wrongResult, detail, certain)
    }
    return Flaw(.wrongResult, isProven: false, "The data is a mix of the two orders of the requests.", all)
  }

  /// The deviations from what both orders agree on.
  private func againstBothOrders(_ all: [Deviation]) -> [Deviation] {
    guard let otherOrder else { return [] }
    let others = otherOrder.deviations(of: run, from: otherOrder.twice)
    return all.filter { own in others.contains { $0.measure == own.measure && $0.expected == own.expected } }
  }

  /// The run's process for the request that has this place in the serial order.
  private func process(at place: Int) -> Int { run.failures.work == baseline.record.failures.work ? place : 1 - place }

  private static func hasWritten(_ process: Int, in run: RunRecord) -> Bool {
    run.attempts(of: process).contains(where: \.hasWritten)
  }

  /// A request may report a conflict, if it leaves nothing behind.
  private var refusal: Flaw? {
    let succeeded = [0, 1].filter { run.processes[process(at: $0)].end.isSuccess }
    let left = baseline.deviations(of: run, from: succeeded == [0] ? baseline.once : [:])
    guard !left.isEmpty else { return nil }
    return Flaw(.halfDone, isProven: false, "A request reported an error, but left a part of its work.", left)
  }

  private func loss(at place: Int, _ item: ItemName, _ related: [Deviation]) -> Flaw? {
    let write = run.attempts[place]
    let request = "Request \(run.failures.work.request(of: write.process))"
    if write.hasWritten {
      let detail = "\(request) read the item, the other request changed it, and the first wrote it without noticing."
      return Flaw(.lostUpdate, detail, related, on: item)
    }
    let triesAgain = run.attempts[(place + 1)...].contains { $0.process == write.process && $0.covers(item) }
    guard write.hasFailedCondition, !triesAgain else { return nil }
    let detail = "\(request) failed its condition, did not try again, and reported success."
    return Flaw(.writeGivenUp, detail, related, on: item)
  }
}
