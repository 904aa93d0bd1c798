import DataAPI
import Delegation
import Environment
internal import HTTPServer
import NIOCore
import Policies
import Telemetry

/// A call in which a service, such as that for documents, asks or reports about one of its own requests.
struct DelegatedCall {
  /// So many accesses share the policies' budget of one request.
  private static let accessesPerBudget = 100

  let call: GatedCall
  /// Of the service. Both are nil if requests are only audited.
  let admission: Admission?
  let users: Authenticator?
  let control: AccessControl
  let loop: any EventLoop

  /// If it throws, the call is not yet answered.
  func run(_ operation: DelegatedOperation) throws(AccessError) {
    if operation == .check, let question = call.body(as: AccessQuestion.self) {
      try permit(question.request, of: question.askingService ?? question.request.service)
      if let refusal = control.auditor?.refusal() { return call.answer(refusal) }
      decide(question, mayWait: true)
    } else if operation == .record, var report = call.body(as: AccessReport.self) {
      try permit(report.request, of: report.request.service)
      guard let auditor = control.auditor else { throw .unavailable("This coordinator has no audit trail.") }
      if admission == nil { report.principal = nil }
      auditor.record(report, by: admission?.caller.principal.arn ?? call.address, on: loop, call.reply)
    } else {
      throw .invalid("The body describes no request.")
    }
  }

  private func permit(_ request: DelegatedRequest, of service: String) throws(AccessError) {
    // A signing key for one of the coordinator's own services must never leave it.
    guard GatedCall.SigningService(rawValue: service) == nil, [service, "s3"].contains(request.service),
      service.utf8.count <= 64,
      service.allSatisfy({ $0.isLowercase || $0.isNumber || $0 == "-" }),
      request.accesses.count <= DelegatedOperation.accessesMax
    else { throw .invalid("The request must be for another service, and have a limited number of accesses.") }
    try admission?.require(DelegatedOperation.action, on: "arn:aws:\(service):::*")
  }

  private func decide(_ question: AccessQuestion, mayWait: Bool) {
    var verdict = AccessVerdict()
    verdict.isAudited = control.auditor != nil
    if question.isVouchedFor != true, let users, var origin = admission?.origin {
      (origin.address, origin.isSecure) = (question.request.address, question.request.isSecure)
      verdict.caller = judge(question, from: origin, users.directory, &verdict)
      // The key may have been made a moment ago.
      if mayWait, verdict.caller == .unknownKey {
        let bytes = call.request.body.readableBytes
        return users.watch.afterConfirmation(holding: bytes) { decide(question, mayWait: false) }
      }
      if !verdict.admitsCaller, !question.request.operation.isEmpty { control.failures.add() }
    }
    call.answer(question, with: verdict)
  }

  private func judge(
    _ question: AccessQuestion, from origin: RequestOrigin, _ directory: UserDirectory, _ verdict: inout AccessVerdict
  ) -> AccessVerdict.Caller {
    let service = question.askingService ?? question.request.service
    guard let signature = question.signature, let key = question.request.accessKey else { return .unsigned }
    guard let caller = directory.caller(accessKey: key, token: signature.token), caller.kind != .enrolment else {
      return .unknownKey
    }
    guard signature.isValid(secret: caller.secretKey, service: service) else { return .wrongSignature }
    guard origin.timeMs < caller.expiresAtMs else { return caller.kind == .session ? .expiredToken : .unknownKey }
    verdict.refusals = refusals(of: question, for: caller.principal, from: origin)
    if signature.wantsSigningKey, verdict.refusals.isEmpty {
      verdict.signingKey = signature.signingKey(secret: caller.secretKey, service: service)
    }
    return .verified(arn: caller.principal.arn)
  }

  private func refusals(
    of question: AccessQuestion, for principal: PolicyPrincipal, from origin: RequestOrigin
  ) -> [Int: String] {
    let prefix = question.request.service + ":"
    var (refusals, budget) = ([Int: String](), PolicyBudget())
    for (position, access) in question.request.accesses.enumerated() {
      if position.isMultiple(of: Self.accessesPerBudget) { budget = PolicyBudget() }
      let resource = access.arn + (access.key ?? "")
      let request = PolicyRequest(action: prefix + access.action, resource: resource, origin: origin) { key in
        key.hasPrefix(prefix) ? question.conditions[String(key.dropFirst(prefix.count))].map { [$0] } ?? [] : []
      }
      let decision = principal.decide(request, within: budget)
      if !decision.isAllowed {
        refusals[position] = decision.refusal(on: access.arn + (access.key == nil ? "" : "..."))
      }
    }
    return refusals
  }
}
