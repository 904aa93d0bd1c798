internal import Environment
internal import Settings
internal import Topology

extension Drill {
  /// Multiplies the limits on waits. The faults, the counts and all limits on lost data stay.
  package mutating func loosenTimes(by factor: Double) {
    guard factor != 1 else { return }
    func loosened(_ span: Span) -> Span { Span(nanoseconds: UInt64(min(Double(span.nanoseconds) * factor, 1e18))) }
    timeFactor = factor
    load.answerWithin = loosened(answerWithin)
    for place in expectations.indices where Self.waits.contains(expectations[place].kind) {
      expectations[place].bound *= factor
    }
    application.stallMsMax = application.stallMsMax.map { $0 * factor }
    for place in application.probes.indices {
      application.probes[place].gapMax = loosened(application.probes[place].gapMax)
      application.probes[place].timeout = loosened(application.probes[place].timeout)
    }
  }

  /// Has its cluster start with `--like-amazon`. The limits of a built-in drill are about the cluster, so its own load may then
  /// wait longer by one slow call.
  package mutating func runLikeAmazon() throws {
    isLikeAmazon = true
    guard isBuiltIn, !hasCommand else { return }
    slowCallAllowanceMs = try Topology.load(topology).emulation.slowCallMs
    load.answerWithin = answerWithin + .milliseconds(UInt64(slowCallAllowanceMs))
    for place in expectations.indices where Self.waitsForOneCall.contains(expectations[place].kind) {
      expectations[place].bound += Double(slowCallAllowanceMs)
    }
  }

  private static let waitsForOneCall: Set<Expectation.Kind> = [.unavailableMsMax, .lockedMsMax, .replicatedMsMax]
  private static let waits: Set<Expectation.Kind> = [
    .unavailableMsMax, .p99MsMax, .lockedMsMax, .commitGapMsMax, .recoveryMsMax, .replicatedMsMax,
    .convergedWithinSeconds, .rebuiltWithinSeconds, .writeSlowdown,
  ]
}
