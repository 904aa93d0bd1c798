internal import Load
internal import ReportKit

/// What the load hands in for a verdict.
struct LoadEvidence: Sendable, Equatable {
  /// When its time was over, from its beginning.
  var seconds: Double
  /// Operations a second that were due.
  var rate: Double
  var answered: Int
  /// Fewer answers prove nothing.
  var answeredMin: Int
  var use = LoadUse()

  /// Nil if there were enough answers. The overrun is how far the load fell behind.
  var shortage: (gap: String, overrun: Overrun)? {
    guard answered < answeredMin else { return nil }
    let behind: Double = seconds - Double(answered) / rate
    let isPossible = Double(answeredMin) <= seconds * rate
    return (
      "only \(answered) operations were answered; at least \(answeredMin) are required",
      Overrun(excessMs: isPossible ? behind * 1_000 : .infinity, isQueue: true)
    )
  }
}

/// Decides what a drill has shown. Every drill comes through here.
///
/// What was seen to be wrong is missed, whatever else is missing. All else needs a proof: that something was broken, and when;
/// that the load went on all the while and used what was broken; that each expectation was measured. Where a part of it is
/// missing, the drill is invalid and says which.
struct Ruling: Sendable, Equatable {
  /// Fewer operations that were due while a fault lasted would not have noticed it.
  static let operationsMin = 10.0

  var verdict: DrillReport.Verdict
  /// What a proof lacks, a clause each.
  var gaps: [String]

  /// Fewer messages that were probably lost prove no loss.
  static let lostMessagesMin = 3.0
  /// A fault may begin late by a quarter of its length, within these bounds.
  private static let lateSecondsAllowed: Double = 0.5
  private static let lateSecondsMax: Double = 1.5
  /// Heartbeats alone are more.
  private static let messagesPerSecondMin = 16.0

  /// - Parameter surprises: what happened to processes without a step that did it.
  init(
    _ faults: [FaultEvidence], _ load: LoadEvidence, _ results: [DrillReport.Result], surprises: [String] = []
  ) {
    let broken = faults.filter { !$0.action.isRepair }
    gaps = broken.isEmpty ? ["nothing was broken"] : broken.compactMap { Self.gap(of: $0, load) }
    gaps += surprises
    if let shortage = load.shortage { gaps.append(shortage.gap) }
    gaps += results.filter { $0.isHeld == nil }.map { "'\($0.expectation.text)' was not measured: \($0.evidence)" }
    verdict = results.contains { $0.isHeld == false } ? .missed : gaps.isEmpty ? .held : .invalid
  }

  /// Somebody has ended the drill early.
  init(interruption: String) { (verdict, gaps) = (.invalid, [interruption]) }

  /// Why a fault was weaker than planned, whoever used the cluster; nil if it was not.
  static func flaw(of fault: FaultEvidence, until end: Double) -> String? {
    lateStart(of: fault, until: end)?.gap ?? fault.action.flaw(in: fault)
  }

  /// The gaps that only say that a step was late, with how late it was. A busy machine may explain these.
  static func overruns(of faults: [FaultEvidence], loadEnd: Double) -> [String: Overrun] {
    var overruns: [String: Overrun] = [:]
    // A late start must not hide that a node overlooked a damaged file.
    for fault in faults where fault.action.flaw(in: fault) == nil {
      let end = fault.band.toSeconds ?? loadEnd
      for case let late? in [lateStart(of: fault, until: end), lateEnd(of: fault.band, loadEnd: loadEnd)] {
        overruns[late.gap] = late.overrun
      }
    }
    return overruns
  }

  /// A late fault is shorter than planned, or misses the faults that it should overlap.
  private static func lateStart(of fault: FaultEvidence, until end: Double) -> (gap: String, overrun: Overrun)? {
    let start = fault.band.fromSeconds
    let lasted: Double = fault.action.isLasting ? end - start : .infinity
    let excess: Double = fault.lateSeconds - min(lateSecondsMax, max(lasted / 4, lateSecondsAllowed))
    guard excess > 0 else { return nil }
    return (
      "'\(fault.band.text)' began \(Decimals.fixed(fault.lateSeconds, 1)) s late, perhaps because the machine is busy",
      Overrun(excessMs: excess * 1_000, fromSeconds: start - fault.lateSeconds, toSeconds: start)
    )
  }

  private static func lateEnd(of band: FaultBand, loadEnd: Double) -> (gap: String, overrun: Overrun)? {
    guard let end = band.toSeconds, end > loadEnd else { return nil }
    return (
      "'\(band.text)' went on until \(Decimals.fixed(end, 1)) s, and the load ended at \(Decimals.fixed(loadEnd, 1)) s",
      Overrun(excessMs: (end - loadEnd) * 1_000, fromSeconds: band.fromSeconds, toSeconds: end)
    )
  }

  /// The fault's band for the report, with a gap unless the load felt the fault.
  static func band(of fault: FaultEvidence, _ load: LoadEvidence) -> FaultBand {
    var band: FaultBand = fault.band
    if band.gap == nil, !fault.action.isRepair { band.gap = gap(of: fault, load) }
    return band
  }

  private static func gap(of fault: FaultEvidence, _ load: LoadEvidence) -> String? {
    let band = fault.band
    if let gap = band.gap { return "'\(band.text)' proves nothing: \(gap)" }
    guard fault.action.isFelt(by: load.use) else { return "'\(band.text)' affected nothing that the load uses" }
    let end = band.toSeconds ?? load.seconds
    if let late = lateEnd(of: band, loadEnd: load.seconds) { return late.gap }
    if let flaw: String = flaw(of: fault, until: end) { return flaw }
    // What follows a restart or a lost disk is felt when the step itself is over.
    let felt = (fault.action.isLasting ? end : load.seconds) - band.fromSeconds
    guard felt * load.rate >= operationsMin else {
      return "only \(Int(max(0, felt * load.rate))) operations were due while '\(band.text)' lasted"
    }
    if let percent = (fault.action as? DropMessages)?.percent,
      felt * max(load.rate, messagesPerSecondMin) * percent / 100 < lostMessagesMin
    {
      return "'\(band.text)' was so rare that maybe no message was lost"
    }
    return nil
  }
}
