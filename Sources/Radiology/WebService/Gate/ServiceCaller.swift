package import Delegation
internal import Settings

/// Who a request claims to come from. It holds no secret key, so a job may keep it and be checked again later.
package struct ServiceCaller: Codable, Sendable {
  private let address: String
  private let isSecure: Bool
  private var isVouchedFor = false
  package var accessKey: String?
  package var signature: ClaimedSignature?

  package init(address: String, isSecure: Bool) {
    self.address = address.hasPrefix("::ffff:") ? String(address.dropFirst("::ffff:".count)) : address
    self.isSecure = isSecure
  }

  /// A sender that the service's own settings allow. It is audited, but no policy applies.
  package init(sender: String, address: String, isSecure: Bool) {
    self.init(address: address, isSecure: isSecure)
    (accessKey, isVouchedFor) = ("sender:\(sender)", true)
  }

  /// Whether nobody on a network can read or change its requests.
  var hasPrivateLine: Bool { isSecure || HostPort(host: address, port: 0).isLoopback }

  package func question(about operation: String, of service: String) -> AccessQuestion {
    var question = AccessQuestion(
      DelegatedRequest(
        service: service, operation: operation, address: address, isSecure: isSecure, accessKey: accessKey))
    (question.signature, question.isVouchedFor) = (signature, isVouchedFor ? true : nil)
    return question
  }
}

/// For callers that do not come by HTTP.
extension ServiceGate {
  package func caller(accessKey: String, secret: String, address: String, isSecure: Bool) -> ServiceCaller {
    var caller = ServiceCaller(address: address, isSecure: isSecure)
    (caller.accessKey, caller.signature) = (accessKey, ClaimedSignature(secret: secret, token: nil, service: service))
    return caller
  }

  /// Checks the caller, applies error rules, and does the work. It returns when the audit trail has the outcome.
  package nonisolated(nonsending) func perform<Value>(
    _ operation: String, as caller: ServiceCaller, work: nonisolated(nonsending) (ServicePass) async throws -> Value
  ) async throws -> Value {
    let pass = ServicePass(self)
    let value: Value
    do {
      var question = caller.question(about: operation, of: service)
      question.appliesErrorRules = true
      if !isOpen { try await pass.admit(question) }
      try await pass.injected.applyBeforeServing()
      value = try await work(pass)
      if let error = pass.injected.laterFailure { throw error }
    } catch {
      let known = (error as? WebError)?.inJSON
      try await pass.record(status: known?.status ?? 500, error: known?.code ?? "InternalServerException")
      throw known ?? error
    }
    try await pass.record(status: 200, error: nil)
    return value
  }
}
