internal import Glibc
package import Losses
package import OS
internal import ObjectStores
internal import Restoring
internal import Settings
package import Topology

/// What `gantry cluster down --wipe` removes.
package struct WipePlan {
  static let keptKeysPrefix = "keys.kept-"

  private let folder: DataFolder
  private let keys: KeyFolder
  /// Where the keys go if an archive outlives the folder. Its items and users cannot be read without them.
  private let keptKeysPath: String?

  package init(_ folder: DataFolder) {
    (self.folder, keys) = (folder, KeyFolder(of: folder))
    let areNeeded = keys.belongsToCluster && !folder.archives.allSatisfy(folder.holds)
    keptKeysPath = areNeeded ? "\(folder.path)/\(Self.keptKeysPrefix)\(BackupTime.now.milliseconds)" : nil
  }

  package var losses: [Loss] {
    guard let processes = (try? ClusterState.load(folder))?.processes else { return [] }
    var named = ["the data and logs of \(processes.joined(separator: ", ")) in \(folder.path)"]
    if folder.archives.contains(where: { folder.holds($0) && Files.exists($0.description) }) {
      named.append("every backup in \(folder.archivePath)")
    }
    named += processes.map(folder.auditPath).filter(Files.exists).map { "the audit trail in \($0)" }
    named += folder.rescuedPaths.map { "the earlier data in \($0)" }
    var losses = named.map { Loss(.delete, $0, .named) } + folder.documentLosses
    if keys.belongsToCluster {
      let reason: Loss.Reason = keptKeysPath.map { .copied("in \($0), because the archive needs them") } ?? .named
      losses.append(Loss(.delete, "the keys in \(keys.path)", reason))
    }
    return losses
  }

  /// Stops the cluster and removes its files. Returns whether anything ran.
  package func run() throws(CommandError) -> Bool {
    let owned = folder.archives.filter { !folder.holds($0) }.compactMap { OwnerHeartbeat($0) }
    let didRun = try remove()
    for archive in owned { archive.release() }
    return didRun
  }

  private func remove() throws(CommandError) -> Bool {
    let down = ClusterDown(folder)
    guard let keptKeysPath else { return try down.stopAndWipe() }
    let didRun = try down.stop()
    guard rename(keys.path, keptKeysPath) == 0 else { throw .system("cannot rename \(keys.path)", errno) }
    try down.wipe()
    return didRun
  }
}
