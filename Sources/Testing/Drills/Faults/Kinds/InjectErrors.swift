internal import CallAnalysis
internal import Settings

/// Coordinators change the calls that the rule chooses.
struct InjectErrors: DrillFault {
  static let name = "errors"
  static let keys = [
    SettingKey("rule", .any("a group of keys"), default: "none", "For errors: which calls are changed, and how.")
  ]
  var rule: ErrorRule

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    guard let rule = try step.section("rule", keys: ErrorRule.keys) else {
      throw step.refusal(of: "rule", "is missing; an example is {error: ThrottlingException, share: 0.1}")
    }
    guard !rule.has("durationMs") else {
      throw rule.refusal(of: "durationMs", "cannot be used in a drill: the step's 'duration' ends the rule")
    }
    let fault = Self(rule: try ErrorRule(rule))
    guard step.has("duration") else { throw step.refusal(of: "duration", "must be given for the fault 'errors'") }
    return fault
  }

  var text: String { "inject \(rule)" }
  var undo: (any ClusterAction)? { EndErrors(rule: rule) }
  func apply(to cluster: DrilledCluster) async throws {
    try await OnCancel.finish { try await cluster.rules.add(rule, in: cluster.folder) }
  }

  /// Its proof is the number of calls that it has changed at its end.
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? { nil }

  func complete(_ evidence: inout FaultEvidence, from cluster: DrilledCluster) {
    evidence.changedCalls = cluster.rules.changedCalls(of: rule)
    evidence.ruleWarning = cluster.rules.warning(about: rule)
  }

  func flaw(in evidence: FaultEvidence) -> String? {
    guard let changed = evidence.changedCalls else { return "the rule of '\(text)' was gone before its time" }
    if changed > 0 { return nil }
    if let warning = evidence.ruleWarning { return "'\(text)' changed no call: \(warning)" }
    // A state also stops replication, which no call needs to notice.
    return rule.state != nil ? nil : "'\(text)' changed no call"
  }

  /// A call that uses no item or stream counts only if the rule names its operation.
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool {
    if rule.effect?.isForRecords == true { return call.kind == .write && (rule.table ?? call.table) == call.table }
    // The mark of a delay is in the answer, which a client with a time-out never gets.
    let isDelayed = rule.effect == .delay && call.isAbandoned && (rule.region ?? call.region) == call.region
    return (call.isInjected || isDelayed)
      && (rule.operations.isEmpty ? call.kind != .control : rule.operations.contains(call.operation))
      && (rule.table == nil || rule.table == call.table)
  }
}

struct EndErrors: ClusterAction {
  var rule: ErrorRule

  var text: String { "stop injecting \(rule.error)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await OnCancel.finish { try await cluster.rules.end(rule, in: cluster.folder) }
  }
}
