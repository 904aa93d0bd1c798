internal import Admin
internal import CallAnalysis
internal import Losses
internal import Settings
internal import Topology

/// Something that a drill does to a cluster: a fault, or the repair that ends one.
protocol ClusterAction: Sendable, Equatable {
  /// For people: `kill n2`.
  var text: String { get }
  /// If the task is cancelled, it finishes the change that is under way and begins no other.
  func apply(to cluster: DrilledCluster) async throws
  /// What a repair still has to do, or nil. Another step may have removed, killed or restarted a process.
  func remainder(in cluster: ClusterCondition) -> Self?
  /// Called before ``apply(to:)``, which may fail halfway. By default a fault owes its `undo` from here on.
  func noteStart(in damage: inout Damage)
  /// Called after ``apply(to:)``. By default a repair is no longer owed.
  func noteEnd(in damage: inout Damage)
}

/// One kind of step in a drill's timeline: how it is read, applied, observed and undone. ``allFaults`` lists the kinds.
protocol DrillFault: ClusterAction {
  /// The value of `fault` in a drill's file.
  static var name: String { get }
  /// Its keys besides `at`, `fault` and `duration`.
  static var keys: [SettingKey] { get }
  static func read(_ step: SettingsSection) throws(SettingsError) -> Self

  /// The processes that it names, each with the key that does so.
  var targets: [(key: String, DrillTarget)] { get }
  /// Replaces words such as `leader` by the processes that they mean now.
  mutating func resolveTargets(in view: ClusterView) throws
  var needsNodes: Bool { get }
  /// Why it cannot run with `--hosts`: `changes secrets`.
  var obstacleOnHosts: String? { get }
  /// What it would destroy in a user's cluster.
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss]

  /// The repair that ends it. Nil if it is over once it is applied; it then takes no `duration`.
  var undo: (any ClusterAction)? { get }
  /// It mends what another step broke, or breaks nothing.
  var isRepair: Bool { get }

  /// For a lasting fault: what shows that it is not in force. Nil if it is.
  func absence(in seen: ClusterObservation) -> String?
  /// What shows that it did not happen between two observations. Nil if it did.
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String?
  /// The processes that it starts, ends or pauses. Their outages are no surprise.
  var struckProcesses: [String] { get }
  /// Adds what is known only after its end.
  func complete(_ evidence: inout FaultEvidence, from cluster: DrilledCluster)
  /// Why it was too weak to prove anything, although it happened.
  func flaw(in evidence: FaultEvidence) -> String?
  /// Whether it strikes something that the drill's load uses.
  func isFelt(by use: LoadUse) -> Bool
  /// Whether it strikes something that an application's call needs.
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool
  /// For people: how an application's calls met it. Nil gives the usual counts and times.
  func use(by calls: [CallSighting], until seconds: Double) -> String?
}

/// A fault that counts only once a node has run into it. ``FaultEvidence/isNoticed`` records that.
protocol NoticeableFault: DrillFault {
  /// Whether a symptom would be this fault's doing now.
  func canBeNoticed(_ evidence: FaultEvidence) -> Bool
  func isNoticed(in view: ClusterView) -> Bool
}

extension ClusterAction {
  func remainder(in cluster: ClusterCondition) -> Self? { self }
  func noteStart(in damage: inout Damage) {}
  func noteEnd(in damage: inout Damage) { damage.settle(self) }

  func equals(_ other: any ClusterAction) -> Bool { self == other as? Self }
}

extension DrillFault {
  static var keys: [SettingKey] { [] }
  var targets: [(key: String, DrillTarget)] { [] }
  mutating func resolveTargets(in view: ClusterView) throws {}
  var needsNodes: Bool { false }
  var obstacleOnHosts: String? { nil }
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] { [] }
  var undo: (any ClusterAction)? { nil }
  var isRepair: Bool { false }
  func noteStart(in damage: inout Damage) { if !isRepair, let undo { damage.owe(undo) } }
  func noteEnd(in damage: inout Damage) { if isRepair { damage.settle(self) } }
  func absence(in seen: ClusterObservation) -> String? { nil }
  var struckProcesses: [String] { [] }
  func complete(_ evidence: inout FaultEvidence, from cluster: DrilledCluster) {}
  func flaw(in evidence: FaultEvidence) -> String? { nil }
  func isFelt(by use: LoadUse) -> Bool { true }
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool { true }
  func use(by calls: [CallSighting], until seconds: Double) -> String? { nil }

  /// A fault that implements neither this nor ``absence(in:)`` makes its drill invalid.
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    guard !isRepair else { return nil }
    return absence(in: before) == nil ? "the fault was already in effect" : absence(in: after)
  }

  /// It lasts until something ends it.
  var isLasting: Bool { !isRepair && undo != nil }

  func resolved(in view: ClusterView) throws -> Self {
    var fault = self
    try fault.resolveTargets(in: view)
    return fault
  }
}
