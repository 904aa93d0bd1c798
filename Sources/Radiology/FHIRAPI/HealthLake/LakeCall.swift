internal import DatastoreKit
internal import DocumentKit
internal import Items
internal import WebService

/// One request to HealthLake's API.
struct LakeCall {
  let web: any WebCall
  let body: BodyMembers
  fileprivate let operation: String
  fileprivate let access: FHIRAccess

  /// Throws unless the caller may use this operation there.
  func require(datastore: String) async throws { try await web.require(access.to(operation, datastore: datastore)) }

  func allowedDatastore() async throws -> String {
    let id = try body.word("DatastoreId", bytesMax: 32, signs: "._-")
    try await require(datastore: id)
    return id
  }

  func newID(in scope: String) throws -> String {
    body.has("ClientToken")
      ? try body.newID(in: scope, token: "ClientToken") : BodyMembers.id(from: DocumentContent.newID())
  }

  func page<Entry>(of scope: String = "", isDescending: Bool) throws -> SortedPage<Entry> {
    try SortedPage(
      size: body.json["MaxResults"]?.compact, sizeMax: 500, token: body.has("NextToken") ? body.text("NextToken") : nil,
      question: operation + scope, isDescending: isDescending)
  }
}

extension HealthLake {
  func route(
    _ operation: String, taking members: [String], _ serve: @escaping @Sendable (LakeCall) async throws -> JSONValue
  ) -> WebRoute {
    WebRoute(target: "HealthLake.\(operation)") { web in
      let call = LakeCall(
        web: web, body: try await BodyMembers(web, taking: members), operation: operation, access: access)
      return WebAnswer(rpc: try await serve(call))
    }
  }
}

extension BodyMembers {
  /// An object within this one. A missing one is empty.
  func part(_ name: String, taking names: [String]) throws -> Self {
    try Self(json.member(name) ?? .object([]), of: name, taking: names)
  }

  func label(_ name: String, lengthMax: Int) throws -> String? {
    guard let value = json.member(name) else { return nil }
    guard let text = value.text, (1...lengthMax).contains(text.utf16.count) else {
      throw WebError.invalid("\(name) must have 1 to \(lengthMax) characters.")
    }
    return text
  }

  func option(_ name: String, of choices: [String]) throws -> String? {
    has(name) ? try choice(name, of: choices) : nil
  }

  func list(_ name: String) throws -> [JSONValue] {
    guard let list = json.member(name)?.elements else { throw WebError.invalid("\(name) must be a list.") }
    return list
  }

  func tags(addedTo old: [String: String] = [:]) throws -> [String: String] {
    try TagRules.adding(list("Tags").map { ($0["Key"]?.text, $0["Value"]?.text) }, to: old)
  }

  /// A test by the members NOUNName, NOUNStatus, VERBAfter and VERBBefore.
  func filter(noun: String, verb: String, statuses: [String]) throws -> (_ name: String?, _ status: String, _ ms: Int)
    -> Bool
  {
    let (name, status) = try (label("\(noun)Name", lengthMax: 256), option("\(noun)Status", of: statuses))
    let (after, before) = try (ms("\(verb)After") ?? -.infinity, ms("\(verb)Before") ?? .infinity)
    return { (name ?? $0) == $0 && (status ?? $1) == $1 && after < Double($2) && Double($2) < before }
  }

  private func ms(_ name: String) throws -> Double? {
    guard let value = json.member(name) else { return nil }
    guard let seconds = value.double else { throw WebError.invalid("\(name) must be the seconds since 1970.") }
    return (seconds * 1_000).rounded()
  }
}
