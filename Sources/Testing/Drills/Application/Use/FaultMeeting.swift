internal import CallAnalysis
internal import Load
internal import ReportKit
internal import Settings

/// Whether and how an application met a fault. Pure.
enum FaultMeeting {
  /// A write and its answers, between a leader and two followers.
  private static let messagesPerCall: Double = 4

  /// The fault's band, with a gap unless the application used the broken part while it was broken.
  ///
  /// - Parameter end: when the command's last run ended.
  static func band(of fault: FaultEvidence, _ calls: [CallSighting], end: Double) -> FaultBand {
    var band: FaultBand = fault.band
    guard !fault.action.isRepair else { return band }
    band.gap =
      band.gap.map { "'\(band.text)' proves nothing: \($0)" } ?? Ruling.flaw(of: fault, until: band.toSeconds ?? end)
    guard band.gap == nil, !(fault.action is InstanceFault) else { return band }
    let (from, to): (Double, Double) = span(of: fault, end: end)
    let during: [CallSighting] = calls.filter { $0.toSeconds >= from && $0.fromSeconds <= to }
    let met = during.filter { fault.routes?.meets($0, fault.action) ?? false } + failovers(fault, calls, from, to)
    if met.isEmpty, fault.action is InjectErrors {
      band.gap = "'\(band.text)' changed no read or write of the application; choose calls with the rule's 'operation'"
    } else if met.isEmpty {
      band.gap =
        during.allSatisfy { $0.kind == .control }
        ? "the application read and wrote nothing during '\(band.text)'"
        : "no call of the application is known to have needed what '\(band.text)' broke"
    } else if let use = fault.action.use(by: met, until: to) {
      band.use = use
    } else if let percent = (fault.action as? DropMessages)?.percent,
      Double(met.count) * messagesPerCall * percent / 100 < Ruling.lostMessagesMin
    {
      band.gap = "only \(met.count) accesses met '\(band.text)', so maybe none of their messages was lost"
    } else {
      band.use =
        text(of: met, since: from) + firstFailures(of: fault, calls, before: from, besides: Set(met))
        + shortfall(of: fault)
      if let recovery = RecoveryTime(from: fault, met: met, among: calls) {
        band.use?.append("; \(recovery.text)")
        band.recoverySeconds = recovery.seconds
      }
    }
    return band
  }

  /// Calls do not count while a lasting fault is still being caused, or already being undone.
  private static func span(of fault: FaultEvidence, end: Double) -> (Double, Double) {
    let band: FaultBand = fault.band
    // A changed answer is its own proof.
    if fault.action is InjectErrors { return (band.fromSeconds, band.toSeconds ?? end) }
    // A standby stays cut off, or in its primary's place.
    if fault.action is any StandbyFault { return (band.fromSeconds, end) }
    let inForce: Double? = fault.action.isLasting ? fault.inForceSeconds : nil
    return (inForce ?? band.fromSeconds, fault.easedSeconds ?? band.toSeconds ?? end)
  }

  /// The calls that a region's death broke, if the application went on elsewhere. It may never call that region again.
  private static func failovers(_ fault: FaultEvidence, _ calls: [CallSighting], _ from: Double, _ to: Double)
    -> [CallSighting]
  {
    guard let routes = fault.routes else { return [] }
    let used = Set(calls.filter { $0.kind != .control && $0.toSeconds >= from && $0.fromSeconds <= to }.map(\.region))
    guard used.contains(where: { !routes.stopsAllNodes(fault.action, of: $0) }) else { return [] }
    return calls.filter { call in
      call.isFailed && call.toSeconds >= fault.band.fromSeconds && call.fromSeconds <= to
        && routes.stopsAllNodes(fault.action, of: call.region)
        && (call.toSeconds < from || !routes.meets(call, fault.action))
    }
  }

  /// A kill breaks the calls that are under way. They end before the fault is seen, so they have not met it.
  private static func firstFailures(
    of fault: FaultEvidence, _ calls: [CallSighting], before start: Double, besides met: Set<CallSighting>
  ) -> String {
    let failed: Int = calls.count {
      $0.isFailed && $0.toSeconds >= fault.band.fromSeconds && $0.toSeconds < start
        && fault.routes?.meets($0, fault.action) == true && !met.contains($0)
    }
    return failed == 0 ? "" : "; \(failed) more failed while the fault began"
  }

  /// An application that pauses long enough outlasts a rule, and never meets all of its `calls`.
  private static func shortfall(of fault: FaultEvidence) -> String {
    guard let wanted = (fault.action as? InjectErrors)?.rule.calls, let changed: Int = fault.changedCalls,
      changed < wanted
    else { return "" }
    return "; the rule ended after only \(changed) of its \(wanted) calls"
  }

  private static func text(of met: [CallSighting], since start: Double) -> String {
    let first: Double = max(0, (met.map(\.fromSeconds).min() ?? start) - start)
    let slowest: Double = met.map { $0.toSeconds - $0.fromSeconds }.max() ?? 0
    let operations: String = Set(met.map(\.operation)).sorted().joined(separator: ", ")
    let caveat: String = met.allSatisfy { $0.kind == .control } ? "; no read or write, only \(operations)" : ""
    return
      "met by \(met.count) \(met.count == 1 ? "access" : "accesses"), the first after \(Decimals.fixed(first, 2)) s; "
      + "\(met.count(where: \.isFailed)) failed, the slowest took \(Decimals.fixed(slowest * 1_000, 0)) ms\(caveat)"
  }
}
