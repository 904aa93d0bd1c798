/// The calls by which a service lets a coordinator decide about its own callers.
package enum DelegatedOperation: String, Sendable {
  /// Takes an ``AccessQuestion``, and answers with an ``AccessVerdict``.
  case check = "CheckRequest"
  /// Takes an ``AccessReport``, and answers when the audit trail has it.
  case record = "RecordRequest"

  /// The service's user needs it for both, on `arn:aws:SERVICE:::*`.
  package static let action = "gantry:CheckRequests"
  package static let bodyBytesMax = 8 << 20
  package static let accessesMax = 1_024

  package init?(target: String?) {
    let family = "Gantry_1."
    guard let target, target.hasPrefix(family) else { return nil }
    self.init(rawValue: String(target.dropFirst(family.count)))
  }
}

/// A request to a service outside the cluster.
package struct DelegatedRequest: Codable, Sendable {
  /// Its name in signatures and actions: `s3`.
  package var service: String
  package let operation: String
  package let address: String
  package let isSecure: Bool
  /// As the request claims it.
  package let accessKey: String?
  package var accesses: [DelegatedAccess] = []

  package init(service: String, operation: String, address: String, isSecure: Bool, accessKey: String?) {
    (self.service, self.operation, self.accessKey) = (service, operation, accessKey)
    (self.address, self.isSecure) = (address, isSecure)
  }
}

package struct DelegatedAccess: Codable, Hashable, Sendable {
  /// Without the service: `GetObject`.
  package let action: String
  /// The ARN up to the key.
  package let arn: String
  /// It takes the place of a table in the audit trail.
  package let bucket: String?
  /// As secret as an item's key.
  package var key: String?
  package var isRefused = false

  package init(_ action: String, arn: String, bucket: String?, key: String?) {
    (self.action, self.arn, self.bucket, self.key) = (action, arn, bucket, key)
  }

  /// To S3. Bucket and key are empty if the request names none.
  package init(_ action: String, bucket: String, key: String) {
    let (bucket, key) = (bucket.isEmpty ? nil : bucket, key.isEmpty ? nil : key)
    self.init(action, arn: "arn:aws:s3:::\(bucket ?? "*")\(key == nil ? "" : "/")", bucket: bucket, key: key)
  }

  package var isToS3: Bool { arn.hasPrefix("arn:aws:s3:") }
}

package struct AccessQuestion: Codable, Sendable {
  package var request: DelegatedRequest
  package var signature: ClaimedSignature?
  /// By the service's own condition keys, in lower case and without its name.
  package var conditions: [String: String] = [:]
  package var appliesErrorRules = false
  /// For error rules. A request may name its accesses only later.
  package var bucket: String?
  /// Set if this service wants to use ``DelegatedRequest/service`` in its caller's name. The signature is for this one.
  package var askingService: String?
  /// The service has admitted the caller by its own settings, so no user and no policy applies.
  package var isVouchedFor: Bool?

  package init(_ request: DelegatedRequest) { self.request = request }
}

/// How a request ended.
package struct AccessReport: Codable, Sendable {
  package var request: DelegatedRequest
  package var principal: String?
  /// The keys that a listing of the request's bucket showed.
  package var listedKeys: [String] = []
  package var status = 200
  package var error: String?
  package var isRefused = false

  package init(_ request: DelegatedRequest) { self.request = request }
}
