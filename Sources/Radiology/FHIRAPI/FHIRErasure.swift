package import DocumentKit
package import DocumentStore
internal import FHIRDepartment
package import FHIRKit
internal import FHIRModel
internal import FHIRSearch
internal import FHIRStore
internal import Items
internal import Streams

/// The part of `gantry patient erase` for FHIR. It erases in the department's datastore, and only searches the others.
package enum FHIRErasure {
  package struct Result: Sendable {
    package var resources = 0
    package var versions = 0
    /// Sentences on what stays. They have no data of the patient.
    package var remains: [String] = []
  }

  /// - Parameter patients: the ids of the survivor's chart, and of all that were merged into it.
  package static func run(_ step: ErasureRequest.Step, _ settings: FHIRSettings, files: Documents, patients: [String])
    async throws -> Result
  {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let stores = try ResourceStores(settings, client: service.client)
    let store = stores[FHIRSettings.defaultDatastore]
    let erasure = ResourceErasure(of: patients, in: store)
    let tally: ResourceErasure.Tally
    var remains: [String] = []
    try await store.fillIndex()
    switch step {
    case .refill, .join:
      return Result()
    case .plan:
      tally = try await erasure.preview()
    case .files:
      // Only the charts tell of the moves that no server has shown yet, and they are about to go.
      guard let orders = settings.orders,
        try await !PendingMoves.show(to: patients, table: orders, client: service.client, store: store)
      else { return Result() }
      return Result(remains: ["FHIR cannot show the chart. A moved order may stay in the history of its first patient."]
      )
    case .fhir, .leftovers:
      (tally, remains) = try await erasure.run()
      // They hold no resources, but their parameters may name the patient.
      try await stores.catalogue.removeExports { $0.datastore == store.id }
      // Besides the rewritten commits, a draft that a server has discarded may have the patient.
      try await files.collectGarbage(sparingWrites: true) { $0.bucket == settings.bucket }
    }
    remains += try await shared(tally) + namesakes(of: erasure.ids, tally.identifiers, in: stores) + jobs(in: stores)
    return Result(resources: tally.resources, versions: tally.versions, remains: remains)
  }

  private static func shared(_ tally: ResourceErasure.Tally) -> [String] {
    [
      (tally.masked, "Shared FHIR resources stay without their references to the patient, but with their free text"),
      (tally.unchanged, "Shared FHIR resources still name the patient, because they would be invalid otherwise"),
      (tally.sharedBinaries, "FHIR Binaries of the patient stay, because other resources use them"),
      (tally.sharedProvenance, "FHIR Provenance of the patient's resources stays, because it has other targets too"),
      (tally.looselyLinked, "Clients' FHIR resources stay that refer to the patient only by an identifier"),
    ].filter { $0.0 > 0 }.map { count, sentence in "\(sentence): \(count)." }
  }

  private static func jobs(in stores: ResourceStores) async throws -> [String] {
    var counts: [FHIRJob.Kind: Int] = [:]
    try await stores.catalogue.visit(FHIRJob.all(in: FHIRSettings.defaultDatastore)) {
      counts[$0.value.request.kind, default: 0] += 1
    }
    return FHIRJob.Kind.allCases.compactMap { kind in
      counts[kind].map {
        "Files of FHIR \(kind.rawValue.lowercased()) jobs may have the patient, and stay in their buckets until you "
          + "delete them. ListFHIR\(kind.rawValue)Jobs names the folders. Jobs: \($0)."
      }
    }
  }

  /// Clients' own Patients, which only a person can tell to be the same one.
  private static func namesakes(of ids: Set<String>, _ identifiers: Set<JSONValue>, in stores: ResourceStores)
    async throws -> [String]
  {
    let tokens = Set(identifiers.map(SearchQuery.token))
    let criteria = ids.map { ("_id", $0) } + tokens.map { ("identifier", $0) }
    var remains: [String] = []
    for id in Set(try await stores.catalogue.all(FHIRDatastore.open).map(\.name) + [FHIRSettings.defaultDatastore]) {
      do {
        let view = try await stores[id].view()
        var found: [ResourceVersion] = []
        for criterion in criteria {
          let query = try SearchQuery(type: "Patient", parameters: [criterion], base: "")
          found += try await view.matches(query, limit: ids.count + 1).filter { $0.owner == nil }
        }
        if found.isEmpty { continue }
        remains.append("The FHIR datastore \(id) keeps a client's Patient with the same id or identifier.")
      } catch let refusal as FHIRRefusal {
        if refusal.status != 404 { remains.append("The FHIR datastore \(id) could not be searched for the patient.") }
      }
    }
    return remains.sorted()
  }
}
