public import Catalog
import Environment

/// Finds and deletes backups.
extension Archive {
  /// Oldest first, without those whose manifest is damaged.
  public func backups() throws(ArchiveError) -> [Backup] { try survey().intact }

  /// The ids of backups whose manifest is damaged.
  public func damagedBackups() throws(ArchiveError) -> [String] { try survey().damaged }

  public func point(ofBackup id: String) throws(ArchiveError) -> RestorePoint {
    let (name, manifest): (String, Manifest) = try manifest(of: id)
    return manifest.point(in: name)
  }

  /// Deletes its manifest. The next expiry deletes the objects that only this backup needed.
  public func deleteBackup(_ id: String) throws(ArchiveError) {
    var listing: Listing = Listing(self, ObjectNames.backup(id))
    while let object: StoredObject = try listing.next() { try delete(object.name) }
  }

  private func manifest(of id: String) throws(ArchiveError) -> (String, Manifest) {
    var listing: Listing = Listing(self, ObjectNames.backup(id))
    guard let first: String = try listing.next()?.name else {
      throw ArchiveError(.notFound, "The archive has no backup \(id).")
    }
    return try firstIntact(first, &listing, Manifest.init(from:))
  }

  private func survey() throws(ArchiveError) -> (intact: [Backup], damaged: [String]) {
    var found: (intact: [Backup], damaged: [String]) = ([], [])
    var listing: Listing = Listing(self, ObjectNames.backups)
    var last: String?
    while let object: StoredObject = try listing.next() {
      guard let id: String = ObjectNames.owner(of: object.name), id != last else { continue }
      last = id
      do { found.intact.append(try manifest(of: id).1.backup) } catch {
        guard error.kind == .damaged || error.kind == .notFound else { throw error }
        if error.kind == .damaged { found.damaged.append(id) }
      }
    }
    return found
  }
}
