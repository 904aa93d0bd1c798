import Bytes
import Environment

/// Notes that a table with only backups was deleted.
///
/// ```
/// time (varint)
/// ```
extension Archive {
  public func noteDeletion(of table: String, atMs: UInt64, salt: UInt64) throws(ArchiveError) {
    _ = try write(ObjectNames.deletion(of: table, atMs: atMs), salt: salt) { $0.varint(atMs) }
  }

  /// When a table of that name was deleted last. Nil if no intact note tells, or a later checkpoint has such a table again.
  public func deletionMs(of table: String, by checkpoints: [RegionCheckpoint]) throws(ArchiveError) -> UInt64? {
    var listing = Listing(self, ObjectNames.deletions(of: table))
    guard let name = try listing.next()?.name else { return nil }
    let timeMs: UInt64
    do { timeMs = try read(name) { (reader) throws(MalformedBytes) in try reader.varint() } } catch {
      guard error.kind == .damaged else { throw error }
      return nil
    }
    return checkpoints.contains { $0.timeMs > timeMs && $0.tables.contains(table) } ? nil : timeMs
  }
}
