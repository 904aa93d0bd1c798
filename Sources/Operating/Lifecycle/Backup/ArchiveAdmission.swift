internal import OS
internal import ObjectStores
internal import Settings
package import Topology

/// Stops a start or a restore if an archive is another one, does not answer, or lacks a store. Calls block.
package struct ArchiveAdmission: Sendable {
  /// What the user has given up by a flag.
  package struct Waivers: Sendable {
    static let restore = "restore"
    /// What `--without` takes.
    package static let allNames = Set(
      Protection.Kind.allCases.map(\.rawValue) + ArchivedStore.allCases.map(\.rawValue) + [restore]
    ).sorted()

    package var names: [String] = []
    /// `--without-archive`.
    package var lacksArchive = false
    /// `--take-over`.
    package var takesOver = false

    package init() {}
  }

  private static let patienceSeconds = 10

  private let folder: DataFolder
  private let topology: Topology
  private let waivers: Waivers

  package init(_ folder: DataFolder, _ topology: Topology, _ waivers: Waivers) {
    self.folder = folder
    self.topology = topology
    self.waivers = waivers
  }

  /// For `cluster up`, while the cluster is down.
  package func admitStart(progress: @escaping @Sendable (String) -> Void) throws {
    try topology.requireKeptProtections(in: folder, without: waivers.names)
    var surveys: [ArchiveSurvey] = []
    for region in topology.regions.map(\.name) {
      let mayLackArchive = waivers.lacksArchive && !topology.hasEmptyNodes(of: region, in: folder)
      let expectsUse = !waivers.takesOver && hasEarlierBackup(of: region)
      do { surveys += try survey(region, expectsUse: expectsUse).map { [$0] } ?? [] } catch {
        guard mayLackArchive else { throw CommandError.refusal("\(error)", adviceForUnreachedArchive(of: region)) }
      }
    }
    for survey in surveys { try requireNoDoubt(survey) }
    let trusted = surveys.filter { $0.doubt == nil || takesOther($0) }
    let regions = trusted.map(\.region)
    let owners = OwnerCheck(folder, topology, regions: regions, takesOver: waivers.takesOver, progress: progress)
    if !waivers.takesOver { try owners.requireNoOther() }
    // A trial writes nothing to the real archive, so its start can do no harm there.
    for survey in trusted where !folder.isTrial {
      try requireStores(survey)
      try requireFinishedRestore(survey)
      try requireNodes(survey)
    }
    if waivers.takesOver { try owners.takeForStart() }
    try UnfinishedRestore.end(for: regions, topology, in: folder)
    for region in regions { try Files.removeTree(folder.archiveDoubtPath(of: region)) }
    try applyWaivers()
  }

  /// Changes nothing.
  func admitRestore(of regions: [String]) throws -> [ArchiveSurvey] {
    let surveys = try regions.compactMap { region in
      do { return try survey(region) } catch {
        throw CommandError.refusal("\(error)", "If a node still has its data, see: gantry cluster salvage --help")
      }
    }
    for survey in surveys {
      let isGivenUp = waivers.lacksArchive && !survey.holdsData
      if let doubt = survey.doubt, !isGivenUp, !takesOther(survey) {
        let advice = survey.holdsData ? Self.adviceToReplace(folder, topology.source) : Self.lostRegionAdvice
        throw CommandError.refusal(doubt.cause, ArchiveOwnership.mountAdvice, advice)
      }
      try requireStores(survey)
    }
    return surveys
  }

  /// For a cluster that has started empty while the archive of the real one was not mounted.
  package static func adviceToReplace(_ folder: DataFolder, _ topology: String) -> String {
    let words = "restore --take-over --discard-nodes --topology \(ShellWord.quoted(topology))"
    return "To replace this cluster by the one that is backed up there, run:\n    \(folder.command(words))"
  }

  func applyWaivers() throws(CommandError) {
    guard waivers.names.contains(Protection.Kind.authentication.rawValue) else { return }
    try KeyFolder(of: folder).waiveAuthentication()
  }

  private static let serveAdvice = "\(ArchiveOwnership.mountAdvice)\n  To serve without backups, add --without-archive."
  private static let lostRegionAdvice = "To get only the global tables back, add --without-archive."

  /// Nil with `archive: off`.
  private func survey(_ region: String, expectsUse: Bool = false) throws(CommandError) -> ArchiveSurvey? {
    guard let archive = topology.archive(of: region, in: folder) else { return nil }
    let result = BackgroundThread.result(within: .seconds(Self.patienceSeconds)) {
      Result { try ArchiveSurvey(archive, of: region, expectsUse: expectsUse) }
    }
    switch result {
    case .success(let survey): return survey
    case .failure(let error): throw CommandError("the archive of \(region) cannot be read: \(error)")
    case nil: throw CommandError("the archive \(archive) does not answer within \(Self.patienceSeconds) s")
    }
  }

  /// An empty place is never taken over, because a disk that is not mounted looks the same.
  private func takesOther(_ survey: ArchiveSurvey) -> Bool { waivers.takesOver && survey.holdsData }

  /// A cluster of an earlier release remembers no archive. With `backup: true` it has written to one all the same.
  private func hasEarlierBackup(of region: String) -> Bool {
    guard folder.backsUp, !folder.remembersArchive(of: region) else { return false }
    return (try? ClusterState.load(folder))?.isLoaded == true
  }

  private func requireNoDoubt(_ survey: ArchiveSurvey) throws(CommandError) {
    guard let doubt = survey.doubt else { return }
    switch doubt {
    case .identity:
      if takesOther(survey) || waivers.lacksArchive { return }
      throw .refusal(doubt.cause, survey.holdsData ? adviceForOtherArchive(of: survey.region) : adviceForEmptyPlace)
    case .unused:
      // `--without-archive` does not waive this. Nodes that remember no archive would begin one on the mount point.
      throw .refusal(doubt.cause, "\(ArchiveOwnership.mountAdvice) To begin a new archive there, add --take-over.")
    }
  }

  private func adviceForUnreachedArchive(of region: String) -> String {
    guard topology.hasEmptyNodes(of: region, in: folder) else { return Self.serveAdvice }
    return "\(ArchiveOwnership.mountAdvice) The nodes have no data, so they start only if the archive is known to "
      + "be empty."
  }

  private func adviceForOtherArchive(of region: String) -> String {
    "\(adviceForUnreachedArchive(of: region)) \(Self.adviceToReplace(folder, topology.source))"
  }

  private var adviceForEmptyPlace: String {
    "\(Self.serveAdvice) If the archive is lost, then run:\n    gantry backup adopt\(folder.dataFlag)"
  }

  private func requireStores(_ survey: ArchiveSurvey) throws(CommandError) {
    let lacking = survey.lacking.filter { !waivers.names.contains($0.rawValue) }
    guard !lacking.isEmpty else { return }
    let flags = lacking.map { "--without \($0)" }.joined(separator: " ")
    throw CommandError.refusal(
      "the archive \(survey.place) lacks \(lacking.map(\.prefix).joined(separator: ", ")), which it had",
      "Put that back. If it is lost, add: \(flags)")
  }

  private func requireFinishedRestore(_ survey: ArchiveSurvey) throws(CommandError) {
    guard let restore = survey.unfinished, !waivers.takesOver, !waivers.names.contains(Waivers.restore) else { return }
    var words = "restore --topology \(ShellWord.quoted(topology.source))\(restore.timeFlag)"
    if restore.step == .emptying { words += " --discard-nodes" }
    throw CommandError.refusal(
      "a restore of \(survey.region) is not finished",
      "To finish it, run:\n    \(folder.command(words))\n  To serve what it has restored, add: --without restore")
  }

  /// The new, empty tables would be the newest in the archive.
  private func requireNodes(_ survey: ArchiveSurvey) throws(CommandError) {
    guard survey.holdsData, !waivers.takesOver else { return }
    guard topology.hasEmptyNodes(of: survey.region, in: folder) else { return }
    throw CommandError.refusal(
      "the nodes have no data, but \(survey.place) holds the backup of a cluster",
      """
      To bring that cluster back, run:
          \(folder.command("restore --topology \(ShellWord.quoted(topology.source))"))
        To start empty, name another 'archive', or add --take-over. The new tables then hide the old ones from a restore.
      """)
  }
}
