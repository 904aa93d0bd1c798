internal import Admin
internal import Losses
internal import OS
internal import Settings
internal import Topology

/// Kills all its nodes, damages their files, and starts them.
protocol DamagingFault: RestartingFault {
  func damageFiles(in folder: String) throws
}

extension DamagingFault {
  var needsNodes: Bool { true }
  var obstacleOnHosts: String? { "changes the files of nodes" }

  func apply(to cluster: DrilledCluster) async throws {
    // An earlier step may have cost replicas that are not rebuilt yet.
    if !cluster.isOwn {
      let loss = try await NodeFiles(of: cluster.folder).loss(.overwrite, of: names, advice: DrillLosses.advice)
      if let advice = loss.advice { throw DrillError("\(loss.what) are spared: \(advice)") }
    }
    let folders = try await cluster.view().processes.reduce(into: [:]) { $0[$1.name] = $1.dataDir }
    try await KillProcess(names: names).apply(to: cluster)
    for name in names {
      guard let folder = folders[name] else { throw DrillError("\(name) has no files") }
      try damageFiles(in: folder)
    }
    try await StartProcess(names: names).apply(to: cluster)
  }
}

/// Overwrites a part of a node's files.
struct CorruptFile: DamagingFault, NoticeableFault {
  enum File: String, Sendable, CaseIterable {
    case log, database
    /// What was written to the log last is gone without a trace.
    case tail
    /// The files that large flushes write beside a database.
    case sorted
  }

  static let name = "corrupt"
  static let keys = [
    targetKey,
    SettingKey(
      "file", .choice(CorruptFile.File.allCases.map(\.rawValue)), default: "log",
      "What to corrupt: the middle of the node's log, a shard's database, all sorted files, or the "
        + "end of the log (tail). tail simulates a disk that loses synced writes."),
  ]
  var names: [String]
  var file: File

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(names: try step.target(), file: try step.choice("file", as: File.self))
  }

  var text: String { "corrupt the \(file.rawValue) of \(nameList)" }
  func damageFiles(in folder: String) throws { try FileDamage.corrupt(file, in: folder) }
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] {
    [files.loss(.overwrite, of: names, advice: DrillLosses.advice)]
  }

  /// The node's earlier process may have lost replicas too. A lost tail may look like a crash.
  func canBeNoticed(_ evidence: FaultEvidence) -> Bool { evidence.inForceSeconds != nil && file != .tail }
  func isNoticed(in view: ClusterView) -> Bool { names.contains(where: view.withLostReplicas.contains) }
  func flaw(in evidence: FaultEvidence) -> String? {
    evidence.isNoticed || file == .tail ? nil : "no node noticed the damage of '\(text)': no replica was lost"
  }
}

/// Removes all files of a node, as if its machine were replaced.
struct WipeNode: DamagingFault, TargetOnlyFault {
  static let name = "wipe"
  var names: [String]

  func damageFiles(in folder: String) throws { try Files.removeTree(folder) }
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] {
    [files.loss(.delete, of: names, advice: DrillLosses.advice)]
  }
}
