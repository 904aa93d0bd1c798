package import OS
internal import ServiceKit
package import Topology

/// Remembers that `gantry patient erase` has not ended. The table has the job, but the status reads only files.
package struct UnfinishedErasure {
  private let folder: DataFolder
  /// In the first coordinator's folder, so that a wipe removes it.
  private let markPath: String

  package init(_ folder: DataFolder, _ cluster: ClusterDescription) {
    self.folder = folder
    let coordinator = cluster.processes.first { $0.role == .coordinator }
    markPath = "\(folder.folder(of: coordinator?.name ?? ""))/unfinished-erasure"
  }

  var finding: HealthFinding {
    let text = "the erasure of a patient is unfinished (\(folder.eraseCommand) finishes it)"
    return .warning("unfinished-erasure", Files.exists(markPath) ? text : nil)
  }

  package func note(_ isUnfinished: Bool) throws(CommandError) {
    if isUnfinished { try Files.replace(markPath, with: "") } else { try Files.removeTree(markPath) }
  }
}

extension DataFolder {
  package var eraseCommand: String { command("erase").replacing("cluster", with: "patient", maxReplacements: 1) }
}
