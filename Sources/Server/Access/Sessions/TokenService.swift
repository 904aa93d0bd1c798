import Client
import DataAPI
import Dates
import Policies

/// The two calls of STS.
struct TokenService {
  let form: QueryForm
  let admission: Admission
  let users: UserDirectory

  func answer(_ call: GatedCall) {
    guard let action = form.action else {
      let text: String = "Gantry serves GetCallerIdentity and AssumeRole, in a well-formed body of at most 16 KB."
      return call.refuse(.invalid(text, stsCode: "InvalidAction"))
    }
    do throws(AccessError) {
      let content: String = action == .assumeRole ? try assumeRole() : identity
      call.answer(
        STSAnswer.success(action, content, requestID: call.requestID()),
        as: action == .assumeRole ? .other : .getCallerIdentity)
    } catch {
      call.refuse(error)
    }
  }

  private var identity: String {
    STSAnswer.texts([
      "Arn": admission.caller.principal.arn, "UserId": admission.caller.userID, "Account": Service.account,
    ])
  }

  private func assumeRole() throws(AccessError) -> String {
    let request: AssumeRoleRequest = try AssumeRoleRequest(form)
    let role: StoredPrincipal = try trustingRole(request)
    guard request.seconds <= role.sessionSecondsMax else {
      throw .invalid("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.")
    }
    guard admission.caller.kind == .user || request.seconds <= AccessLimits.sessionSecondsDefault else {
      throw .invalid(
        "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.")
    }
    return try credentials(for: request, role)
  }

  private func credentials(for request: AssumeRoleRequest, _ role: StoredPrincipal) throws(AccessError) -> String {
    let key: AWSCredentials = .random(prefix: "GSIA")
    let session: RoleSession = RoleSession(
      secret: key.secretKey, rolePath: role.path, roleID: role.id, name: request.name,
      firstKey: admission.caller.firstKey, policy: request.policy, tags: request.tags,
      expiresAtMs: (admission.origin.timeMs / 1_000 + UInt64(request.seconds)) * 1_000)
    let token: String = session.sealed(by: users.seals.tokens, context: key.accessKey).base64
    guard token.utf8.count <= AccessLimits.tokenBytesMax else {
      throw .invalid("The session's policy and tags are too large together.", stsCode: "PackedPolicyTooLarge")
    }
    let arn: String = "arn:aws:sts::\(Service.account):assumed-role/\(role.name)/\(request.name)"
    let credentials: KeyValuePairs<String, String> = [
      "AccessKeyId": key.accessKey, "SecretAccessKey": key.secretKey, "SessionToken": token,
      "Expiration": CalendarTime(ms: session.expiresAtMs).preciseISO,
    ]
    return STSAnswer.element("Credentials", credentials)
      + STSAnswer.element("AssumedRoleUser", ["AssumedRoleId": session.userID, "Arn": arn])
  }

  /// A missing role and a role that does not trust the caller get the same answer.
  private func trustingRole(_ request: AssumeRoleRequest) throws(AccessError) -> StoredPrincipal {
    func refusal(_ action: String) -> AccessError {
      let caller: String = admission.caller.principal.arn
      return .denied("User: \(caller) is not authorized to perform: \(action) on resource: \(request.roleARN)")
    }
    guard request.roleARN.hasPrefix(StoredPrincipal.arnPrefix + "role/"),
      let role = users.principal(String(request.roleARN.dropFirst(StoredPrincipal.arnPrefix.count))),
      let trust = try? PolicyDocument(Array(role.trust.utf8), kind: .trust, name: "trust")
    else { throw refusal("sts:AssumeRole") }
    var context: [String: [String]] = request.context
    for (key, value) in role.tags { context["aws:ResourceTag/\(key)"] = [value] }
    for action: String in request.tags.isEmpty ? ["sts:AssumeRole"] : ["sts:AssumeRole", "sts:TagSession"] {
      let asked: PolicyRequest = PolicyRequest(
        action: action, resource: role.arn, context: context, origin: admission.origin)
      guard admission.caller.principal.decide(asked, resourcePolicy: trust).isAllowed else { throw refusal(action) }
    }
    return role
  }
}
