package import Catalog
package import DataAPI
internal import Items
package import Policies

/// The input of PutResourcePolicy, GetResourcePolicy and DeleteResourcePolicy.
package struct ResourcePolicyRequest {
  private(set) var arn: String = ""
  private(set) var table: String = ""
  /// The label.
  private(set) var stream: String?
  private(set) var policy: String?
  private(set) var confirmsLockout: Bool = false
  private var expectedRevision: String?

  init(_ body: UnsafeBufferPointer<UInt8>, needsPolicy: Bool = false) throws(APIError) {
    var resource: String?
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "ResourceArn": resource = try reader.readText()
      case "Policy": policy = try reader.readText()
      case "ExpectedRevisionId": expectedRevision = try reader.readText()
      case "ConfirmRemoveSelfResourceAccess": confirmsLockout = try reader.readBool()
      default: try reader.skipValue()
      }
    }
    var violations: Violations = Violations()
    violations.require(resource != nil, at: "resourceArn")
    violations.checkLength(resource, at: "resourceArn", min: 1, max: 1_283)
    violations.require(policy != nil || !needsPolicy, at: "policy")
    violations.checkLength(expectedRevision, at: "expectedRevisionId", min: 1, max: 255)
    try violations.throwIfAny()
    arn = resource ?? ""
    // The service looks at the region first, and ARNs of IAM or S3 have none.
    let fields = arn.split(separator: ":", omittingEmptySubsequences: false)
    if fields.count > 5, fields[0] == "arn", fields[2] != "dynamodb", fields[3].isEmpty {
      throw .invalid("Invalid resource Arn: \(arn)")
    }
    (table, stream) = try ResourceARN.tableAndStream(arn)
  }

  package static func document(_ text: String) throws(APIError) -> PolicyDocument {
    guard text.utf8.count <= PolicyLimits.documentBytesMax else {
      throw .invalid("Maximum policy size of \(PolicyLimits.documentBytesMax) bytes exceeded")
    }
    do throws(PolicyError) {
      return try PolicyDocument(Array(text.utf8), kind: .resource, name: "the resource policy", unwraps: false)
    } catch {
      throw .invalid("Invalid policy document: \(error)")
    }
  }

  /// A policy that is to be stored. It must pass more checks than in ``document(_:)``, which also reads stored ones.
  static func proposed(_ text: String, ofStream: Bool = false) throws(APIError) -> PolicyDocument {
    let policy = try document(text)
    if let refusal = policy.refusalByDynamoDB(ofStream: ofStream) {
      throw .invalid("Invalid policy document: \(refusal)")
    }
    return policy
  }

  /// Throws if a rule of a new policy cannot take effect. What DynamoDB refuses too is left to ``proposed(_:ofStream:)``.
  package static func requireEffect(_ text: String) throws(APIError) {
    guard let policy = try? document(text),
      policy.refusalByDynamoDB(ofStream: false) == nil || policy.refusalByDynamoDB(ofStream: true) == nil
    else { return }
    do throws(PolicyError) { try policy.requireEffect() } catch { throw .invalid("Invalid policy document: \(error)") }
  }

  var missing: APIError {
    guard let stream else { return .notFound(table: table) }
    return APIError(.resourceNotFound, "Requested resource not found: Stream: \(stream) not found for Table: \(table)")
  }

  /// - Throws: a stream that the table does not have, or another revision than the expected one.
  func current(of found: Table, in service: Service) throws(APIError) -> AttachedPolicy? {
    if let stream, service.stream(StreamName(table: table, label: stream)) == nil { throw missing }
    let attached: AttachedPolicy? = found.policy(ofStream: stream)
    let revision: String = attached.map { String($0.revision) } ?? "NO_POLICY"
    guard let expectedRevision, expectedRevision != revision else { return attached }
    guard attached != nil else {
      throw .noPolicy(
        "Requested update for policy with revision id \(expectedRevision), but table \(table) has no associated policy."
      )
    }
    if expectedRevision == "NO_POLICY" {
      throw .noPolicy(
        "Requested policy update expecting none to be present for table \(table), but a policy exists with revision id "
          + "\(revision).")
    }
    throw .noPolicy(
      "Requested update for policy with revision id \(expectedRevision), but the policy associated to target table "
        + "\(table) has revision id \(revision).")
  }
}

extension APIError {
  static func noPolicy(_ detail: String) -> APIError {
    APIError(.policyNotFound, "Resource-based policy not found for the provided ResourceArn: \(detail)")
  }
}

extension Table {
  /// Without a label it is the table's own.
  package func policy(ofStream label: String?) -> AttachedPolicy? {
    definition.details.policies.first { $0.stream == label }
  }
}
