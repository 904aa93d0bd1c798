internal import Delegation
internal import DocumentStore

/// The rights of one request, and its notes for the audit trail. Without users, it may do everything.
final class GatePass {
  /// No coordinator has answered.
  struct Failure: Error {
    let cause: any Error
  }

  private let gate: DocumentGate
  /// Nil unless the caller is a verified user.
  private var question: AccessQuestion?
  /// Nil without an audit.
  private var report: AccessReport?
  private var frames: FrameSignatures?
  private(set) var injected = InjectedFaults()

  init(_ gate: DocumentGate) { self.gate = gate }

  var checksFrames: Bool { frames != nil }

  func check(frame hash: [UInt8], signature: String) throws { try frames?.check(frame: hash, signature: signature) }
  func check(trailers: [String: String]) throws { try frames?.check(trailers: trailers) }
  func note(listed key: String) { report?.listedKeys.append(key) }

  func admit(_ request: S3Request, _ operation: S3Operation, from address: String) async throws {
    let signature = S3Signature(request)
    let (claim, linkFault) = (Result { try signature.claim() }, request.linkFault)
    var asked = AccessQuestion(
      DelegatedRequest(
        service: "s3", operation: operation.name, address: address, isSecure: gate.isSecure,
        accessKey: signature.accessKey))
    let blank = AccessReport(asked.request)
    (asked.bucket, asked.request.accesses) = (request.place.bucket, request.accesses(of: operation))
    (asked.signature, asked.conditions) = (try? claim.get(), request.conditions(of: operation, signature))
    asked.appliesErrorRules = linkFault == nil && request.headers["x-gantry-errors"] != "off"
    let verdict = try await ask(asked)
    if verdict.isAudited { report = blank }
    report?.principal = verdict.principal
    report?.isRefused = !verdict.admitsCaller || linkFault != nil
    let refusals = note(verdict, on: asked.request.accesses)
    if let linkFault { throw linkFault }
    if verdict.caller == .unsigned { _ = try claim.get() }
    try requireCaller(of: verdict)
    if let refusal = refusals.compactMap(\.self).first { throw refusal }
    injected = InjectedFaults(injections: verdict.injections)
    guard verdict.principal != nil else { return }
    question = asked
    if let claim = asked.signature, claim.wantsSigningKey {
      frames = try FrameSignatures(of: request, claim, at: signature.time, key: verdict.signingKey)
    }
  }

  func require(_ action: String, on place: DocumentPlace) async throws {
    if let refusal = try await refusals(of: action, on: [place])[0] { throw refusal }
  }

  /// One for each place; nil if the action is allowed there.
  func refusals(of action: String, on places: [DocumentPlace]) async throws -> [S3Error?] {
    let accesses = places.map { DelegatedAccess(action, on: $0) }
    guard var question else { return note(AccessVerdict(), on: accesses) }
    (question.request.accesses, question.appliesErrorRules) = (accesses, false)
    let verdict = try await ask(question)
    try requireCaller(of: verdict)
    return note(verdict, on: accesses)
  }

  /// As on Amazon, only a caller that may list a key learns that it is missing.
  func requireListing(of place: DocumentPlace) async throws {
    guard question != nil else { return }
    question?.conditions["prefix"] = place.key
    try await require("ListBucket", on: DocumentPlace(bucket: place.bucket, key: ""))
  }

  /// Returns when the audit trail has the request.
  func record(status: Int, error: String?) async throws {
    guard var report else { return }
    (report.status, report.error) = (status, error)
    if status == 403, error != "InvalidObjectState" { report.isRefused = true }
    do { try await gate.authority.record(report) } catch { throw Failure(cause: error) }
  }

  private func ask(_ question: AccessQuestion) async throws -> AccessVerdict {
    do { return try await gate.authority.decide(question) } catch { throw Failure(cause: error) }
  }

  /// A stranger must not write keys into the trail.
  private func note(_ verdict: AccessVerdict, on accesses: [DelegatedAccess]) -> [S3Error?] {
    for (position, var access) in accesses.enumerated() where verdict.admitsCaller {
      access.isRefused = verdict.refusals[position] != nil || report?.isRefused == true
      report?.request.accesses.append(access)
    }
    return accesses.indices.map { verdict.refusals[$0].map(S3Error.denied) }
  }

  private func requireCaller(of verdict: AccessVerdict) throws {
    switch verdict.caller {
    case .verified: return
    case .anybody: if gate.needsUsers { throw S3Error.denied("This address needs a cluster with authentication.") }
    case .unknownKey: throw S3Error(403, "InvalidAccessKeyId", "The access key or its token is unknown or revoked.")
    case .expiredToken: throw S3Error(400, "ExpiredToken", "The provided token has expired.")
    case .unsigned, .wrongSignature: throw S3Error.wrongSignature
    }
  }
}
