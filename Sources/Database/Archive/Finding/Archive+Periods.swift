import Bytes
import Catalog
import Environment
public import Messages

/// Finds the tables and moments that can be restored.
extension Archive {
  /// One entry for each archive with cuts. A table whose recovery was switched on twice has two. Damaged ones are left out.
  public func tables() throws(ArchiveError) -> [ArchivedTable] { try surveyArchives().intact }

  /// The folders of archives whose table cannot be told.
  public func damagedArchives() throws(ArchiveError) -> [String] { try surveyArchives().damaged }

  private func surveyArchives() throws(ArchiveError) -> (intact: [ArchivedTable], damaged: [String]) {
    var found: (intact: [ArchivedTable], damaged: [String]) = ([], [])
    for id: ArchiveID in try archives() {
      do { if let table: ArchivedTable = try table(id) { found.intact.append(table) } } catch {
        guard error.kind == .damaged else { throw error }
        found.damaged.append(ObjectNames.folder(id))
      }
    }
    return found
  }

  /// Nil if the archive has no cuts.
  public func table(_ id: ArchiveID) throws(ArchiveError) -> ArchivedTable? {
    guard let list: CutList = try newestCuts(of: id) else { return nil }
    return ArchivedTable(
      id: id, table: list.table, earliestMs: max(list.startMs, list.latestMs - min(list.retentionMs, list.latestMs)),
      latestMs: list.latestMs, state: try state(of: id))
  }

  /// The newest cut at or before that time. The caller checks that the time is not after the period.
  public func point(of id: ArchiveID, atMs: UInt64) throws(ArchiveError) -> RestorePoint {
    var finder: CutFinder = CutFinder(self, id)
    let newest: CutList? = try finder.newest()
    return try finder.point(atMs: atMs, newest: newest)
  }

  /// The point that has this ``RestorePoint/token``.
  public func point(_ token: String) throws(ArchiveError) -> RestorePoint {
    let fields: [Substring] = token.split(separator: "#")
    let name: String = String(fields.first ?? "")
    let gone: ArchiveError = ArchiveError(.notFound, "The restore point has expired or was deleted.")
    var listing: Listing = Listing(self, name)
    guard let owner: String = ObjectNames.owner(of: name), try listing.next() != nil else { throw gone }
    guard fields.count == 2 else { return try read(name, Manifest.init(from:)).point(in: name) }
    let list: CutList = try read(name, CutList.init(from:))
    guard let index: Int = Int(fields[1]), list.cuts.indices.contains(index) else { throw gone }
    return list.point(index, in: name, of: ArchiveID(owner))
  }

  func archives() throws(ArchiveError) -> [ArchiveID] {
    var found: [ArchiveID] = []
    var after: String?
    while true {
      var listing: Listing = Listing(self, ObjectNames.archives, after: after)
      guard let name: String = try listing.next()?.name else { return found }
      let id: ArchiveID? = ObjectNames.owner(of: name).map { ArchiveID($0) }
      if let id, id != found.last { found.append(id) }
      after = max(name, id.map { ObjectNames.folder($0) + ObjectNames.beyond } ?? name)
    }
  }

  /// A writer that failed may have left a bad copy beside its next attempt. Both have the same name up to the checksum.
  func firstIntact<Value>(
    _ first: String, _ listing: inout Listing, _ decode: (inout ByteReader) throws(MalformedBytes) -> Value
  ) throws(ArchiveError) -> (String, Value) {
    var name: String = first
    while true {
      do { return (name, try read(name, decode)) } catch {
        guard error.kind == .damaged, let next: String = try listing.next()?.name,
          next.dropLast(32) == first.dropLast(32)
        else { throw error }
        name = next
      }
    }
  }

  func state(of id: ArchiveID) throws(ArchiveError) -> ArchivedTable.State {
    var listing: Listing = Listing(self, ObjectNames.end(id))
    guard let first: String = try listing.next()?.name else { return .live }
    return try firstIntact(first, &listing) { (reader) throws(MalformedBytes) in
      guard let state: ArchivedTable.State = ArchivedTable.State(rawValue: try reader.u8()) else {
        throw MalformedBytes("an archive has an unknown state")
      }
      return state
    }.1
  }
}
