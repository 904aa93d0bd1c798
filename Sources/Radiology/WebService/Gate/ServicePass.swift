package import Delegation

/// The rights of one request, and its notes for the audit trail. Without users, it may do everything.
package final class ServicePass {
  /// No coordinator has answered.
  package struct Failure: Error, CustomStringConvertible {
    let cause: any Error

    package var description: String { "\(cause)" }
  }

  let gate: ServiceGate
  /// Nil unless the caller is a verified user.
  private var question: AccessQuestion?
  /// Nil without an audit.
  private var notes: AuditNotes?
  /// A batch asks the same for each of its files or entries.
  private var allowed: Set<DelegatedAccess> = []
  package private(set) var principal: String?
  package private(set) var injected = InjectedFaults()

  package init(_ gate: ServiceGate) { self.gate = gate }

  var hasAllowedAccess: Bool { !allowed.isEmpty }

  package func note(listed key: String) { notes?.add(listed: key) }

  /// - Parameter fault: refuses the request, also without users.
  /// - Parameter unsigned: why the question has no signature.
  @discardableResult package nonisolated(nonsending) func admit(
    _ asked: AccessQuestion, fault: (any Error)? = nil, unsigned: (any Error)? = nil
  ) async throws -> AccessVerdict {
    let verdict = try await gate.ask(asked)
    if verdict.isAudited { notes = AuditNotes(asked.request, verdict, isRefused: fault != nil) }
    let refusals = note(verdict, on: asked.request.accesses)
    if let fault { throw fault }
    if verdict.caller == .unsigned, let unsigned { throw unsigned }
    if asked.isVouchedFor != true || !verdict.admitsCaller { try requireCaller(of: verdict) }
    if let refusal = refusals.compactMap(\.self).first { throw refusal }
    (injected, principal) = (InjectedFaults(injections: verdict.injections), verdict.principal)
    if principal != nil { question = asked }
    return verdict
  }

  /// Throws unless the caller may do this. The key of S3's `ListBucket` is a prefix.
  package nonisolated(nonsending) func require(_ access: DelegatedAccess) async throws {
    if allowed.contains(access.forPolicies) {
      notes?.add(access, isRefused: false)
      return
    }
    let isListing = access.isToS3 && access.action == "ListBucket"
    let asked = isListing ? DelegatedAccess(access.action, bucket: access.bucket ?? "", key: "") : access
    if let refusal = try await refusals(of: [asked], prefix: isListing ? access.key ?? "" : nil)[0] { throw refusal }
    if allowed.count == DelegatedOperation.accessesMax { allowed.removeAll() }
    allowed.insert(access.forPolicies)
  }

  /// One for each access; nil if it is allowed. All are to the same service.
  package nonisolated(nonsending) func refusals(of accesses: [DelegatedAccess], prefix: String? = nil) async throws
    -> [WebError?]
  {
    guard var question else { return note(AccessVerdict(), on: accesses) }
    (question.request.accesses, question.appliesErrorRules) = (accesses.map(\.forPolicies), false)
    if let prefix { question.conditions["prefix"] = prefix }
    if accesses.first?.isToS3 == true { (question.askingService, question.request.service) = (gate.service, "s3") }
    let verdict = try await gate.ask(question)
    try requireCaller(of: verdict)
    return note(verdict, on: accesses)
  }

  /// Returns when the audit trail has the request. A further call adds what was noted since.
  package nonisolated(nonsending) func record(status: Int, error: String?) async throws {
    while let report = notes?.nextReport(status: status, error: error) {
      do { try await gate.authority.record(report) } catch { throw Failure(cause: error) }
    }
  }

  /// A stranger must not write keys into the trail.
  private func note(_ verdict: AccessVerdict, on accesses: [DelegatedAccess]) -> [WebError?] {
    for (position, access) in accesses.enumerated() where verdict.admitsCaller {
      notes?.add(access, isRefused: verdict.refusals[position] != nil)
    }
    return accesses.enumerated().map { verdict.refusals[$0].map($1.refusal) }
  }

  private func requireCaller(of verdict: AccessVerdict) throws {
    switch verdict.caller {
    case .verified: return
    case .anybody:
      if gate.needsUsers { throw WebError.denied("This address needs a cluster with authentication.") }
      if let reason = ServiceGate.otherUserRefusal { throw WebError.denied(reason) }
    case .unknownKey: throw WebError(403, "InvalidAccessKeyId", "The access key or its token is unknown or revoked.")
    case .expiredToken: throw WebError(400, "ExpiredToken", "The provided token has expired.")
    case .unsigned, .wrongSignature: throw WebError.wrongSignature
    }
  }
}

extension DelegatedAccess {
  /// Only S3's keys are part of an ARN. The others are for the audit trail.
  fileprivate var forPolicies: Self { isToS3 ? self : Self(action, arn: arn, bucket: bucket, key: nil) }

  /// It quotes the ARN only up to the bucket. The rest would tell what the service has found for the request.
  fileprivate func refusal(_ reason: String) -> WebError {
    .denied(
      isToS3 ? reason : reason.replacing(arn, with: arn.split(separator: "/").prefix(2).joined(separator: "/") + "..."))
  }
}
