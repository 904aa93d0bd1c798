internal import Environment
internal import OS
internal import ObjectStores
internal import Restoring
internal import Settings
internal import Supervisor
internal import Topology

/// Puts back what the cluster's folder must hold before the restored regions start: shape, keys and audit trails. Blocks.
struct FolderRestore: Sendable {
  private let folder: DataFolder
  private let topology: Topology
  private let regions: [Topology.Region]
  private let former: ClusterState?
  /// By region.
  private var records: [String: RegionRecord] = [:]
  private var damage: [String: String] = [:]

  /// Only reads.
  init(_ folder: DataFolder, _ topology: Topology, regions names: [String], timeMs: Int?) throws {
    self.folder = folder
    former = try ClusterState.load(folder)
    self.topology = topology.fitted(to: former)
    regions = self.topology.regions.filter { names.contains($0.name) }
    for name in names {
      guard let archive = topology.archive(of: name, in: folder)?.claimed(by: nil) else { continue }
      do {
        records[name] = try RegionRecord.newest(in: openArchive(archive), foundedBy: timeMs)
      } catch let error as ObjectStoreError where error.kind == .damaged {
        damage[name] = error.description
      }
    }
  }

  private var isWhole: Bool { regions.count == topology.regions.count }
  private var firstRecord: RegionRecord? { regions.compactMap { records[$0.name] }.first }
  /// Whether the folder is new, or holds another cluster than the archived one.
  private var isOther: Bool { firstRecord?.foundedMs != former?.foundedMs }

  /// Whether the lost cluster had `backup: true`.
  var wasBackedUp: Bool { firstRecord?.backsUp ?? topology.backsUp }

  var protections: [Protection] { records.values.flatMap(\.knownProtections) }

  /// Whether the lost cluster is known to have had no table with recovery or a backup.
  var hadNoTables: Bool { records.count == regions.count && records.values.allSatisfy { $0.backsUp && !$0.hasTables } }

  /// The regions are founded with the shape that they had grown to, so no replica has to move.
  ///
  /// - Parameter claimsPorts: whether clients expect the services where the lost cluster had them.
  func writeState(claimsPorts: Bool) throws(CommandError) -> [StoreOutcome] {
    var state =
      former ?? ClusterState(cluster: "", topology: topology.source, shape: topology.shape, ports: [], isLoaded: false)
    if former == nil { state.locateTopology(after: nil) }
    state.notePaths(of: topology, after: former)
    let outcomes = regions.map { restoreShape(of: $0, in: &state) }
    // A node of the old cluster must not join the new one (TRAPS 41). The ports stay, so clients find it.
    if isWhole { state.cluster = Recovery.mintClusterID() }
    if claimsPorts, isWhole, isOther, let claims = firstRecord?.portClaims { state.portClaims = claims }
    // The state vouches for the folders that the restore fills. The supervisor chooses their ports.
    for name in topology.following(state).processNames where isWhole && state.ports(of: name) == nil {
      try folder.checkVacant(name)
      state.ports.append((name: name, ports: ClusterState.Ports(listen: 0, admin: 0)))
    }
    try state.save(folder)
    return outcomes
  }

  func writeFiles() throws -> [StoreOutcome] {
    var outcomes = isWhole ? try restoreKeys() : []
    for region in regions {
      guard let archive = topology.archive(of: region.name, in: folder) else { continue }
      let chains = records[region.name]?.chains ?? []
      let audit = AuditRestore(
        folder: folder, region: region, archive: archive, isAudited: topology.audits, expected: chains)
      outcomes += try audit.run()
      if records[region.name]?.backsUp == true { try DefaultRecovery(region, in: folder).noteDone() }
    }
    return outcomes
  }

  private func restoreShape(of region: Topology.Region, in state: inout ClusterState) -> StoreOutcome {
    let record = records[region.name]
    if let record, record.hasGrown {
      let own = topology.following(state).regions.first { $0.name == region.name }?.nodes ?? []
      let taken = Set(topology.following(state).processNames).subtracting(own)
      let areFree = record.shape.nodes.allSatisfy { ProcessName.isValid($0.name) && !taken.contains($0.name) }
      // The cluster's own folder knows its nodes best, and running regions know them too.
      let takesNodes = isWhole && record.cluster != state.cluster && areFree
      state.change(region) { $0.grow(to: record.shape, withNodes: takesNodes) }
    }
    if state.founding(of: region).replication ?? 1 > state.founding(of: region).replicationMax {
      state.change(region) { $0.replication = $0.replicationMax }
    }
    let shape = state.founding(of: region)
    let text = "\(region.name) has \(shape.text)"
    guard let record else {
      let cause = damage[region.name] ?? "the archive does not tell if it had more"
      return StoreOutcome("shape", damage[region.name] == nil ? .notCovered : .failed, "\(text); \(cause)")
    }
    return StoreOutcome(
      "shape", .restored, shape.text == record.shape.text ? text : "\(text), but had \(record.shape.text)")
  }

  private func restoreKeys() throws -> [StoreOutcome] {
    let keyFolder = KeyFolder(of: folder)
    if Files.names(in: keyFolder.path) == ["master.key"] { try keyFolder.adopt() }
    var outcomes: [StoreOutcome] = []
    var keys: ClusterKeys?
    do { keys = try firstRecord?.keys.map { try ClusterKeys($0, for: folder) } } catch {
      let advice =
        "their key ring needs the lost cluster's keys.d/master.key. Put that into \(keyFolder.path), and restore again "
        + "with --discard-nodes --time \(BackupTime(milliseconds: EpochTime.nowMs - 1).exact)"
      if isOther || !Files.exists(keyFolder.ringPath) { outcomes.append(StoreOutcome("users", .failed, advice)) }
    }
    try keys?.putBackUsers(in: folder, topology, replaces: isOther)
    let certificates = CertificateFolder(of: folder)
    let isLost = !Files.exists(certificates.bundlePath)
    if topology.requiresTLS, isLost || isOther, let keys, keys.hasAuthority {
      try keys.putBackAuthority(in: certificates)
      outcomes.append(StoreOutcome("certificates", .restored, "clients keep their authority"))
    } else if topology.requiresTLS, isLost {
      outcomes.append(StoreOutcome("certificates", .notCovered, "clients need the new \(certificates.bundlePath)"))
    }
    // From here on, this cluster replaces the record. So it must have the record's keys.
    if let firstRecord, var state = try ClusterState.load(folder) {
      let lacksKeys = keys?.areKept(by: topology) == false || outcomes.contains { $0.status == .failed }
      state.foundedMs = lacksKeys ? nil : firstRecord.foundedMs
      try state.save(folder)
    }
    return outcomes
  }
}
