package import DocumentKit
internal import FHIRDepartment
package import FHIRKit
internal import FHIRStore
internal import Streams

/// Checks each datastore, and then the department's resources.
package enum FHIRCheck {
  package static func run(_ settings: FHIRSettings, files: any FileLookup, _ check: StoreCheck) async throws {
    check.result.table = settings.table
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let stores = try ResourceStores(settings, client: service.client)
    let department = stores[FHIRSettings.defaultDatastore]
    for id in try await stores.catalogue.all(FHIRDatastore.open).map(\.name) where id != department.id {
      let earlier = check.result
      do { _ = try await LogCheck(stores[id], files: files, check).run() } catch { check.result.failure = "\(error)" }
      // Somebody has deleted it meanwhile.
      if try await stores.catalogue.get(id, in: FHIRDatastore.open) == nil { check.result = earlier }
    }
    let isWhole = try await LogCheck(department, files: files, check).run()
    guard let orders = settings.orders else { return }
    guard isWhole else { return StoreCheck.tell("fhir: the charts are NOT compared until log and index are whole") }
    try await ChartCheck(department, table: orders, at: service, check).run()
  }
}
