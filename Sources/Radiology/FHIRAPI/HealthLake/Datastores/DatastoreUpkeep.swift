internal import DocumentKit
internal import FHIRModel
internal import FHIRStore
internal import OS
internal import StoreSupport

/// A deleted datastore that may still have data.
struct DatastoreErasure: Codable, Sendable {
  /// By the datastore's id.
  static let all = Shelf<Self>("fhir/datastores", prefix: "erasure/")

  let origin: String
  let closedAtMs: Int
  var hasRun = false
}

/// Keeps the indexes of datastores up to date, and erases deleted datastores.
struct DatastoreUpkeep: Sendable {
  private static let pause = Duration.seconds(3)
  /// A request that began before the deletion may still leave an object or a schema. A second run takes them.
  private static let secondErasureMs = 120_000

  let stores: ResourceStores

  func run(in chores: Chores) async throws {
    async let _ = chores.repeating("a search index is behind", pause: Self.pause) { while try await index() {} }
    try await chores.repeating("a deleted datastore is not erased yet", pause: Self.pause) {
      for erasure in try await stores.catalogue.all(DatastoreErasure.all) { try await erase(erasure) }
    }
  }

  func erase(_ id: String) async throws {
    if let erasure = try await stores.catalogue.get(id, in: DatastoreErasure.all) { try await erase(erasure) }
  }

  private func erase(_ erasure: Shelf<DatastoreErasure>.Row) async throws {
    let isLast = EpochTime.nowMs - erasure.value.closedAtMs > Self.secondErasureMs
    guard isLast || !erasure.value.hasRun else { return }
    try await stores[erasure.name].erase(origin: erasure.value.origin)
    let row = try await FHIRDatastores(stores).row(erasure.name, orDeleted: true)
    _ = try await stores.catalogue.commit([
      row.with { $0.status = .deleted }.replacing(row),
      isLast ? erasure.removal : erasure.with { $0.hasRun = true }.replacing(erasure),
    ])
  }

  /// Gives each index a turn, also if another fails. Returns whether one is still behind.
  private func index() async throws -> Bool {
    var (isBehind, failure) = (false, (any Error)?.none)
    for (id, _) in try await FHIRDatastores(stores).active() {
      try Task.checkCancellation()
      do {
        let (indexed, total) = try await stores[id].index(for: Self.pause)
        if indexed < total { isBehind = true }
      } catch {
        if (error as? FHIRRefusal)?.status != 404 { failure = error }
      }
    }
    if !isBehind, let failure { throw failure }
    return isBehind
  }
}
