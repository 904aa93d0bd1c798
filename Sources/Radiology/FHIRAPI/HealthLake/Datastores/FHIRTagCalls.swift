internal import DatastoreKit
internal import DocumentKit
internal import FHIRStore
internal import Items
internal import WebService

struct FHIRTagCalls: Sendable {
  let lake: HealthLake

  var routes: [WebRoute] {
    [
      lake.route("ListTagsForResource", taking: ["ResourceARN"], list),
      lake.route("TagResource", taking: ["ResourceARN", "Tags"]) { try await change($0, to: $0.body.tags) },
      lake.route("UntagResource", taking: ["ResourceARN", "TagKeys"]) { call in
        let keys = try call.body.list("TagKeys")
        return try await change(call) { $0.filter { !keys.contains(.text($0.key)) } }
      },
    ]
  }

  private func list(_ call: LakeCall) async throws -> JSONValue {
    let tags = try await row(call).value.tags.sorted { $0.key < $1.key }
    return .members(["Tags": .array(tags.map { .members(["Key": .text($0), "Value": .text($1)]) })])
  }

  private func change(_ call: LakeCall, to new: ([String: String]) throws -> [String: String]) async throws -> JSONValue
  {
    try await DocumentCatalogue.retrying {
      let row = try await row(call)
      return try await lake.stores.catalogue.commit([row.with { $0.tags = try new($0.tags) }.replacing(row)])
    }
    return .object([])
  }

  private func row(_ call: LakeCall) async throws -> FHIRDatastore.Row {
    let id = try TagRules.datastore(in: call.body.text("ResourceARN"), named: "ResourceARN", form: lake.access.arn)
    try await call.require(datastore: id)
    return try await lake.datastores.row(id)
  }
}
