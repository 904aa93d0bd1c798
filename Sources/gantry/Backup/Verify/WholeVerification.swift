internal import Admin
internal import Client
internal import KeyRings
internal import Lifecycle
internal import OS
internal import Restoring
internal import Settings
internal import Supervisor
internal import Topology

/// `gantry backup verify` for a whole cluster. It reads with only the archive and the master key.
///
/// A running cluster first archives what it has acknowledged, and tells which tables and backups must be there.
struct WholeVerification: Sendable {
  private let folder: DataFolder
  private let topology: Topology
  private let regions: [String]
  private let isRunning: Bool
  /// The cluster in the default folder may have nothing to do with a given topology.
  private let isUnrelated: Bool
  /// False for a cluster that runs without its own PostgreSQL.
  private let mayHavePostgres: Bool
  /// Nil: the cluster's own.
  private let masterKey: MasterKeySource?

  init(data: String?, topology file: String?, region: String?, masterKey: MasterKeySource?) throws {
    let path = data ?? DataFolder.defaultPath
    let folder = try DataFolder(removed: path) ?? DataFolder(existing: path)
    guard let source = try file ?? ClusterState.load(folder)?.lastTopology else {
      throw CommandError("there is no cluster in \(path); give its --data, or the --topology that names the archive")
    }
    self.folder = folder
    self.masterKey = masterKey
    let isUnrelated = file != nil && data == nil
    self.isUnrelated = isUnrelated
    topology = try Topology.load(source, for: isUnrelated ? nil : folder).confined(to: folder)
    let processes = isUnrelated ? [] : try ClusterDescription.load(folder)?.processes ?? []
    isRunning = processes.contains { $0.state(in: folder) != .down }
    mayHavePostgres = processes.isEmpty || processes.contains { $0.role.isOfPostgres }
    let names = topology.regions.map(\.name)
    regions = names.filter { region == nil || $0 == region }
    if regions.isEmpty { throw CommandError("the cluster's regions are \(names.joined(separator: ", "))", exitCode: 2) }
  }

  func run() async -> VerifiedStores {
    var report = VerifiedStores()
    var expected: [String: ExpectedBackups] = [:]
    let doubts = await surveyFailures().filter { $0.outcome.store == "archive" }
    guard doubts.isEmpty else {
      for doubt in doubts { report.add([doubt.outcome], in: doubt.region) }
      return report
    }
    if isRunning {
      var failures: [String] = []
      for region in regions {
        do { expected[region] = try await ask(region) } catch { failures.append("\(region) does not answer: \(error)") }
      }
      Terminal.note("archiving the last writes")
      failures += await FinalArchiving(folder, progress: { Terminal.note($0) }).flush()
      do { try await BackgroundThread.run { try ErasureList.archive(in: folder) } } catch {
        failures.append("the list of erasures is not archived: \(error)")
      }
      report.add(failures.map { StoreOutcome("archiving", .failed, $0) }, in: nil)
      report.isFlushed = failures.isEmpty
    }
    for region in regions {
      guard let archive = archive(of: region) else {
        report.add([StoreOutcome("archive", .notCovered, "it is off, so no store has a backup")], in: region)
        continue
      }
      Terminal.note("reading \(archive)")
      report.add(await BackgroundThread.run { [expected] in read(archive, of: region, expected[region]) }, in: region)
    }
    // A running cluster may have stored them again by now.
    for failure in await surveyFailures() { report.add([failure.outcome], in: failure.region) }
    report.warnings = warnings
    return report
  }

  private func surveyFailures() async -> [(region: String, outcome: StoreOutcome)] {
    await BackgroundThread.run {
      regions.flatMap { region -> [(region: String, outcome: StoreOutcome)] in
        guard let archive = archive(of: region) else { return [] }
        let claimed = archive.claimed(by: isUnrelated ? nil : folder.claimant(of: region))
        return attempt("archive") { try ArchiveSurvey(claimed, of: region).failures(in: folder) }.map { (region, $0) }
      }
    }
  }

  private func ask(_ region: String) async throws -> ExpectedBackups {
    let target = try UsersClient(of: folder, region: region)
    return try await HTTPClient.during { http in
      try await ExpectedBackups(BackupClient(target, http: http) { Terminal.note($0) })
    }
  }

  private func archive(of region: String) -> ArchiveSettings? {
    var archive = topology.archive(of: region, in: folder)
    // The topology's paths may be relative to the folder in which the cluster was started.
    if isRunning, let node = folder.lastSettings.first(where: { $0.settings.region == region }) {
      archive = node.settings.archive
    }
    if let masterKey { archive?.encryption = masterKey }
    return archive?.claimed(by: nil)
  }

  private func read(_ archive: ArchiveSettings, of name: String, _ expected: ExpectedBackups?) -> [StoreOutcome] {
    let isFirst = name == topology.regions[0].name
    var outcomes = attempt("tables") {
      let region = try RegionVerification(archive, region: name, expected: expected)
      let required = topology.tables.filter { isFirst && $0.definition.recoveryDays != nil }.map(\.name)
      var outcomes =
        try region.tables(required: required) + attempt("backups") { try region.backups(dataFlag: dataFlag) }
      if topology.authentication.isRequired {
        outcomes += attempt("users") {
          let ring = try ClusterBackup.usersRing(in: archive) { try MasterKeys(archive.encryption ?? ownKey) }
          return [try region.users(sealedBy: ring)]
        }
      }
      if isFirst {
        outcomes += attempt("documents") {
          try DocumentVerification(topology, archive)?.run(region, dataFlag: dataFlag) ?? []
        }
      }
      return outcomes
    }
    outcomes += ClusterBackup.verify(archive, isExpected: topology.backsUp)
    if topology.audits, !outcomes.contains(where: { $0.store == "audit" }) {
      outcomes.append(StoreOutcome("audit", topology.backsUp ? .failed : .notCovered, "the archive has no trail"))
    }
    if let erasures = ErasureReplay.verify(archive) { outcomes.append(erasures) }
    guard isFirst else { return outcomes }
    if !mayHavePostgres, topology.postgres != nil {
      return outcomes + [StoreOutcome("postgres", .notCovered, "the cluster was started without its own server")]
    }
    if let postgres = PostgresArchive(archive).verify(for: topology) { outcomes.append(postgres) }
    return outcomes
  }

  /// One store that fails does not hide the others.
  private func attempt(_ store: String, _ check: () throws -> [StoreOutcome]) -> [StoreOutcome] {
    do { return try check() } catch { return [StoreOutcome(store, .failed, "\(error)")] }
  }

  private var dataFlag: String { isUnrelated ? "" : folder.dataFlag }

  /// The master key of the users in a cluster without encryption.
  private var ownKey: MasterKeySource { .file(KeyFolder(of: folder).masterPath) }

  private var warnings: [String] {
    let archives = regions.compactMap(archive)
    var warnings: [String] = []
    if archives.contains(where: folder.holds) {
      warnings.append("the archive lies in the cluster's folder, and would be lost with it; see the setting `archive`")
    }
    let master = archives.first?.encryption ?? (topology.authentication.isRequired ? ownKey : nil)
    if case .file(let key)? = master, key.hasPrefix(folder.path + "/") {
      warnings.append("the master key lies in the cluster's folder; keep a copy of \(key) elsewhere")
    }
    return warnings
  }
}
