internal import Bytes
package import Client
internal import Digests
package import DocumentKit
package import FHIRKit
package import ObjectStores
internal import PostgreSQL
internal import StoreSupport

/// What the datastores of one process share.
package struct ResourceStores: Sendable {
  package let settings: FHIRSettings
  /// Partitions under `fhir/log/` are taken.
  package let catalogue: DocumentCatalogue
  /// Keys under `commits/` are taken.
  package let bucket: S3Bucket
  let writers = TaskTurns()
  let indexers = TaskTurns()
  private let session: Session

  package init(_ settings: FHIRSettings, client: DynamoClient) throws {
    self.settings = settings
    catalogue = DocumentCatalogue(client, table: settings.table)
    bucket = S3Bucket(settings.bucket, at: try S3Client(endpoint: settings.documents, region: settings.region))
    session = Session(
      try PostgresTarget(settings.postgres).named("gantry fhir"), connectionsMax: FHIRLimits.connectionsMax)
  }

  package subscript(id: String) -> ResourceStore { ResourceStore(stores: self, id: id) }

  /// Waits for the table, the document store and PostgreSQL. It makes the bucket and the default datastore.
  package func prepare(warn: (_ reason: String) -> Void) async throws {
    try await catalogue.prepare(creating: settings.createsTable, warn: warn) {
      let store = self[FHIRSettings.defaultDatastore]
      try await bucket.prepare(rules: "")
      _ = try await catalogue.commit([store.creation])
      _ = try await store.index(for: .zero)
    }
  }

  /// It uses the connections of requests, so it also replaces those that a restart has closed.
  package func probePostgres() async throws { try await session.run { try $0.script("SELECT 1") } }

  func scrub(origin: String) -> IndexScrub { IndexScrub(session: session, index: index(origin: origin)) }

  /// A copy of the table under another name gets an index of its own.
  func index(origin: String) -> IndexSchema {
    IndexSchema(
      in: session, suffix: Array(SHA256.hash(Array("\(settings.table)/\(origin)".utf8)).prefix(8)).hexadecimal)
  }
}
