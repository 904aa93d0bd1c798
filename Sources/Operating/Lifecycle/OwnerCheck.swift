internal import Environment
internal import Losses
internal import OS
internal import ObjectStores
internal import Settings
internal import Supervisor
internal import Topology

/// Keeps a start or a restore away from archives that belong to another cluster. Calls block.
struct OwnerCheck: Sendable {
  private let folder: DataFolder
  private let topology: Topology
  private let archives: [(region: String, ownership: ArchiveOwnership)]
  private let getsNewID: Bool
  private let takesOver: Bool
  private let progress: @Sendable (String) -> Void

  init(
    _ folder: DataFolder, _ topology: Topology, regions: [String], getsNewID: Bool = false, takesOver: Bool,
    progress: @escaping @Sendable (String) -> Void
  ) {
    self.folder = folder
    self.getsNewID = getsNewID
    self.takesOver = takesOver
    self.progress = progress
    self.topology = topology
    archives = regions.compactMap { region in
      guard var archive = topology.archive(of: region, in: folder) else { return nil }
      archive.claimant = archive.claimant ?? ArchiveClaimant(cluster: "", folder: folder.path, region: region)
      return ArchiveOwnership(archive).map { (region: region, ownership: $0) }
    }
  }

  func takeForStart() throws(CommandError) {
    try take()
    try PostgresArchive.supersede(by: folder, topology)
  }

  /// For a restore, before its first change. Returns what `--take-over` takes from other clusters.
  func losses() throws(CommandError) -> [Loss] {
    guard takesOver else {
      try requireNoOther()
      return []
    }
    return try verdicts().compactMap(Self.obstacle).map {
      Loss(.overwrite, "the archive's owner, although \($0)", .named)
    }
  }

  /// It also adopts an archive that the cluster does not remember. ``ArchiveAdmission`` has allowed that.
  func take(keepsID: Bool = false) throws(CommandError) {
    let mayRun = try verdicts().contains { Self.obstacle($0) != nil }
    for (region, ownership) in archives {
      do {
        try ownership.adopt()
        try ownership.take(getsNewID: getsNewID && !keepsID)
      } catch {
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

  func requireNoOther() throws(CommandError) {
    var isTold = false
    while true {
      let verdicts = try self.verdicts()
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
