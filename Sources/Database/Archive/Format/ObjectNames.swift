import Bytes
import Digests
public import Messages

/// The names of objects. Numbers are hexadecimal with a fixed width, and each name ends with a checksum.
///
/// ```
/// archives/ARCHIVE/cuts/GROUP/FIRST-LAST-…                      cuts, by their times
/// archives/ARCHIVE/end/…                                        why the archive ended
/// archives/ARCHIVE/shards/SHARD/bases/SINCE-ATTEMPT/NUMBER-…    a slice of a base
/// archives/ARCHIVE/shards/SHARD/bases/SINCE-ATTEMPT/list-…      the list of its slices
/// archives/ARCHIVE/shards/SHARD/changes/GROUPS/THROUGH-AFTER-…  changes
/// backups/BACKUP/TERM-ARCHIVE-…                                 the manifest of a backup
/// checkpoints/LAST-…                                            a time that all tables have reached
/// deletions/TABLE/LAST-…                                        when a table with only backups was deleted
/// users/…                                                       sealed users, roles and keys
/// ```
/// Groups keep folders small. `FIRST`, `LAST` and `TERM` are inverted, so that a store lists the newest first.
enum ObjectNames {
  static let archives: String = "archives/"
  static let backups: String = "backups/"
  static let checkpoints = "checkpoints/"
  static let deletions = "deletions/"
  static let users = "users/"
  /// Comes after every name that has the same beginning.
  static let beyond: String = "~"

  private static let timeMax: UInt64 = 1 << 48 - 1

  static func folder(_ archive: ArchiveID) -> String { "\(archives)\(archive.text)/" }

  static func cuts(_ archive: ArchiveID) -> String { folder(archive) + "cuts/" }

  static func cuts(_ archive: ArchiveID, fromMs: UInt64) -> String {
    let time: UInt64 = timeMax - min(fromMs, timeMax)
    return "\(cuts(archive))\((time >> 24).digits(6))/\(time.digits(12))-"
  }

  /// A write that seemed to fail is repeated with more cuts. The longer list comes first.
  static func cuts(_ archive: ArchiveID, _ list: CutList) -> String {
    "\(cuts(archive, fromMs: list.cuts[0].fromMs))\((timeMax - min(list.latestMs, timeMax)).digits(12))-"
  }

  static func checkpoint(atMs: UInt64) -> String { "\(checkpoints)\((timeMax - min(atMs, timeMax)).digits(12))-" }

  /// A table's name need not be a valid name of a folder, so its digest stands for it.
  static func deletions(of table: String) -> String {
    deletions + SHA256.hash(Array(table.utf8)).prefix(16).map { UInt64($0).digits(2) }.joined() + "/"
  }

  static func deletion(of table: String, atMs: UInt64) -> String {
    "\(deletions(of: table))\((timeMax - min(atMs, timeMax)).digits(12))-"
  }

  static func end(_ archive: ArchiveID) -> String { folder(archive) + "end/" }

  static func shards(_ archive: ArchiveID) -> String { folder(archive) + "shards/" }

  static func base(_ archive: ArchiveID, _ shard: ShardID, since: UInt64, attempt: UInt64) -> String {
    "\(folder(archive, shard))bases/\(since.digits(16))-\(attempt.digits(16))/"
  }

  static func changes(_ archive: ArchiveID, _ shard: ShardID) -> String { folder(archive, shard) + "changes/" }

  static func changes(_ archive: ArchiveID, _ shard: ShardID, through: UInt64) -> String {
    "\(changes(archive, shard))\((through >> 44).digits(5))/\((through >> 32).digits(8))/\(through.digits(16))-"
  }

  static func backup(_ id: String) -> String { "\(backups)\(id)/" }

  /// A deposed leader may write a manifest too. That of the highest term counts.
  static func manifest(_ id: String, term: UInt64, _ archive: ArchiveID) -> String {
    "\(backup(id))\((~term).digits(16))-\(archive.text)-"
  }

  private static func folder(_ archive: ArchiveID, _ shard: ShardID) -> String {
    "\(shards(archive))\(UInt64(shard.rawValue).digits(8))/"
  }

  /// The archive or backup that an object belongs to.
  static func owner(of name: String) -> String? {
    let parts: [Substring] = name.split(separator: "/")
    return parts.count > 2 ? String(parts[1]) : nil
  }

  static func archive(ofManifest name: String) -> ArchiveID? {
    let fields: [Substring] = name.split(separator: "/").last?.split(separator: "-") ?? []
    return fields.count == 3 ? ArchiveID(String(fields[1])) : nil
  }
}

/// What the name of a shard's object says.
enum ShardObject {
  case base(ShardID, since: UInt64, folder: String)
  case changes(ShardID, after: UInt64, through: UInt64)

  /// Nil for a name of another form.
  init?(_ name: String) {
    let parts: [Substring] = name.split(separator: "/")
    guard parts.count >= 7, let shard: UInt32 = UInt32(parts[3], radix: 16) else { return nil }
    let isBase: Bool = parts[4] == "bases"
    let numbers: [UInt64] = parts[isBase ? 5 : parts.count - 1].split(separator: "-").prefix(2).compactMap {
      UInt64($0, radix: 16)
    }
    guard numbers.count == 2, isBase || parts[4] == "changes" else { return nil }
    self =
      isBase
      ? .base(ShardID(shard), since: numbers[0], folder: parts[..<6].joined(separator: "/") + "/")
      : .changes(ShardID(shard), after: numbers[1], through: numbers[0])
  }
}

extension ArchiveBase {
  /// The shard that made it. Descendants use it until they have their own.
  public var shard: ShardID? { if case .base(let shard, _, _) = ShardObject(name) { shard } else { nil } }
}
