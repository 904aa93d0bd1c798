internal import CallAnalysis
internal import Load
internal import ReportKit

/// How long a fault in a cluster of several regions kept the application from working. Pure.
struct RecoveryTime {
  /// From the first failed call to the next success of its kind; without a failure, the slowest call. Nil: no success came.
  let seconds: Double?
  let text: String

  /// - Parameter met: those of the calls that met the fault.
  init?(from fault: FaultEvidence, met: [CallSighting], among calls: [CallSighting]) {
    guard let routes = fault.routes, Set(routes.shards.map(\.region)).count > 1, !(fault.action is InjectErrors),
      let slowest = met.max(by: { $0.seconds < $1.seconds })
    else { return nil }
    // Reads that work again are no use to an application whose writes still fail.
    let failed = met.filter(\.isFailed).sorted { $0.fromSeconds < $1.fromSeconds }
    var success: CallSighting? = slowest
    if let first = failed.first(where: { $0.kind == .write }) ?? failed.first {
      let since = max(first.toSeconds, fault.inForceSeconds ?? 0)
      success = calls.filter { call in
        !call.isFailed && call.toSeconds >= since && call.kind != .control
          && (call.kind == first.kind || first.kind == .control)
          && (call.region != first.region || routes.meets(call, fault.action))
      }.min { $0.toSeconds < $1.toSeconds }
    }
    guard let success else {
      (seconds, text) = (nil, "the application was not seen to recover")
      return
    }
    let waited = success.toSeconds - (failed.first ?? slowest).fromSeconds
    let hasSatOut = (success.isBlocked || !failed.isEmpty) && success.toSeconds >= fault.easedSeconds ?? .infinity
    seconds = waited
    text =
      "recovery took \(Decimals.fixed(waited, 2)) s, in \(success.region)"
      + (hasSatOut ? " and only after the fault's end" : "")
  }
}
