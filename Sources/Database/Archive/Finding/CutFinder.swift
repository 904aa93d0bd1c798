import Environment
import Messages

/// Finds the list of cuts for a time. It reads each list once and keeps it, so it serves one search.
///
/// The leader of the metadata group dates each cut. The next leader's clock may be behind, so a later cut can have an earlier
/// time. Of the cuts that are dated close to each other, the one that is furthest in the feeds is the newest (TRAPS 42).
struct CutFinder {
  private let archive: Archive
  private let id: ArchiveID
  private var lists: [String: CutList] = [:]

  /// The most by which two leaders' times differ. Clocks that are further apart do not agree, and are outvoted.
  private static let clockDifferenceMsMax: UInt64 = 15_000

  init(_ archive: Archive, _ id: ArchiveID) { (self.archive, self.id) = (archive, id) }

  /// The newest intact list: one damaged object must not hide the rest of an archive.
  mutating func newest() throws(ArchiveError) -> CutList? {
    var listing: Listing = Listing(archive, ObjectNames.cuts(id))
    var damage: ArchiveError?
    guard let first: (name: String, list: CutList) = try nextIntact(&listing, &damage) else {
      if let damage { throw damage }
      return nil
    }
    return try furthest(first, &listing, atMs: .max).list
  }

  /// The list with the newest cut that is dated at or before that time.
  mutating func list(atMs: UInt64) throws(ArchiveError) -> (name: String, list: CutList)? {
    var listing: Listing = Listing(archive, ObjectNames.cuts(id), after: ObjectNames.cuts(id, fromMs: atMs))
    guard let first: String = try listing.next()?.name else { return nil }
    if let known: CutList = lists[first] { return try furthest((first, known), &listing, atMs: atMs) }
    let found: (name: String, list: CutList) = try archive.firstIntact(first, &listing, CutList.init(from:))
    lists[found.name] = found.list
    return try furthest(found, &listing, atMs: atMs)
  }

  /// The newest cut at or before that time.
  ///
  /// - Parameter newest: what ``newest()`` returned. It tells when the period begins.
  mutating func point(atMs: UInt64, newest: CutList?) throws(ArchiveError) -> RestorePoint {
    guard let newest, atMs >= newest.startMs, let found: (name: String, list: CutList) = try list(atMs: atMs),
      let index: Int = found.list.cuts.lastIndex(where: { $0.fromMs <= atMs })
    else { throw ArchiveError(.notRestorable, "The archive has no state of the table at that time.") }
    return found.list.point(index, in: found.name, of: id)
  }

  /// Compares `first` with the lists that follow it in the listing. Those begin earlier.
  private mutating func furthest(
    _ first: (name: String, list: CutList), _ listing: inout Listing, atMs: UInt64
  ) throws(ArchiveError) -> (name: String, list: CutList) {
    var best: (name: String, list: CutList) = first
    let datedMs: UInt64 = first.list.cut(atMs: atMs).fromMs
    var damage: ArchiveError?
    while let next: (name: String, list: CutList) = try nextIntact(&listing, &damage) {
      if next.list.cut(atMs: atMs).isLater(than: best.list.cut(atMs: atMs)) { best = next }
      if datedMs - min(datedMs, next.list.latestMs) > Self.clockDifferenceMsMax { break }
    }
    return best
  }

  /// - Parameter damage: gets the first error of a list that is passed over.
  private mutating func nextIntact(
    _ listing: inout Listing, _ damage: inout ArchiveError?
  ) throws(ArchiveError) -> (name: String, list: CutList)? {
    while let name: String = try listing.next()?.name {
      if let known: CutList = lists[name] { return (name, known) }
      do {
        let list: CutList = try archive.read(name, CutList.init(from:))
        lists[name] = list
        return (name, list)
      } catch {
        guard error.kind == .damaged else { throw error }
        damage = damage ?? error
      }
    }
    return nil
  }
}

extension Archive {
  func newestCuts(of id: ArchiveID) throws(ArchiveError) -> CutList? {
    var finder: CutFinder = CutFinder(self, id)
    return try finder.newest()
  }
}

extension CutList {
  fileprivate func cut(atMs: UInt64) -> Cut { cuts.last { $0.fromMs <= atMs } ?? cuts[0] }
}

extension Cut {
  /// Orders the cuts of one archive as they were made. Between two changes of the feeds, only decisions can be added.
  fileprivate func isLater(than other: Cut) -> Bool {
    if let (own, theirs) = parts.paired(with: other.parts).first(where: { $0.position != $1.position }) {
      return own.position > theirs.position
    }
    return (decidedCount, untilMs) > (other.decidedCount, other.untilMs)
  }

  private var decidedCount: Int { parts.reduce(0) { $0 + $1.decided.count } }
}
