/// Finds writes that are not idempotent, and were sent again after an attempt that may have taken effect.
enum RepeatedWrites {
  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    var lastReads: [Int: Double] = [:]
    var successes: [Int: Int] = [:]
    var lastAttempts: [Int: Double] = [:]
    for call in run.calls {
      if call.accumulation != nil, call.ending == .done { successes[call.request, default: 0] += 1 }
      if call.kind == .write, let invocation = call.invocation { lastAttempts[invocation] = call.fromSeconds }
    }
    var uncertain: [Int: [RecordedCall]] = [:]
    var findings: [ApplicationFinding] = []
    for call in run.calls {
      if call.kind == .read, call.ending == .done {
        for partition in call.uses.compactMap(\.partition) { lastReads[partition] = call.fromSeconds }
      }
      guard let (form, use, names) = call.accumulation else { continue }
      if let earlier = take(repeatedBy: call, &uncertain[call.request, default: []], lastAttempts),
        call.token == nil || call.token != earlier.token, call.protection == .missing || call.ending == .done
      {
        let repeater: CallRepeater = CallRepeater(call, after: earlier)
        let hasLooked: Bool = use.partition.flatMap { lastReads[$0] } ?? -.infinity > earlier.toSeconds
        let ownDoubt: String? =
          repeater == .sdk ? nil : Self.doubt(hasLooked, isRoutine: successes[call.request, default: 0] > 1)
        let doubt: String? = call.protection == .assumed ? Self.passedCondition : ownDoubt
        let token: String = call.token == nil ? "" : ", with a new token"
        let detail: String = "\(repeater.subject) repeated \(form) after an attempt that may have taken effect\(token)"
        var finding = ApplicationFinding(
          .repeatedWrite, call, on: use, by: repeater, isDoubtful: doubt != nil, detail + (doubt ?? ""))
        finding.attributes = names
        findings.append(finding)
      }
      if call.ending == .unknown { uncertain[call.request, default: []].append(call) }
    }
    return findings
  }

  private static let passedCondition: String =
    "; its condition let the repeat through, so either the first attempt had no effect or the write counted twice"

  private static func take(
    repeatedBy call: RecordedCall, _ earlier: inout [RecordedCall], _ lastAttempts: [Int: Double]
  ) -> RecordedCall? {
    let own: Int? = earlier.lastIndex { call.isAttempt(after: $0) || call.token != nil && call.token == $0.token }
    // While an SDK still tries, the same request comes from another thread.
    let place: Int? =
      own
      ?? earlier.lastIndex { other in
        let end: Double = max(other.toSeconds, other.invocation.flatMap { lastAttempts[$0] } ?? 0)
        return (0..<RecordedRun.patienceSeconds).contains(call.fromSeconds - end)
      }
    return place.map { earlier.remove(at: $0) }
  }

  private static func doubt(_ hasLooked: Bool, isRoutine: Bool) -> String? {
    if isRoutine { return "; it sends the same request at other times too, so this may be a new write" }
    return hasLooked ? "; it read the item in between, but the first attempt can take effect later" : nil
  }
}
