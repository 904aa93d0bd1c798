internal import Environment
internal import Losses
package import OS
internal import ObjectStores
internal import Settings
internal import Supervisor
package import Topology

/// Keeps a start or a restore away from archives that belong to another cluster. Calls block.
package struct OwnerCheck: Sendable {
  /// A cluster serves without its archive, so a start waits no longer for it. The nodes check again before they write.
  private static let startPatience = Duration.seconds(5)

  private let folder: DataFolder
  private let topology: Topology
  private let archives: [(region: String, ownership: ArchiveOwnership)]
  private let getsNewID: Bool
  private let takesOver: Bool
  private let progress: @Sendable (String) -> Void

  /// - Parameter regions: nil: all.
  package init(
    _ folder: DataFolder, _ topology: Topology, regions: [String]? = nil, getsNewID: Bool = false, takesOver: Bool,
    progress: @escaping @Sendable (String) -> Void
  ) {
    self.folder = folder
    self.getsNewID = getsNewID
    self.takesOver = takesOver
    self.progress = progress
    self.topology = topology
    archives = (regions ?? topology.regions.map(\.name)).compactMap { region in
      guard var archive = topology.archive(of: region, in: folder) else { return nil }
      archive.claimant = archive.claimant ?? ArchiveClaimant(cluster: "", folder: folder.path)
      return ArchiveOwnership(archive).map { (region: region, ownership: $0) }
    }
  }

  /// For `cluster up`.
  package func admitStart() throws(CommandError) {
    if folder.isLocked() {
      if takesOver { throw CommandError("--take-over needs a new start; first run: \(folder.command("down"))") }
    } else if takesOver {
      try take()
      try PostgresArchive.supersede(by: folder, topology)
    } else {
      try refuse { BackgroundThread.result(within: Self.startPatience) { (try? verdicts()) ?? [] } ?? [] }
      try refuseEmptyStart()
    }
  }

  /// The new, empty tables would be the newest in the archive.
  private func refuseEmptyStart() throws(CommandError) {
    guard topology.backsUp, !folder.isTrial, topology.hasEmptyNodes(in: folder) else { return }
    let places = BackgroundThread.result(within: Self.startPatience) {
      topology.regions.compactMap { topology.archive(of: $0.name, in: folder) }.filter { archive in
        let record = try? RegionRecord.newest(in: openArchive(archive))
        return record?.backsUp == true && record?.hasTables == true
      }.map(\.description)
    }
    guard let place = places?.first else { return }
    throw CommandError(
      """
      the nodes have no data, but \(place) holds the backup of a cluster; nothing was changed.
        To bring that cluster back, run the same command with 'restore' in place of 'up', and without --detach.
        To start empty, name another 'archive', or add --take-over. The new tables then hide the old ones from a restore.
      """)
  }

  /// For a restore, before its first change. Returns what `--take-over` takes from other clusters.
  func losses() throws(CommandError) -> [Loss] {
    guard takesOver else {
      try refuse(verdicts)
      return []
    }
    return try verdicts().compactMap(Self.obstacle).map {
      Loss(.overwrite, "the archive's owner, although \($0)", .named)
    }
  }

  func take(keepsID: Bool = false) throws(CommandError) {
    let mayRun = try verdicts().contains { Self.obstacle($0) != nil }
    for (region, ownership) in archives {
      do { try ownership.take(getsNewID: getsNewID && !keepsID) } catch {
        let failure = "the archive of \(region) cannot be written: \(error)"
        if takesOver { throw CommandError(failure) }
        // A full disk must not hold up a restore. The first write claims the archive.
        progress("warning: \(failure)")
      }
      if !folder.isLocked() { try Files.removeTree(folder.archiveRefusalPath(of: region)) }
    }
    guard mayRun, takesOver else { return }
    progress("taking the archive over; waiting for its former owner to stop writing")
    OwnerHeartbeat.awaitNotice()
  }

  private func refuse(_ look: () throws(CommandError) -> [ArchiveOwnership.Verdict]) throws(CommandError) {
    var isTold = false
    while true {
      let verdicts = try look()
      for case .refused(let reason) in verdicts {
        throw CommandError(
          """
          \(reason); nothing was changed. An archive has one writer.
            To practise a restore, use: gantry cluster restore --trial --topology FILE --data NEW_FOLDER
            For a second cluster, name another 'archive' in its topology.
            If this cluster is to replace the other, stop that one and add --take-over.
          """)
      }
      guard let doubt = verdicts.compactMap(Self.obstacle).first else { return }
      if !isTold { progress("watching the archive for \(ArchiveOwnership.silenceSeconds) s, because \(doubt)") }
      isTold = true
      Pause.milliseconds(500)
    }
  }

  private func verdicts() throws(CommandError) -> [ArchiveOwnership.Verdict] {
    var verdicts: [ArchiveOwnership.Verdict] = []
    for (region, ownership) in archives {
      do { verdicts.append(try ownership.verdict(getsNewID: getsNewID)) } catch {
        throw CommandError("the archive of \(region) cannot be read: \(error); nothing was changed")
      }
    }
    return verdicts
  }

  private static func obstacle(_ verdict: ArchiveOwnership.Verdict) -> String? {
    switch verdict {
    case .own, .free: nil
    case .undecided(let owner): "\(owner) may still run"
    case .refused(let reason): reason
    }
  }
}
