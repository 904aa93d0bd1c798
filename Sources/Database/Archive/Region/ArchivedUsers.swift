import Bytes
public import Catalog
import Environment
import Messages

/// The users, roles and keys of every cluster that has written to the store. Coordinators have sealed each record, with a
/// key ring that is not in the store.
///
/// ```
/// records (array): name (string), version (varint), sealed bytes (blob)
/// ```
public struct ArchivedUsers: Sendable {
  private var byName: [String: CatalogRecord] = [:]
  private var objects: [String] = []
  public private(set) var damagedObjects: [String] = []

  private static let attemptsMax = 8

  /// A running cluster may replace the objects meanwhile. So a reading counts only between two equal listings.
  public init(in archive: Archive) throws(ArchiveError) {
    var names = try Self.names(in: archive)
    for _ in 0..<Self.attemptsMax {
      let users = try ArchivedUsers(reading: names, in: archive)
      let later = try Self.names(in: archive)
      if later == names {
        self = users
        return
      }
      names = later
    }
    throw ArchiveError(.unavailable, "The archive's users keep changing. Try again when nobody changes users.")
  }

  private init(reading names: [String], in archive: Archive) throws(ArchiveError) {
    for name in names {
      do {
        merge(try archive.read(name, CatalogRecord.list(from:)))
        objects.append(name)
      } catch {
        guard error.kind == .damaged else { throw error }
        damagedObjects.append(name)
      }
    }
  }

  public var records: [CatalogRecord] { byName.keys.ordered().compactMap { byName[$0] } }

  /// Adds records to those in the store. So a new cluster cannot erase the users of a lost one, and a revoked key stays revoked.
  public static func add(_ records: [CatalogRecord], to archive: Archive, salt: UInt64) throws(ArchiveError) {
    var users = try ArchivedUsers(in: archive)
    guard records.contains(where: { $0.replaces(users.byName[$0.name]) }) else { return }
    users.merge(records)
    _ = try archive.write(ObjectNames.users, salt: salt) { $0.array(users.records) { $1.encode(into: &$0) } }
    for name in users.objects { try? archive.delete(name) }
  }

  private static func names(in archive: Archive) throws(ArchiveError) -> [String] {
    var names: [String] = []
    var listing = Listing(archive, ObjectNames.users)
    while let name = try listing.next()?.name { names.append(name) }
    return names
  }

  private mutating func merge(_ records: [CatalogRecord]) {
    for record in records where record.replaces(byName[record.name]) { byName[record.name] = record }
  }
}
