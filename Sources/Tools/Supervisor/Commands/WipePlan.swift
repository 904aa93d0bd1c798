internal import KeyRings
package import Losses
internal import Settings

/// What `gantry cluster down --wipe` removes.
package struct WipePlan {
  private let folder: DataFolder
  private let keys: KeyFolder
  /// Where the generated master key is kept, if an archive that outlives the folder needs it.
  private let keptKeyPath: String?

  package init(_ folder: DataFolder) {
    let keys = KeyFolder(of: folder)
    let isNeeded = folder.archives.contains { $0.encryption == .file(keys.masterPath) && !folder.holds($0) }
    let fingerprint = isNeeded ? (try? MasterKeys(.file(keys.masterPath)))?.fingerprints.first : nil
    (self.folder, self.keys) = (folder, keys)
    keptKeyPath = fingerprint.map { "\(folder.path)/archive-\($0).key" }
  }

  package var losses: [Loss] {
    guard let processes = (try? ClusterState.load(folder))?.processes else { return [] }
    var named = ["the data and logs of \(processes.joined(separator: ", ")) in \(folder.path)"]
    if folder.archives.contains(where: { folder.holds($0) && Files.exists($0.description) }) {
      named.append("every backup in \(folder.archivePath)")
    }
    named += processes.map(folder.auditPath).filter(Files.exists).map { "the audit trail in \($0)" }
    named += folder.rescuedPaths.map { "the earlier data in \($0)" }
    if Files.exists(keys.ringPath) { named.append("the users and their keys") }
    var losses = named.map { Loss(.delete, $0, .named) }
    if Files.exists(keys.masterPath) {
      let reason: Loss.Reason = keptKeyPath.map { .copied("in \($0), because the archive needs it") } ?? .named
      losses.append(Loss(.delete, "the master key \(keys.masterPath)", reason))
    }
    return losses
  }

  /// Call it before the wipe.
  package func keepArchiveKey() throws(SupervisorError) {
    guard let keptKeyPath, let key = try Files.read(keys.masterPath) else { return }
    try Files.replace(keptKeyPath, with: String(decoding: key, as: UTF8.self))
    try Files.syncNames(in: folder.path)
  }
}
