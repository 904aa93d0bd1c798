public import Catalog
import Environment
import Messages

/// What an expiry has deleted.
public struct ExpiryReport: Equatable, Sendable {
  public var objects: UInt64 = 0
  public var bytes: UInt64 = 0
}

extension Archive {
  /// Deletes the objects that no period, backup or token needs. It is safe beside writers, and can be stopped at any time.
  ///
  /// - Parameters:
  ///   - catalog: as of `nowMs` or later.
  ///   - tokens: of the restore points that are being read.
  ///   - graceMs: younger objects stay: their cut or manifest may be on its way.
  ///   - check: called before each deletion. What it throws ends the work.
  public func expire(
    nowMs: UInt64, catalog: Catalog, keeping tokens: [String] = [], graceMs: UInt64 = 3_600_000,
    check: () throws -> Void = {}
  ) throws -> ExpiryReport {
    try withoutActuallyEscaping(check) { check in
      var expiry: ExpiryRun = ExpiryRun(archive: self, nowMs: nowMs, graceMs: graceMs, catalog: catalog, check: check)
      try expiry.run(keeping: tokens)
      return expiry.report
    }
  }
}

/// One pass over the object store.
private struct ExpiryRun {
  let archive: Archive
  let nowMs: UInt64
  let graceMs: UInt64
  let catalog: Catalog
  let check: () throws -> Void
  var report: ExpiryReport = ExpiryReport()
  var needed: [ArchiveID: NeededObjects] = [:]
  /// The lists of cuts that tokens name.
  var lists: Set<String> = []
  /// The folders for the deletions of tables that have backups.
  var deletions: Set<String> = []

  mutating func run(keeping tokens: [String]) throws {
    try pinBackups()
    for token: String in tokens { try keep(token) }
    for id: ArchiveID in try archive.archives() {
      do { try expire(id) } catch let error as ArchiveError where error.kind == .damaged || error.kind == .newerFormat {
        // Nothing tells what this archive needs, so it stays. The others still expire.
        continue
      }
    }
    guard catalog.tables.contains(where: { $0.createdAtMs + Backup.systemRetentionMs <= nowMs }) else { return }
    try sweepCheckpoints()
    try sweepDeletions()
  }

  /// The note of a deletion matters only beside a backup of that table.
  private mutating func sweepDeletions() throws {
    var listing = Listing(archive, ObjectNames.deletions)
    while let object = try listing.next() {
      if !deletions.contains(where: { object.name.hasPrefix($0) }) { try delete(object) }
    }
  }

  /// Each leader leaves its last one. They stay as long as the archives of a lost cluster.
  private mutating func sweepCheckpoints() throws {
    var listing = Listing(archive, ObjectNames.checkpoints)
    _ = try listing.next()
    while let object = try listing.next() {
      if object.writtenAtMs + Backup.systemRetentionMs < nowMs { try delete(object) }
    }
  }

  /// A listing that lacks a backup of the catalog does not prove that nothing needs its objects.
  private mutating func pinBackups() throws {
    var unseen = catalog.backups.filter { $0.status == .available && $0.expiresAtMs ?? .max >= nowMs }.map(\.id)
    var listing: Listing = Listing(archive, ObjectNames.backups)
    while let object: StoredObject = try listing.next() {
      guard let id: ArchiveID = ObjectNames.archive(ofManifest: object.name) else { continue }
      unseen.removeAll { object.name.hasPrefix(ObjectNames.backup($0)) }
      do {
        let manifest: Manifest = try archive.read(object.name, Manifest.init(from:))
        if manifest.backup.expiresAtMs ?? .max < nowMs, catalog.backup(manifest.backup.id) == nil {
          try delete(object)
          continue
        }
        #if GANTRY_PLANTS
          if Plants.planted == .expiryIgnoresBackups { continue }
        #endif
        needed[id, default: NeededObjects()].pin(manifest.cut)
        deletions.insert(ObjectNames.deletions(of: manifest.backup.table.name))
      } catch let error as ArchiveError where error.kind == .damaged || error.kind == .newerFormat {
        needed[id, default: NeededObjects()].isEverything = true
      }
    }
    guard let missing = unseen.first else { return }
    throw ArchiveError(
      .unavailable, "The archive lacks backup \(missing), so nothing expires. Bring it back, or delete it.")
  }

