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
      do { surveys += try survey(region).map { [$0] } ?? [] } catch {
        guard mayLackArchive else { throw CommandError.refusal("\(error)", startAdvice(for: region, isLost: false)) }
      }
    }
    try requireIdentities(surveys)
    let trusted = surveys.filter { $0.doubt == nil || takesOther($0) }
    let regions = trusted.map(\.region)
    let owners = OwnerCheck(folder, topology, regions: regions, takesOver: waivers.takesOver, progress: progress)
    if !waivers.takesOver { try owners.requireNoOther() }
    // A trial writes nothing to the real archive, so its start can do no harm there.
    for survey in trusted where !folder.isTrial {
      try requireEarlierBackup(survey)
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
        throw CommandError.refusal(doubt, ArchiveOwnership.mountAdvice, advice)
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

  private static let lostRegionAdvice = "To get only the global tables back, add --without-archive."

  /// Nil with `archive: off`.
  private func survey(_ region: String) throws(CommandError) -> ArchiveSurvey? {
    guard let archive = topology.archive(of: region, in: folder) else { return nil }
    let result = BackgroundThread.result(within: .seconds(Self.patienceSeconds)) {
      Result { try ArchiveSurvey(archive, of: region) }
    }
    switch result {
    case .success(let survey): return survey
    case .failure(let error): throw CommandError("the archive of \(region) cannot be read: \(error)")
    case nil: throw CommandError("the archive \(archive) does not answer within \(Self.patienceSeconds) s")
    }
  }

  /// An empty place is never taken over, because a disk that is not mounted looks the same.
  private func takesOther(_ survey: ArchiveSurvey) -> Bool { waivers.takesOver && survey.holdsData }

  private func requireIdentities(_ surveys: [ArchiveSurvey]) throws(CommandError) {
    for survey in surveys where !takesOther(survey) && !waivers.lacksArchive {
      guard let doubt = survey.doubt else { continue }
      let advice = startAdvice(for: survey.region, isLost: !survey.holdsData)
      throw CommandError.refusal(doubt, survey.holdsData ? "\(advice) \(Self.adviceToReplace(folder, topology.source))" : advice)
    }
  }

  private func startAdvice(for region: String, isLost: Bool) -> String {
    let repair = ArchiveOwnership.mountAdvice
    if !isLost, topology.hasEmptyNodes(of: region, in: folder) {
      return "\(repair) The nodes have no data, so they start only if the archive is known to be empty."
    }
    let serve = "\(repair)\n  To serve without backups, add --without-archive."
    let adopt = "gantry backup adopt\(folder.dataFlag)"
    return isLost ? "\(serve) If the archive is lost, then run:\n    \(adopt)" : serve
  }

  /// A cluster of an earlier release remembers no archive. With `backup: true` it has written to one all the same.
  private func requireEarlierBackup(_ survey: ArchiveSurvey) throws {
    let hasBackedUp = folder.backsUp && (try? ClusterState.load(folder))?.isLoaded == true
    guard hasBackedUp, !folder.remembersArchive(of: survey.region), !waivers.takesOver else { return }
    guard try ArchiveOwnership(survey.archive)?.isUsed() == false else { return }
    throw CommandError.refusal(
      "this cluster has 'backup: true', but \(survey.place) is empty",
      "\(ArchiveOwnership.mountAdvice) To begin a new archive there, add --take-over.")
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
