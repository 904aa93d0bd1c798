import Bytes
import Environment
public import Messages

/// The cut that serves a time, and how close it comes.
public struct ArchivedMoment: Sendable {
  /// How far a cut may stay behind the start of the second that was asked for.
  fileprivate static let lagMsMax: UInt64 = 1_000

  public let point: RestorePoint
  public let askedMs: UInt64
  /// The cut has every write that was acknowledged up to this time. It is at most ``askedMs``.
  public let reachedMs: UInt64

  /// Clients wrote, and no cut was kept: a shard had no leader, or the metadata group changed its own.
  public var isInHole: Bool { reachedMs + Self.lagMsMax < askedMs - askedMs % 1_000 }
}

extension Archive {
  /// As ``point(of:atMs:)``. A cut stays true until the next change, so the first later change of each shard tells its reach.
  public func moment(of id: ArchiveID, atMs: UInt64) throws(ArchiveError) -> ArchivedMoment {
    var finder: CutFinder = CutFinder(self, id)
    let newest: CutList? = try finder.newest()
    let point: RestorePoint = try finder.point(atMs: atMs, newest: newest)
    var reachedMs: UInt64 = atMs
    let newestParts = newest?.cuts.last?.parts ?? point.cut.parts
    for (part, latest) in point.cut.parts.paired(with: newestParts) where reachedMs > point.holdsUntilMs {
      var untilMs = try unchangedUntilMs(after: part.position, before: latest, of: id)
      if untilMs != .max, untilMs > atMs + ArchivedMoment.lagMsMax {
        // While clocks disagree, a change can be dated days ahead. An earlier cut then has it, and its date proves nothing.
        let earlier: RestorePoint = try finder.point(atMs: untilMs - ArchivedMoment.lagMsMax, newest: newest)
        if earlier.cut.parts.contains(where: { $0.hashes.overlaps(latest.hashes) && $0.position > part.position }) {
          untilMs = 0
        }
      }
      reachedMs = min(reachedMs, max(point.holdsUntilMs, untilMs))
    }
    return ArchivedMoment(point: point, askedMs: atMs, reachedMs: reachedMs)
  }

  /// When the first cut after that time begins; nil if none is stored.
  public func nextCutMs(of id: ArchiveID, afterMs: UInt64) throws(ArchiveError) -> UInt64? {
    var finder: CutFinder = CutFinder(self, id)
    let newest: CutList? = try finder.newest()
    guard var next: UInt64 = newest?.cuts.last?.fromMs, next > afterMs else { return nil }
    // Lists can only be found backwards in time.
    var searched: UInt64 = afterMs
    while next - searched > 1 {
      let middle: UInt64 = searched + (next - searched) / 2
      let found: UInt64 = try finder.point(atMs: middle, newest: newest).timeMs
      if found > afterMs { next = found } else { searched = middle }
    }
    return next
  }

  /// A change is dated when it is sent. So neither it nor a later one of its shard was acknowledged before that time.
  /// 0 if the next change is missing or damaged.
  ///
  /// - Parameter latest: of the newest cut. It knows the splits since that place.
  private func unchangedUntilMs(after place: UInt64, before latest: Cut.Part, of id: ArchiveID) throws(ArchiveError)
    -> UInt64
  {
    var position = place
    var objects = ChangeObjects(of: latest, id, in: self)
    while let (name, after, end) = try objects.next(above: position) {
      guard after <= position, let changes: [ChangeBatch.Change] = try intactChanges(name) else { return 0 }
      if let first: ChangeBatch.Change = changes.first(where: { $0.sequence > position }) {
        return max(first.timeMs, 1) - 1
      }
      position = end
    }
    return position < latest.position ? 0 : .max
  }

  private func intactChanges(_ name: String) throws(ArchiveError) -> [ChangeBatch.Change]? {
    do {
      return try read(name) { (reader) throws(MalformedBytes) in try ChangeBatch.decode(&reader, oldNeeded: 0..<0) }
    } catch {
      guard error.kind == .damaged else { throw error }
      return nil
    }
  }
}