  /// An incremental export reads on from its first point, so later objects stay too.
  private mutating func keep(_ token: String) throws(ArchiveError) {
    do {
      let point: RestorePoint = try archive.point(token)
      needed[point.archive, default: NeededObjects()].keep(from: point.cut)
      lists.insert(String(token.prefix { $0 != "#" }))
    } catch {
      guard error.kind == .notFound else { throw error }
    }
  }

  /// Cuts go first, so that none is left without its objects.
  private mutating func expire(_ id: ArchiveID) throws {
    var objects: NeededObjects = needed[id] ?? NeededObjects()
    let isWritten: Bool = catalog.tables.contains { $0.archive?.id == id }
    guard try isWritten || !mayAwaitRestore(id) else { return }
    var isEmpty: Bool = false
    if let horizonMs: UInt64 = try horizon(of: id, isWritten: isWritten) {
      var finder: CutFinder = CutFinder(archive, id)
      guard let (name, list) = try finder.list(atMs: horizonMs) else { return }
      objects.keep(from: list.cuts[0])
      guard try sweepCuts(Listing(archive, ObjectNames.cuts(id), after: name)) else { return }
    } else {
      guard !isWritten else { return }
      isEmpty = try sweepCuts(Listing(archive, ObjectNames.cuts(id)))
      guard isEmpty else { return }
    }
    if try sweep(Listing(archive, ObjectNames.shards(id)), keeping: objects.contains), isEmpty {
      _ = try sweep(Listing(archive, ObjectNames.end(id))) { _ in false }
    }
  }

  /// An archive that neither ended nor is in the catalog belongs to a lost cluster. It stays whole until this cluster has
  /// had tables for 35 days, however long ago the loss was.
  private func mayAwaitRestore(_ id: ArchiveID) throws(ArchiveError) -> Bool {
    let foundedAtMs: UInt64 = catalog.tables.map(\.createdAtMs).min() ?? nowMs
    guard foundedAtMs + Backup.systemRetentionMs > nowMs, try archive.newestCuts(of: id) != nil else { return false }
    return try archive.state(of: id) == .live
  }

  /// The oldest time that must stay restorable; nil if there is none.
  private func horizon(of id: ArchiveID, isWritten: Bool) throws(ArchiveError) -> UInt64? {
    guard let newest: CutList = try archive.newestCuts(of: id) else { return nil }
    if !isWritten, try archive.state(of: id) != .live || newest.latestMs + Backup.systemRetentionMs < nowMs {
      return nil
    }
    let days: UInt8 = catalog.tables.first { $0.archive?.id == id }?.definition.pointInTimeRecovery?.days ?? 0
    return nowMs - min(nowMs, max(newest.retentionMs, UInt64(days) * 86_400_000) + graceMs)
  }

  /// Deletes lists oldest first, up to one that must stay. After a hole, a time would find an older cut than its own.
  /// True if none is left.
  private mutating func sweepCuts(_ objects: Listing) throws -> Bool {
    var listing: Listing = objects
    var expired: [StoredObject] = []
    while let object: StoredObject = try listing.next() { expired.append(object) }
    while let object: StoredObject = expired.popLast() {
      guard object.writtenAtMs + graceMs <= nowMs, !lists.contains(object.name) else { return false }
      try delete(object)
    }
    return true
  }

  /// True if no object is left.
  private mutating func sweep(_ objects: Listing, keeping isNeeded: (String) -> Bool) throws -> Bool {
    var listing: Listing = objects
    var isEmpty: Bool = true
    while let object: StoredObject = try listing.next() {
      if object.writtenAtMs + graceMs > nowMs || isNeeded(object.name) { isEmpty = false } else { try delete(object) }
    }
    return isEmpty
  }

  private mutating func delete(_ object: StoredObject) throws {
    try check()
    try archive.delete(object.name)
    report.objects += 1
    report.bytes += object.sizeBytes
  }
}
