import Catalog
import Coordinator
import DataAPI
import Environment
internal import HTTPServer
import Items

/// Runs one ``UserOperation`` on the newest catalog. A change is worked out again if another one came first.
struct UserAdministration {
  let request: UserRequest
  let call: GatedCall
  /// Both are nil while authentication is off.
  let admission: Admission?
  let users: Authenticator?
  let service: Service

  func run(attempt: Int = 1) {
    // Before the wait, because no bound counts this body once it is decompressed.
    guard case .object = request.json else {
      return call.refuse(.invalid("The body must be a JSON object of at most 128 KB."))
    }
    service.target.submit(.refreshCatalog) { outcome in
      guard case .refreshed = outcome else { return call.refuse(.unconfirmed) }
      do throws(AccessError) {
        try authorise()
        try carryOut(attempt: attempt)
      } catch {
        call.refuse(error)
      }
    }
  }

  private func authorise() throws(AccessError) {
    // A key that was revoked a moment ago must not make itself a successor.
    let current: Admission? = try users?.renew(admission, call)
    let action: String = "gantry:\(request.operation.rawValue)"
    switch request.operation {
    case .enrol, .hasChange: break
    case .listPrincipals, .listRecords: try current?.require(action, on: "*")
    case .getPrincipal, .createPrincipal, .updatePrincipal, .deletePrincipal, .addKey, .expireKeys, .revokeKeys:
      try current?.require(action, on: StoredPrincipal.arnPrefix + (try request.path()))
    }
  }

  private func carryOut(attempt: Int) throws(AccessError) {
    guard let directory: UserDirectory = users?.directory else {
      if request.operation == .listRecords { return answer(try localRecords()) }
      throw .invalid("This cluster has no users: its topology lacks `authentication: required`.")
    }
    var change: DirectoryChange = DirectoryChange(users: directory, nowMs: service.clock.wallTimeMs)
    switch request.operation {
    case .listRecords: return answer(try localRecords())
    case .listPrincipals:
      return answer(.members(["users": list("user/", directory), "roles": list("role/", directory)]))
    case .getPrincipal: return answer(try principal(in: directory).json(in: directory, nowMs: change.nowMs))
    case .hasChange:
      let (isPresent, effect) = try (hasChange(directory), request.text("Effect") ?? "")
      let isReplaced = isPresent && PrincipalEffect.isUndone(effect, in: directory)
      return answer(.members(["present": .bool(isPresent), "replaced": .bool(isReplaced)]))
    case .createPrincipal: try change.create(request)
    case .updatePrincipal: try change.update(principal(in: directory), by: request)
    case .deletePrincipal: try change.delete(principal(in: directory))
    case .addKey: try change.addKey(to: principal(in: directory), request)
    case .expireKeys: try change.expireKeys(of: principal(in: directory), request)
    case .revokeKeys: try change.revokeKeys(of: principal(in: directory), request)
    case .enrol:
      for user in request.json["Users"]?.elements ?? [] { try change.enrol(UserRequest(operation: .enrol, json: user)) }
    }
    store(change, attempt: attempt)
  }

  private func store(_ change: DirectoryChange, attempt: Int) {
    let versions: [String: String] = Dictionary(change.records.map { ($0.name, "\($0.version)") }) { $1 }
    let receipt: JSONValue = .members([
      "change": .of(texts: versions), "warnings": .array(change.warnings.map { .text($0) }),
      "effect": .text(change.effect?.token(change.users.seals) ?? ""),
      "otherRegions": .array(service.otherRegions.map { .text($0) }),
    ])
    guard !change.records.isEmpty else { return answer(receipt) }
    let records: RecordChange = RecordChange(.shared, change.records, expectedVersion: change.users.records.version)
    service.target.submit(.putRecords(records)) { outcome in
      switch outcome {
      case .catalog(.done): answer(receipt)
      case .catalog(.recordsRefused) where attempt < AccessLimits.attemptsMax: run(attempt: attempt + 1)
      case .failed(.failed(let text)), .failed(.unavailable(let text)): call.refuse(.unavailable(text))
      default: call.refuse(.unavailable("The change may or may not be stored: see `gantry users list`."))
      }
    }
  }

  private func principal(in directory: UserDirectory) throws(AccessError) -> StoredPrincipal {
    let path: String = try request.path()
    guard let found = directory.principal(path) else { throw .invalid("There is no \(path): see `gantry users list`.") }
    return found
  }

  private func list(_ prefix: String, _ directory: UserDirectory) -> JSONValue {
    .array(directory.principals(prefix).map { $0.json(in: directory, nowMs: service.clock.wallTimeMs) })
  }

  private func hasChange(_ directory: UserDirectory) throws(AccessError) -> Bool {
    let wanted: [(name: String, text: String?)] = try request.changes("Change")
    return wanted.allSatisfy { (name: String, text: String?) -> Bool in
      guard let held = directory.records[name], let version = UInt64(text ?? "") else { return false }
      return held.version >= version
    }
  }

  private func localRecords() throws(AccessError) -> JSONValue {
    let prefix: String = try request.text("Prefix") ?? ""
    let records: [JSONValue] = service.target.catalog.localRecords.records.filter { $0.name.hasPrefix(prefix) }.map {
      .members(["name": .text($0.name), "version": .integer($0.version), "bytes": .text($0.bytes.base64)])
    }
    return .members(["records": .array(records)])
  }

  private func answer(_ json: JSONValue) { call.answer(HTTPAnswer(status: 200, json: json.serialized)) }
}
