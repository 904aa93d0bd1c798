package import Client
internal import Items
package import ServiceKit

/// The health checks of services that keep their data in a catalogue and in the document store.
package enum DocumentProbes {
  /// No bucket can have this name. The document service answers for it whether it can store, without a signature and without
  /// an entry in the audit trail.
  package static let readinessBucket = "_ready"
  /// Marks a negative answer. Any other answer passes, because another S3 engine may stand in for the service.
  package static let notReadyHeader = "x-gantry-not-ready"
  package static let tableCheck = "table"

  package static func add(_ catalogue: DocumentCatalogue, to health: ServiceHealth) {
    let subject = "the table \(catalogue.table)"
    // The audit trail sums up repeated reads that find no item.
    health.add(tableCheck, subject) { _ = try await catalogue.get("none", in: Shelf<Int>("health")) }
    health.add("global-table", "has its data in \(subject), which", isVital: false) {
      let description = try? await catalogue.client.description(of: catalogue.table)
      guard description?["Replicas"]?.elements?.isEmpty == false else { return }
      throw ServiceHealth.Failure(
        "must not be global: other regions get neither service nor bytes (remove its replicas)")
    }
  }

  package static func add(store url: String, http: HTTPClient, isVital: Bool, to health: ServiceHealth) throws {
    let endpoint = try Endpoint.list(url)[0]
    health.add("documents", isVital ? "the document store" : "uses the document store, which", isVital: isVital) {
      let answer = try await http.get("/\(readinessBucket)", from: endpoint)
      if answer.header(notReadyHeader) != nil { throw ServiceHealth.Failure("takes no writes") }
    }
  }
}
