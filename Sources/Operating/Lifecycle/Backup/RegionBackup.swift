internal import Admin
internal import AuditFiles
internal import Bytes
internal import Client
internal import Digests
internal import Environment
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

/// Archives what the nodes of a running region do not: its ``RegionRecord`` and its audit trails.
///
/// Without `backup: true` that is only the shape, and only once a table has had recovery or a backup.
struct RegionBackup: Sendable {
  private let folder: DataFolder
  private let settings: CoordinatorSettings
  private let settingsText: String?
  private let store: any ObjectStore
  private var uploads: [TrailUpload] = []
  private var chains: [String] = []
  private var shape: ClusterState.Members?
  private var hasTables = false
  private var stores: [ArchivedStore] = []
  private var protections: [Protection] = []
  private var storedStamp: UInt64?

  /// Nil if the region has no archive.
  init?(_ region: ClusterDescription.Region, in folder: DataFolder) throws {
    let coordinators = region.processes.filter { $0.role == .coordinator }.map(\.name)
    guard let path = coordinators.first.map(folder.settingsPath) else { return nil }
    settingsText = Files.text(path)
    settings = try CoordinatorSettings.load(path: path)
    guard let archive = settings.archive else { return nil }
    self.folder = folder
    let claimant = ArchiveClaimant(cluster: settings.cluster, folder: folder.path, region: region.name)
    store = openArchive(archive.claimed(by: claimant))
    for name in coordinators where settings.backsUp && settings.audit != nil {
      let chain = "\(name)@\(region.name)"
      chains.append(chain)
      uploads.append(TrailUpload(chain: chain, in: folder.auditPath(of: name), to: store, master: archive.encryption))
    }
  }

  /// A conversion gives a running cluster its master key.
  var isCurrent: Bool { Files.text(folder.settingsPath(of: settings.name)) == settingsText }

  /// - Parameter checksStore: whether to look if the archive was emptied, or has come into use.
  /// - Returns: false if the shape is unknown, because the region has no leader.
  mutating func run(checksStore: Bool, _ http: HTTPClient) async throws -> Bool {
    for (index, upload) in uploads.enumerated() {
      uploads[index] = try await BackgroundThread.run {
        var upload = upload
        try upload.run(checksStore: checksStore)
        return upload
      }
    }
    // This spares the nodes of a cluster without backups all questions.
    guard settings.backsUp || folder.remembersArchive(of: settings.region) else { return true }
    guard let region = try ClusterDescription.load(folder)?.regions.first(where: { $0.name == settings.region }),
      let state = try ClusterState.load(folder)
    else { return false }
    let probe = try RegionProbe(region, in: folder)
    let hadTables = hasTables
    if checksStore || !hasTables { hasTables = await probe.usesArchive(http) ?? hasTables }
    if checksStore || storedStamp == nil || hasTables != hadTables {
      stores = try await BackgroundThread.run { [store] in try ArchivedStore.present(in: store) }
      protections = folder.lastProtections
    }
    shape = await probe.shape(known: shape, http) ?? shape
    guard let shape else { return false }
    try await write(record(of: shape, state), checksStore: checksStore)
    return true
  }

  private func record(of shape: ClusterState.Members, _ state: ClusterState) -> RegionRecord {
    let first = ClusterShape(state.shape)?.regions.first { $0.name == settings.region }
    let isAsFirst =
      shape.nodes.map(\.name) == first?.nodes && shape.shards == first?.shards
      && shape.replication == first?.replication
    return RegionRecord(
      cluster: state.cluster, foundedMs: state.foundedMs ?? 0, shape: shape, hasGrown: !isAsFirst, hasTables: hasTables,
      backsUp: settings.backsUp, chains: chains, portClaims: state.portClaims, protections: protections, stores: stores)
  }

  private mutating func write(_ record: RegionRecord, checksStore: Bool) async throws {
    let keys = settings.backsUp ? ClusterKeys(filesOf: folder, settings) : nil
    let ring = try settings.authentication.ring.flatMap { try Files.read($0.file) } ?? []
    let content = JSONCoding.encode(record) + JSONCoding.encode([keys]) + "\(settings.archive?.encryption != nil)"
    let stamp = Hash64.hash(SHA256.hash(ring + content.utf8))
    guard checksStore || stamp != storedStamp else { return }
    try await BackgroundThread.run { [store, settings] in
      try record.write(to: store, stamp: stamp) { try keys?.stored(settings) }
    }
    storedStamp = stamp
  }
}
