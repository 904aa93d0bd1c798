internal import Admin
internal import CallAnalysis
internal import Settings
internal import Topology

/// A fault that a node applies to its own disk. It replaces the disk's earlier fault.
protocol LiveDiskFault: TargetedFault {}

extension LiveDiskFault {
  var needsNodes: Bool { true }
  var undo: (any ClusterAction)? { RepairDisk(names: names) }
  var struckProcesses: [String] { [] }
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool {
    call.kind == .write && routes.passes(call, anyOf: names)
  }
}

/// No space is left on a node's disk.
struct FillDisk: LiveDiskFault, TargetOnlyFault, NoticeableFault {
  static let name = "full-disk"
  var names: [String]

  var text: String { "fill the disk of \(nameList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.setDisks(names.map { DiskImpairment(name: $0, isFull: true) })
  }
  func absence(in seen: ClusterObservation) -> String? {
    firstTarget(that: "has room on its disk") { seen.cluster.disk(of: $0)?.isFull != true }
  }

  func canBeNoticed(_ evidence: FaultEvidence) -> Bool { evidence.band.toSeconds == nil }
  func isNoticed(in view: ClusterView) -> Bool { names.contains(where: view.outOfSpace.contains) }
  func flaw(in evidence: FaultEvidence) -> String? {
    guard !evidence.isNoticed else { return nil }
    return "no log ran out of space during '\(text)': write more, or use small logs as the drill full-disk does"
  }
}

/// Each sync of a node takes longer.
struct SlowDisk: LiveDiskFault {
  static let name = "slow-disk"
  static let keys = [targetKey, DelayMessages.delayKey]
  var names: [String]
  var ms: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(names: try step.target(), ms: try step.milliseconds("delay"))
  }

  var text: String { "slow the disk of \(nameList) by \(ms) ms a sync" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.setDisks(names.map { DiskImpairment(name: $0, syncDelayMs: ms) })
  }
  func absence(in seen: ClusterObservation) -> String? {
    firstTarget(that: "does not have the requested disk delay") {
      ms == 0 || seen.cluster.disk(of: $0)?.syncDelayMs != ms
    }
  }
}

struct RepairDisk: TargetedAction {
  var names: [String]

  var text: String { "repair the disk of \(nameList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.setDisks(names.map { DiskImpairment(name: $0) })
  }
}

extension DrilledCluster {
  func setDisks(_ disks: [DiskImpairment]) async throws { try await change { [try .disks(disks, of: $0)] } }
}
