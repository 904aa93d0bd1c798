import Archive
import Catalog
import Environment
import SimulatedDisk
import Testing

/// A store to which a running cluster adds a user during each of the first listings.
private final class BusyStore: ObjectStore, @unchecked Sendable {
  let inner = SimulatedObjectStore()
  var changesLeft = 0
  /// A folder leaves out a file that is deleted while it is listed.
  var omitsDeleted = false

  func addUser(_ name: String) throws {
    try ArchivedUsers.add([CatalogRecord(name: name, version: 1, bytes: [1])], to: Archive(inner), salt: 1)
  }

  func list(prefix: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    let listed = try inner.list(prefix: prefix, after: after, limit: limit)
    guard changesLeft > 0 else { return listed }
    #expect(throws: Never.self) { try addUser("new-\(changesLeft)") }
    changesLeft -= 1
    return omitsDeleted ? [] : listed
  }

  func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) { try inner.put(name, bytes) }
  func get(_ name: String) throws(ObjectStoreError) -> [UInt8] { try inner.get(name) }
  func delete(_ name: String) throws(ObjectStoreError) { try inner.delete(name) }
}

@Suite struct ArchivedUsersTests {
  private let store = BusyStore()

  init() throws { try store.addUser("lost") }

  @Test(arguments: [false, true]) func aReplacedObjectCostsNoUser(omitsDeleted: Bool) throws {
    (store.changesLeft, store.omitsDeleted) = (1, omitsDeleted)
    let users = try ArchivedUsers(in: Archive(store))
    #expect(users.records.map(\.name) == ["lost", "new-1"])
    #expect(users.damagedObjects.isEmpty)
  }

  @Test func endlessChangesAreRefused() {
    store.changesLeft = .max
    let error = #expect(throws: ArchiveError.self) { try ArchivedUsers(in: Archive(store)) }
    #expect(error?.kind == .unavailable)
  }

  @Test func damageIsReported() throws {
    let name = try #require(store.inner.objects.first).name
    store.inner.spoil(name)
    #expect(try ArchivedUsers(in: Archive(store)).damagedObjects == [name])
  }
}
