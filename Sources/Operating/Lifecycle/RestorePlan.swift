internal import Admin
internal import Client
internal import DocumentKit
internal import Losses
internal import OS
internal import Restoring
internal import Supervisor
internal import Topology

/// What a restore will do and give up. Making it changes nothing.
struct RestorePlan: Sendable {
  let topology: Topology
  let scope: RestoreScope
  /// Of the restored regions.
  let names: [String]
  /// Whether the supervisor stays, with the regions that serve.
  let keepsRunning: Bool
  let owners: OwnerCheck
  let postgres: PostgresRestore
  /// Whether this run or an interrupted one restores PostgreSQL.
  let renewsPostgres: Bool
  let admission: ArchiveAdmission
  /// The regions whose archive holds data. The others' stay empty, which tells that they never had a backup.
  let archivedNames: [String]
  /// It is made before the triggers' state changes.
  let triggers: TriggerGaps
  /// Whether the regions start with empty nodes. Otherwise they only get what they lack.
  let isNew: Bool
  let recovery: TableRecovery
  private(set) var losses: [Loss]

  var hasServices: Bool { names.contains(topology.regions[0].name) }

  init(_ restore: ClusterRestore, _ topology: Topology) async throws {
    let folder = restore.folder
    let discards = restore.discardsNodes
    let scope = try RestoreScope(folder, topology, named: restore.regions, discardsNodes: discards, restore.readCopies)
    let names = scope.renewed.map(\.name)
    let nodes = await Self.nodes(in: scope, restore)
    self.topology = topology
    self.scope = scope
    self.names = names
    keepsRunning = nodes == .serving || !scope.isWhole && folder.isLocked()
    triggers = TriggerGaps(topology, in: folder).only(in: names)
    try Self.checkFolder(folder, topology, keepsRunning: keepsRunning)

    let admission = ArchiveAdmission(folder, topology, restore.waivers)
    let surveys = try await BackgroundThread.run { try admission.admitRestore(of: names) }
    self.admission = admission
    archivedNames = surveys.filter(\.holdsData).map(\.region)
    owners = OwnerCheck(
      folder, topology, regions: names, getsNewID: nodes != .serving && scope.isWhole,
      takesOver: restore.waivers.takesOver, progress: restore.progress)
    losses = try await BackgroundThread.run { [owners] in try owners.losses() }

    let course = try RestoreCourse(restore, nodes: nodes, surveys: surveys)
    let timeMs = course.time?.milliseconds
    let archived = try await BackgroundThread.run {
      try FolderRestore(folder, topology, regions: names, timeMs: timeMs)
    }
    if !keepsRunning {
      try topology.requireKeptProtections(in: folder, archived: archived.protections, without: restore.waivers.names)
    }

    let goesBack = course.takesAllStoresBack && names.contains(topology.regions[0].name)
    postgres = try await BackgroundThread.run {
      try PostgresRestore(folder, topology, timeMs: timeMs, goesBack: goesBack)
    }
    renewsPostgres = postgres.isNeeded || course.unfinished?.hasPostgres == true
    isNew = try course.emptiesNodes(needsPostgres: postgres.isNeeded)

    var recovery = restore.recovery
    recovery.time = course.time
    recovery.dataFlag = folder.dataFlag
    recovery.wasBackedUp = archived.wasBackedUp
    recovery.hadNoTables = archived.hadNoTables
    let omitted = try await Self.checkArchive(restore, topology, scope, recovery)
    if restore.readArchive != nil || recovery.hadNoTables { recovery.needsArchive = false }
    self.recovery = recovery

    if isNew { losses += await BackgroundThread.run { scope.losses(comparing: restore.compareSources) } }
    if discards {
      losses += await Self.unsavedTables(of: folder, in: names, hasReplicas: topology.regions.count > 1) + omitted
    }
    losses += PostgresRecovery.losses(of: postgres, isAccepted: discards)
  }

  private static func nodes(in scope: RestoreScope, _ restore: ClusterRestore) async -> RestoreCourse.Nodes {
    if restore.discardsNodes || scope.renewed.allSatisfy(\.holders.isEmpty) { return .unusable }
    if await isServing(scope.renewed.map(\.name), restore) { return .serving }
    let areIntact = scope.renewed.allSatisfy { !$0.isLost && !$0.hasLostShard }
    return areIntact && !restore.folder.isLocked() ? .stopped : .unusable
  }

  private static func checkFolder(_ folder: DataFolder, _ topology: Topology, keepsRunning: Bool) throws {
    if keepsRunning {
      try TopologyDrift(topology: topology, folder: folder).requireProtections(try .ofRunning(folder))
    } else {
      try folder.checkNames(for: topology)
    }
    try PostgresBackup.require(for: topology, folder)
  }

  private static func checkArchive(
    _ restore: ClusterRestore, _ topology: Topology, _ scope: RestoreScope, _ recovery: TableRecovery
  ) async throws -> [Loss] {
    guard let read = restore.readArchive else { return [] }
    restore.progress("checking the archive")
    let check = ArchiveCheck(folder: restore.folder, topology: topology, recovery: recovery, read: read)
    return try await BackgroundThread.run { try check.run(scope) }
  }

  /// Only running nodes can tell of them.
  private static func unsavedTables(of folder: DataFolder, in regions: [String], hasReplicas: Bool) async -> [Loss] {
    guard let status = try? await StatusReader(folder).read(checksums: false) else { return [] }
    let catalogues = folder.documents.map(\.settings.table)
    let exception = hasReplicas ? ", unless another region has a replica" : ""
    return status.backups.filter { $0.isMissing && regions.contains($0.region) }.map {
      let documents = catalogues.contains($0.table) ? "all documents with " : ""
      return Loss(.forget, "\(documents)the table \($0.table) in \($0.region), which has no backup\(exception)", .named)
    }
  }

  private static func isServing(_ names: [String], _ restore: ClusterRestore) async -> Bool {
    await HTTPClient.during { http in
      guard let regions: [BackupClient] = try? restore.clients(http) else { return false }
      for region in regions where names.contains(region.client.region) {
        let once: DynamoClient = DynamoClient(
          endpoints: region.client.endpoints, region: region.client.region, http: http, retries: .none)
        do throws(CallError) { _ = try await once.call("ListTables", body: Array("{}".utf8)) } catch {
          if error.isTransient { return false }
        }
      }
      return true
    }
  }
}
