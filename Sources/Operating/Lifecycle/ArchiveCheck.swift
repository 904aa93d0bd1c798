internal import Items
internal import Losses
internal import OS
internal import ObjectStores
internal import Restoring
internal import Settings
internal import Topology

/// Reads the archives before a restore changes anything, and refuses a restore that they cannot serve.
struct ArchiveCheck {
  private static let advice = "nothing was changed. If a node still has its data, see: gantry cluster salvage --help"

  let folder: DataFolder
  let topology: Topology
  let recovery: TableRecovery
  let read: ClusterRestore.ArchiveReader

  /// Returns the archived tables that will not come back.
  func run(_ scope: RestoreScope) throws(CommandError) -> [Loss] {
    var copies: [ArchivedCopy] = []
    var empty: [(region: String, archive: ArchiveSettings)] = []
    for region in scope.renewed.map(\.name) {
      guard let archive = topology.archive(of: region, in: folder)?.claimed(by: nil) else {
        throw CommandError("\(region) has `archive: off`, so there is nothing to restore from; \(Self.advice)")
      }
      if folder.isTrial, archive.origin == nil {
        throw CommandError("the topology names no archive for \(region); name the real cluster's folder with --from")
      }
      do { copies += ArchivedCopy.all(in: try JSONValue(parsing: read(archive, region)), of: region) } catch {
        throw CommandError("the archive of \(region) cannot be read: \(error); \(Self.advice)")
      }
      if copies.last?.region != region { empty.append((region, archive)) }
    }
    if copies.isEmpty, scope.isWhole, !recovery.hadNoTables {
      let places = empty.map { ($0.archive.origin ?? $0.archive).description }.joined(separator: ", ")
      throw CommandError(
        "there is no archive with an intact table in \(places). \(ArchiveOwnership.mountAdvice) "
          + "Do not run up, which would start an empty cluster; \(Self.advice)")
    }
    if recovery.needsArchive, let (region, archive) = empty.first(where: { !isUnused($0.archive) }) {
      throw TableRecovery.noArchive(of: [region], at: (archive.origin ?? archive).description)
    }
    let chosen = recovery.choose(among: copies)
    let omitted = OmittedTable.all(among: copies, chosen: chosen, at: recovery.time)
    if chosen.isEmpty, omitted.contains(where: { $0.reason == OmittedTable.onlyLater }) {
      throw CommandError(
        "no table can be restored to that time, and nothing was changed; repeat the command with a later --time, or without it"
      )
    }
    return omitted.map { Loss(.forget, "the table \($0.table) in \($0.region): \($0.reason)", .named) }
  }

  /// Whether the region never had a backup. A disk that is not mounted looks the same, unless the folder above tells.
  private func isUnused(_ archive: ArchiveSettings) -> Bool {
    if let record = try? RegionRecord.newest(in: openArchive(archive)) { return !record.hasTables }
    guard case .folder(let path) = (archive.origin ?? archive).place, let slash = path.lastIndex(of: "/") else {
      return false
    }
    let (parent, name) = (String(path[..<slash]), String(path[slash...].dropFirst()))
    if parent == folder.archivePath, !Files.names(in: folder.path).contains(where: { "\(folder.path)/\($0)" == parent })
    {
      return true
    }
    let names = Files.names(in: parent)
    return !names.contains(name) && topology.regions.contains { names.contains($0.name) }
  }
}
