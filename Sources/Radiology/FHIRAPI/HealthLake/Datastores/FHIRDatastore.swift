internal import DatastoreKit
internal import DocumentKit
internal import Items
internal import OS
internal import WebService

/// A datastore as the table has it.
struct FHIRDatastore: Codable, Sendable {
  typealias Row = Shelf<Self>.Row

  /// The raw values are stored.
  enum Status: String, Codable {
    case active = "ACTIVE"
    case deleting = "DELETING"
    case deleted = "DELETED"
  }

  struct Request: Codable, Equatable, Sendable {
    var name: String?
    var findsCodes: Bool
    var keyType: String?
    var key: String?
    var tags: [String: String] = [:]
  }

  /// By id. Chores read all of them often, so deleted ones move to ``closed``.
  static let open = Shelf<Self>("fhir/datastores", prefix: "open/")
  static let closed = Shelf<Self>("fhir/datastores", prefix: "closed/")

  let request: Request
  let createdAtMs: Int
  var tags: [String: String]
  var status = Status.active

  init(_ request: Request) { (self.request, createdAtMs, tags) = (request, EpochTime.nowMs, request.tags) }
}

extension FHIRDatastore.Request {
  static let members =
    ["DatastoreName", "DatastoreTypeVersion", "ClientToken", "Tags", "NlpConfiguration", "SseConfiguration"]
    + unserved.map(\.name)

  private static let unserved = [
    (name: "PreloadDataConfig", advice: "It ships no Synthea data. Import your own."),
    (name: "IdentityProviderConfiguration", advice: "Use AWS_AUTH, with the cluster's users."),
    (name: "AnalyticsConfiguration", advice: "Export the datastore to analyse it."),
    (name: "ProfileConfiguration", advice: "It validates only against R4's base definitions."),
    (name: "BackupConfiguration", advice: "Back up the service's table and the document store."),
  ]
  /// With these values, such a configuration asks for nothing.
  private static let harmless: [JSONValue] = [.text("DISABLED"), .text("AWS_AUTH"), .bool(false), .array([]), .null]

  init(_ body: BodyMembers) throws {
    _ = try body.choice("DatastoreTypeVersion", of: ["R4"])
    for (name, advice) in Self.unserved where body.has(name) {
      guard case .object(let members)? = body.json.member(name), members.map(\.value).allSatisfy(Self.harmless.contains)
      else {
        throw WebError.invalid("Gantry does not serve this \(name). \(advice)")
      }
    }
    let nlp = try body.part("NlpConfiguration", taking: ["Status"]).option("Status", of: ["ENABLED", "DISABLED"])
    let kms = try body.part("SseConfiguration", taking: ["KmsEncryptionConfig"]).part(
      "KmsEncryptionConfig", taking: ["CmkType", "KmsKeyId"])
    try self.init(
      name: body.label("DatastoreName", lengthMax: 256), findsCodes: nlp == "ENABLED",
      keyType: kms.option("CmkType", of: ["AWS_OWNED_KMS_KEY", "CUSTOMER_MANAGED_KMS_KEY"]),
      key: kms.label("KmsKeyId", lengthMax: 400), tags: body.has("Tags") ? body.tags() : [:])
  }
}
