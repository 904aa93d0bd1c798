internal import AuditFiles
internal import Environment
internal import Glibc
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

/// Gives the coordinators of a stopped region their audit trails back, and records each gap in the trail itself. Blocks.
struct AuditRestore {
  let folder: DataFolder
  let region: Topology.Region
  let archive: ArchiveSettings
  let isAudited: Bool
  /// The chains that the archive must have.
  let expected: [String]

  func run() throws -> [StoreOutcome] {
    var trails = try ArchivedTrail.all(in: openArchive(archive))
    var outcomes: [StoreOutcome] = []
    for coordinator in region.coordinators where isAudited {
      outcomes.append(try restore(coordinator.name, from: &trails))
    }
    // No coordinator continues these, so the nodes will have no anchors for them.
    for trail in trails {
      let path = "\(folder.auditPath(of: region.coordinators[0].name))-\(trail.chain)-\(trail.id)"
      var outcome = Files.exists(path) ? StoreOutcome("audit", .kept, trail.chain) : try fill(path, trail.chain, trail)
      outcome.detail +=
        ", an earlier trail: gantry audit list --offline --folder \(ShellWord.quoted(path))\(folder.dataFlag)"
      outcomes.append(outcome)
    }
    return outcomes
  }

  private func restore(_ coordinator: String, from trails: inout [ArchivedTrail]) throws -> StoreOutcome {
    let chain = "\(coordinator)@\(region.name)"
    let path = folder.auditPath(of: coordinator)
    let continued = try trails.lastIndex {
      try $0.chain == chain && $0.isContinued(in: path, master: archive.encryption)
    }
    let trail = (continued ?? trails.lastIndex { $0.chain == chain }).map { trails.remove(at: $0) }
    let hasFiles = Files.names(in: path).contains { $0.hasSuffix(".audit") }
    if continued != nil || hasFiles && trail == nil { return StoreOutcome("audit", .kept, chain) }
    let aside = "\(path).discarded-\(EpochTime.nowMs)"
    if Files.status(path) != nil { try move(path, to: aside) }
    var outcome = try fill(path, chain, trail)
    if hasFiles { outcome.detail += "; the files that did not continue it are in \(aside)" }
    return outcome
  }

  /// The folder appears in one step, so an interrupted restore leaves nothing that passes for a whole trail.
  private func fill(_ path: String, _ chain: String, _ trail: ArchivedTrail?) throws -> StoreOutcome {
    let unfinished = path + Files.unfinishedMark
    try Files.removeTree(unfinished)
    try Files.makeFolder(unfinished)
    let reading = try trail?.read(into: unfinished, master: archive.encryption)
    try AuditFolder(unfinished).recordGap(in: chain, master: archive.encryption, atMs: EpochTime.nowMs)
    try move(unfinished, to: path)
    if let reading {
      let status: StoreOutcome.Status = reading.damage == nil ? .restored : .failed
      return StoreOutcome("audit", status, reading.damage ?? chain, timeMs: reading.timeMs)
    }
    if expected.contains(chain) { return StoreOutcome("audit", .failed, "the archive lacks the trail of \(chain)") }
    return StoreOutcome("audit", .notCovered, "earlier entries of \(chain) are lost; only 'backup: true' archives them")
  }

  private func move(_ path: String, to target: String) throws(CommandError) {
    guard rename(path, target) == 0 else { throw .system("cannot rename \(path)", errno) }
    try Files.syncNames(in: target + "/..")
  }
}
