internal import DatastoreKit
internal import DocumentKit
internal import ImageStore
internal import Items
internal import WebService

/// The three operations on tags. Only datastores have tags.
struct DatastoreTags: Sendable {
  let index: ImageIndex
  let access: ImageAccess

  var routes: [WebRoute] {
    [
      WebRoute("GET", "/tags/{arn*}", "ListTagsForResource", serve: list),
      WebRoute("POST", "/tags/{arn*}", "TagResource", serve: add),
      WebRoute("DELETE", "/tags/{arn*}", "UntagResource", serve: remove),
    ]
  }

  static func adding(_ request: BodyMembers, to old: [String: String] = [:]) throws -> [String: String] {
    guard case .object(let members)? = request.json["tags"] else { throw WebError.invalid("tags must be an object.") }
    return try TagRules.adding(members.map { (String(decoding: $0.name, as: UTF8.self), $0.value.text) }, to: old)
  }

  private func list(_ call: any WebCall) async throws -> WebAnswer {
    let tags = try await index.datastore(datastore(of: call, for: "ListTagsForResource")).value.tags ?? [:]
    return WebAnswer(json: .members(["tags": .texts(tags)]))
  }

  private func add(_ call: any WebCall) async throws -> WebAnswer {
    let id = try await datastore(of: call, for: "TagResource")
    let request = try await BodyMembers(call, taking: ["tags"])
    return try await change(id) { try Self.adding(request, to: $0) }
  }

  private func remove(_ call: any WebCall) async throws -> WebAnswer {
    let keys = Set(call.query.filter { $0.name == "tagKeys" }.map(\.value))
    return try await change(datastore(of: call, for: "UntagResource")) { $0.filter { !keys.contains($0.key) } }
  }

  private func change(_ id: String, _ new: ([String: String]) throws -> [String: String]) async throws -> WebAnswer {
    try await DocumentCatalogue.retrying {
      let row = try await index.datastore(id)
      return try await index.catalogue.commit([row.with { $0.tags = try new($0.tags ?? [:]) }.replacing(row)])
    }
    return WebAnswer(json: .object([]))
  }

  private func datastore(of call: any WebCall, for action: String) async throws -> String {
    let id = try TagRules.datastore(in: call.parameters["arn"] ?? "", named: "resourceArn") {
      access.arn(datastore: $0)
    }
    try await call.require(access.to(action, datastore: id))
    return id
  }
}
