/// A fault as it really was, for the report.
public struct FaultBand: Sendable, Equatable {
  /// `kill n2`.
  public var text: String
  /// From the beginning of the load.
  public var fromSeconds: Double
  /// When it was over; nil: it did not end before the load.
  public var toSeconds: Double?
  /// Why it proves nothing; nil where the cluster was seen to be broken so, for its whole time.
  public var gap: String? = "nobody saw it"
  /// Around a command: how the application met it. Otherwise: what came of the calls of a flood.
  public var use: String?
  /// Around a command, with several regions: see ``RecoveryTime``.
  var recoverySeconds: Double?
}

/// A fault with what it hands in for the verdict.
struct FaultEvidence: Sendable {
  var action: any DrillFault
  var band: FaultBand
  /// The step that has ended it, where that was not its own.
  var endedBy: String?
  /// How long after its planned time it began.
  var lateSeconds: Double = 0
  /// For a ``NoticeableFault``: whether a node was seen to run into it.
  var isNoticed = false
  /// For errors on demand: how many calls the rule changed. Nil if the coordinators no longer knew the rule.
  var changedCalls: Int?
  /// For errors on demand: that the rule's table did not exist when the rule began.
  var ruleWarning: String?
  /// For a flood: what came of its calls.
  var flood = FloodClients.Tally()
  /// When it was fully in force, and when its own step began to end it or the cluster had recovered from it.
  var inForceSeconds: Double?
  var easedSeconds: Double?
  /// Around a command: where calls went just before it.
  var routes: CallRoutes?

  /// The fault, while it waits for a node to run into it.
  var unnoticed: (any NoticeableFault)? {
    guard !isNoticed, let fault = action as? any NoticeableFault, fault.canBeNoticed(self) else { return nil }
    return fault
  }
}
