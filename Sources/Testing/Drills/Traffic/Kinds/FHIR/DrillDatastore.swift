internal import Admin
internal import Client
internal import FHIRKit
internal import Items
internal import ObjectStores

/// The default datastore, over FHIR's REST API. No call is repeated.
struct DrillDatastore: Sendable {
  private static let json = "application/fhir+json"

  private let client: S3Client

  init(_ site: TrafficSite) throws {
    let endpoint = try site.endpoint(of: FHIRService.role)
    client = S3Client(endpoint, region: site.view.region, signingName: FHIRService.signingName, http: site.http)
  }

  /// The resources of one page, which shows one moment.
  func search(_ query: String) async throws -> [JSONValue] {
    try JSONValue(parsing: await get("\(query)&_count=1000")).values(at: "entry.resource")
  }

  func count(_ query: String) async throws -> Int? {
    try JSONValue(parsing: await get("\(query)\(query.contains("?") ? "&" : "?")_summary=count"))["total"]?.integer
  }

  func get(_ path: String, as type: String = json) async throws -> [UInt8] {
    let answer = try await client.send(HTTPRequest("GET", "/\(path)", headers: [("Accept", type)]))
    guard answer.status == 200 else { throw DrillError("GET /\(path) got \(answer.status)") }
    return answer.body
  }

  /// Returns the answer's status.
  func post(_ bundle: JSONValue) async throws -> Int {
    let headers = [("Content-Type", Self.json), ("Prefer", "return=minimal")]
    return try await client.send(HTTPRequest("POST", "/", headers: headers, body: bundle.serialized)).status
  }
}

extension JSONValue {
  /// Follows names such as `code.coding` through all lists.
  func values(at path: String) -> [JSONValue] {
    path.split(separator: ".").reduce([self]) { found, name in
      found.compactMap { $0.member(String(name)) }.flatMap { $0.elements ?? [$0] }
    }
  }

  func texts(at path: String) -> [String] { values(at: path).map { $0.text ?? $0.compact } }

  /// Of a resource: `Patient/7`.
  var reference: String { (texts(at: "resourceType") + texts(at: "id")).joined(separator: "/") }
}
