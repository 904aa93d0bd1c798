internal import OS
package import ServiceKit
package import Settings

extension DataFolder {
  /// Nil before the first start.
  package func claimant(of region: String) -> ArchiveClaimant? {
    guard let state = try? ClusterState.load(self) else { return nil }
    return ArchiveClaimant(cluster: state.cluster(of: region, among: regionNames), folder: path, region: region)
  }

  /// The region's nodes keep this file while another cluster owns its archive.
  package func archiveRefusalPath(of region: String) -> String { ArchiveClaimant.refusalPath(of: region, in: path) }

  /// The region's nodes keep this file while they do not find its archive.
  package func archiveDoubtPath(of region: String) -> String { ArchiveClaimant.doubtPath(of: region, in: path) }

  /// Whether the region has ever written to an archive.
  package func remembersArchive(of region: String) -> Bool {
    Files.exists(ArchiveClaimant.identityPath(of: region, in: path))
  }

  /// It exists from a restore's first change to its end.
  package var restoreMarkPath: String { "\(path)/restore.unfinished" }

  var archiveNotePaths: [String] {
    let notes = regionNames.flatMap {
      [archiveRefusalPath(of: $0), archiveDoubtPath(of: $0), ArchiveClaimant.identityPath(of: $0, in: path)]
    }
    return notes + [restoreMarkPath]
  }

  package var ownerFindings: [HealthFinding] {
    let refusal = regionNames.compactMap { Files.text(archiveRefusalPath(of: $0)) }.first.map {
      "nothing is backed up, because \($0) (stop this cluster; if it is the right one, start it with --take-over)"
    }
    let doubt = regionNames.compactMap { Files.text(archiveDoubtPath(of: $0)) }.first.map {
      "nothing is backed up: \($0)"
    }
    let restore = "a restore is not finished (if none runs, run: \(command("restore")))"
    return [
      .problem("archive-owner", refusal), .problem("archive-identity", doubt),
      .problem("restore", Files.exists(restoreMarkPath) ? restore : nil),
      .warning("trial", isTrial ? Self.trialNotice : nil),
    ]
  }

  private var regionNames: [String] {
    (try? ClusterState.load(self)).flatMap { ClusterShape($0.shape) }?.regions.map(\.name) ?? []
  }
}
