internal import DatastoreKit
internal import DocumentKit
internal import FHIRKit
internal import FHIRModel
internal import FHIRStore
internal import OS
internal import WebService

/// The list of datastores.
struct FHIRDatastores: Sendable {
  private static let countMax = 100

  private let stores: ResourceStores

  private var catalogue: DocumentCatalogue { stores.catalogue }

  init(_ stores: ResourceStores) { self.stores = stores }

  /// The default one is first.
  func active() async throws -> [(id: String, findsCodes: Bool)] {
    try await openRows().map { ($0.name, $0.value.request.findsCodes) }
  }

  /// Also deleted ones.
  func visit(_ body: (FHIRDatastore.Row) -> Void) async throws {
    let open = try await openRows()
    open.forEach(body)
    try await catalogue.visit(FHIRDatastore.closed) { row in
      if !open.contains(where: { $0.name == row.name }) { body(row) }
    }
  }

  func row(_ id: String, orDeleted: Bool = false) async throws -> FHIRDatastore.Row {
    guard let row = try await find(id), orDeleted || row.value.status == .active else {
      throw WebError.noSuch("datastore")
    }
    return row
  }

  /// Returns the datastore that has this id already, if there is one.
  func create(_ id: String, _ request: FHIRDatastore.Request) async throws -> FHIRDatastore? {
    var known: FHIRDatastore?
    try await DocumentCatalogue.retrying {
      let open = try await openRows()
      known = try await find(id)?.value
      if known != nil { return true }
      guard open.count < Self.countMax else {
        throw WebError.invalid("The service takes at most \(Self.countMax) datastores. Delete one first.")
      }
      // Each creation rewrites the default one, so two cannot take the last place.
      let (new, turn) = (FHIRDatastore.open.row(id, FHIRDatastore(request)), open[0].with { _ in })
      return try await catalogue.commit([new.replacing(nil), stores[id].creation, turn.replacing(open[0])])
    }
    return known
  }

  /// Ends all requests to the datastore. ``DatastoreUpkeep`` erases it.
  func close(_ id: String) async throws {
    try await DocumentCatalogue.retrying {
      let row = try await row(id, orDeleted: true)
      guard row.value.status == .active else { return true }
      let closed = FHIRDatastore.closed.row(id, row.value).with { $0.status = .deleting }
      do {
        let (closing, origin) = try await stores[id].closing()
        let erasure = DatastoreErasure.all.row(id, DatastoreErasure(origin: origin, closedAtMs: EpochTime.nowMs))
        return try await catalogue.commit([closing, row.removal, closed.replacing(nil), erasure.replacing(nil)])
      } catch is FHIRRefusal {
        // Another request has just closed it.
        return false
      }
    }
  }

  private func find(_ id: String) async throws -> FHIRDatastore.Row? {
    if let row = try await catalogue.get(id, in: FHIRDatastore.open) { return row }
    return try await id == FHIRSettings.defaultDatastore ? openRows()[0] : catalogue.get(id, in: FHIRDatastore.closed)
  }

  /// The default one is first. The first call lists it.
  private func openRows() async throws -> [FHIRDatastore.Row] {
    let rows = try await catalogue.all(FHIRDatastore.open)
    guard rows.isEmpty else { return rows }
    let first = FHIRDatastore(.init(name: "default", findsCodes: true))
    _ = try await catalogue.commit([FHIRDatastore.open.row(FHIRSettings.defaultDatastore, first).replacing(nil)])
    return try await openRows()
  }
}
