/// A coordinator's answer about one request to a service.
package struct AccessVerdict: Codable, Sendable {
  package enum Caller: Codable, Equatable, Sendable {
    /// The cluster has no users.
    case anybody
    case verified(arn: String)
    case unsigned, unknownKey, expiredToken, wrongSignature
  }

  /// An error rule that changes the request.
  package struct Injection: Codable, Sendable {
    package let rule: String
    package let error: String
    package let delayMs: Int

    package init(rule: String, error: String, delayMs: Int) {
      (self.rule, self.error, self.delayMs) = (rule, error, delayMs)
    }
  }

  /// How long a general verdict holds. A coordinator confirms a new error rule for a service only after this time.
  package static let generalMs = 200

  package var caller = Caller.anybody
  /// Why policies refuse an access, by its position. No text quotes a key.
  package var refusals: [Int: String] = [:]
  /// Checks a body's frames. It signs only for this service, and only for one day.
  package var signingKey: [UInt8]?
  package var isAudited = false
  package var injections: [Injection] = []
  /// It holds for all requests, because there are no users, no audit and no error rules for the service.
  package var isGeneral = false

  package init() {}

  package var principal: String? { if case .verified(let arn) = caller { arn } else { nil } }
  package var admitsCaller: Bool { caller == .anybody || principal != nil }
}
