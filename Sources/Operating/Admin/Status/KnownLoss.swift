package import OS
internal import ServiceKit
package import Topology

/// Remembers that `gantry cluster check` has found data that no store has. No service notices that by itself.
package struct KnownLoss {
  private let folder: DataFolder
  /// In the first coordinator's folder, so that a wipe removes it.
  private let markPath: String

  package init(_ folder: DataFolder, _ cluster: ClusterDescription) {
    self.folder = folder
    let coordinator = cluster.processes.first { $0.role == .coordinator }
    markPath = "\(folder.folder(of: coordinator?.name ?? ""))/known-loss"
  }

  var finding: HealthFinding {
    let text = "the last check found data that no store has (\(folder.command("check")) lists it)"
    return .warning("known-loss", Files.exists(markPath) ? text : nil)
  }

  package func note(_ isLost: Bool) throws(CommandError) {
    if isLost { try Files.replace(markPath, with: "") } else { try Files.removeTree(markPath) }
  }
}
