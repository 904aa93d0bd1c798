internal import DatastoreKit
internal import DocumentKit
internal import FHIRKit
internal import FHIRStore
internal import Items
internal import WebService

/// Makes, shows and deletes datastores. Answers have Amazon's status for a change that has begun.
struct FHIRDatastoreCalls: Sendable {
  private static let statuses = [
    "CREATING", "ACTIVE", "DELETING", "DELETED", "CREATE_FAILED", "UPDATING", "UPDATE_FAILED",
  ]
  /// Such a datastore is erased before the answer, because Amazon's waiter asks only every two minutes.
  private static let smallVersionsMax = 2_000

  let lake: HealthLake

  var routes: [WebRoute] {
    [
      lake.route("CreateFHIRDatastore", taking: FHIRDatastore.Request.members, create),
      lake.route("DescribeFHIRDatastore", taking: ["DatastoreId"], describe),
      lake.route("ListFHIRDatastores", taking: ["Filter", "NextToken", "MaxResults"], list),
      lake.route("DeleteFHIRDatastore", taking: ["DatastoreId"], delete),
    ]
  }

  private func create(_ call: LakeCall) async throws -> JSONValue {
    try await call.require(datastore: "*")
    let (id, request) = try (call.newID(in: "datastores"), FHIRDatastore.Request(call.body))
    if !request.tags.isEmpty { try await call.web.require(lake.access.to("TagResource", datastore: id)) }
    guard let known = try await lake.datastores.create(id, request) else { return summary(id, "CREATING", call) }
    guard known.request == request else { throw WebError.reusedToken }
    return summary(id, known.status.rawValue, call)
  }

  private func describe(_ call: LakeCall) async throws -> JSONValue {
    let row = try await lake.datastores.row(call.allowedDatastore(), orDeleted: true)
    return .members(["DatastoreProperties": properties(row, call)])
  }

  private func list(_ call: LakeCall) async throws -> JSONValue {
    try await call.require(datastore: "*")
    let filter = try call.body.part(
      "Filter", taking: ["DatastoreName", "DatastoreStatus", "CreatedBefore", "CreatedAfter"])
    let matches = try filter.filter(noun: "Datastore", verb: "Created", statuses: Self.statuses)
    var page: SortedPage<FHIRDatastore.Row> = try call.page(isDescending: false)
    try await lake.datastores.visit { row in
      let store = row.value
      guard store.status != .deleted || filter.has("DatastoreStatus"),
        matches(store.request.name, store.status.rawValue, store.createdAtMs)
      else { return }
      page.offer(row, key: store.createdAtMs.sortableDigits + row.name)
    }
    return JSONValue(fields: [
      "DatastorePropertiesList": .array(page.entries.map { properties($0, call) }), "NextToken": page.nextToken,
    ])
  }

  private func delete(_ call: LakeCall) async throws -> JSONValue {
    let id = try await call.allowedDatastore()
    guard id != FHIRSettings.defaultDatastore else {
      throw WebError.inConflict("The default datastore shows the department. It cannot be deleted.")
    }
    let size = try? await lake.stores[id].index(for: .zero).total
    try await lake.datastores.close(id)
    if let size, size <= Self.smallVersionsMax { try? await DatastoreUpkeep(stores: lake.stores).erase(id) }
    return summary(id, "DELETING", call)
  }

  private func summary(_ id: String, _ status: String, _ call: LakeCall) -> JSONValue {
    .members([
      "DatastoreId": .text(id), "DatastoreArn": .text(lake.access.arn(datastore: id)), "DatastoreStatus": .text(status),
      "DatastoreEndpoint": .text("\(call.web.origin)/datastore/\(id)/r4/"),
    ])
  }

  private func properties(_ row: FHIRDatastore.Row, _ call: LakeCall) -> JSONValue {
    let request = row.value.request
    let key = request.keyType.map {
      JSONValue(fields: ["CmkType": .text($0), "KmsKeyId": request.key.map { .text($0) }])
    }
    return summary(row.name, row.value.status.rawValue, call).setting([
      "DatastoreName": request.name.map { .text($0) }, "CreatedAt": .timestamp(ms: row.value.createdAtMs),
      "DatastoreTypeVersion": .text("R4"), "SseConfiguration": key.map { .members(["KmsEncryptionConfig": $0]) },
      "IdentityProviderConfiguration": .members(["AuthorizationStrategy": .text("AWS_AUTH")]),
      "NlpConfiguration": .members(["Status": .text(request.findsCodes ? "ENABLED" : "DISABLED")]),
    ])
  }
}
