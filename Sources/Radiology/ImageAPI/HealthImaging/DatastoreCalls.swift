internal import Bytes
internal import DatastoreKit
internal import Digests
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import OS
internal import WebService

/// A change is complete when it is answered. The answer still has Amazon's status for a change that has begun.
struct DatastoreCalls: Sendable {
  private static let statuses = ["CREATING", "CREATE_FAILED", "ACTIVE", "DELETING", "DELETED"]
  private static let format = "HTJ2K"
  private static let members = ["datastoreName", "clientToken", "tags", "kmsKeyArn", "losslessStorageFormat"]

  let images: Images
  let access: ImageAccess

  private var index: ImageIndex { images.index }

  var routes: [WebRoute] {
    [
      WebRoute("POST", "/datastore", "CreateDatastore", serve: create),
      WebRoute("GET", "/datastore", "ListDatastores", serve: list),
      WebRoute("GET", "/datastore/{datastoreId}", "GetDatastore", serve: get),
      WebRoute("DELETE", "/datastore/{datastoreId}", "DeleteDatastore", serve: delete),
    ]
  }

  private func create(_ call: any WebCall) async throws -> WebAnswer {
    try await call.require(access.to("CreateDatastore", datastore: "*"))
    let new = try newRow(await BodyMembers(call, taking: Self.members))
    let id = new.name
    if new.value.tags?.isEmpty == false { try await call.require(access.to("TagResource", datastore: id)) }
    if try await index.catalogue.commit([new.replacing(nil)]) { return answer(id, "CREATING") }
    let known = try await row(id)
    guard known.value.requestDigest == new.value.requestDigest else { throw WebError.reusedToken }
    return answer(id, status(of: known))
  }

  private func newRow(_ request: BodyMembers) throws -> DatastoreRow {
    if request.has("losslessStorageFormat") { _ = try request.choice("losslessStorageFormat", of: [Self.format]) }
    let id = try request.newID(in: "datastores")
    let name = request.has("datastoreName") ? try request.word("datastoreName", bytesMax: 256) : id
    var record = DatastoreRecord(name: name, createdAtMs: EpochTime.nowMs)
    if request.has("tags") { record.tags = try DatastoreTags.adding(request) }
    if request.has("kmsKeyArn") { record.kmsKeyArn = try request.word("kmsKeyArn", bytesMax: 512, signs: ":/_-") }
    let asked = JSONValue.array([.text(name), .text(record.kmsKeyArn), .texts(record.tags ?? [:])])
    record.requestDigest = SHA256.hash(asked.serialized).hexadecimal
    return DatastoreRecord.shelf.row(id, record)
  }

  private func get(_ call: any WebCall) async throws -> WebAnswer {
    let id = try call.id("datastoreId")
    try await call.require(access.to("GetDatastore", datastore: id))
    let known = try await row(id)
    let properties = summary(known).setting([
      "kmsKeyArn": known.value.kmsKeyArn.map { .text($0) }, "losslessStorageFormat": .text(Self.format),
    ])
    return WebAnswer(json: .members(["datastoreProperties": properties]))
  }

  private func list(_ call: any WebCall) async throws -> WebAnswer {
    try await call.require(access.to("ListDatastores", datastore: "*"))
    let wanted = try call.option("datastoreStatus", of: Self.statuses) ?? "ACTIVE"
    var page = try SortedPage<DatastoreRow>(call, question: wanted, isDescending: false)
    try await index.catalogue.visit(DatastoreRecord.shelf) {
      if status(of: $0) == wanted { page.offer($0, key: $0.value.createdAtMs.sortableDigits + $0.name) }
    }
    let summaries = JSONValue.array(page.entries.map(summary))
    return WebAnswer(json: JSONValue(fields: ["datastoreSummaries": summaries, "nextToken": page.nextToken]))
  }

  private func delete(_ call: any WebCall) async throws -> WebAnswer {
    let id = try call.id("datastoreId")
    try await call.require(access.to("DeleteDatastore", datastore: id))
    guard id != ImagingSettings.defaultDatastore else {
      throw WebError.inConflict("The default datastore gets the department's images. It cannot be deleted.")
    }
    try await deleteRejectedStudies(in: id)
    try await DocumentCatalogue.retrying {
      let known = try await row(id)
      if known.value.deletedAtMs != nil { return true }
      guard known.value.studyCount == 0 else {
        throw WebError.inConflict("Delete the datastore's image sets first. A failed upload counts for an hour.")
      }
      return try await index.catalogue.commit([known.with { $0.deletedAtMs = EpochTime.nowMs }.replacing(known)])
    }
    return answer(id, "DELETING")
  }

  /// No search finds them, so they go with their datastore. It does nothing if the datastore has other images.
  private func deleteRejectedStudies(in id: String) async throws {
    var withdrawn: [SeriesPlace] = []
    for try await study in index.studies(in: id) {
      let sets = try await index.imageSets(of: study.value.place)
      guard sets.allSatisfy(\.value.isWithdrawn) else { return }
      withdrawn += sets.map(\.value.place)
    }
    for place in withdrawn { try await images.delete(place) }
  }

  /// Also a deleted one.
  private func row(_ id: String) async throws -> DatastoreRow {
    guard let row = try await index.catalogue.get(id, in: DatastoreRecord.shelf) else {
      throw WebError.noSuch("datastore")
    }
    return row
  }

  private func status(of row: DatastoreRow) -> String { row.value.deletedAtMs == nil ? "ACTIVE" : "DELETED" }

  private func answer(_ id: String, _ status: String) -> WebAnswer {
    WebAnswer(json: .members(["datastoreId": .text(id), "datastoreStatus": .text(status)]))
  }

  private func summary(_ row: DatastoreRow) -> JSONValue {
    .members([
      "datastoreId": .text(row.name), "datastoreName": .text(row.value.name), "datastoreStatus": .text(status(of: row)),
      "datastoreArn": .text(access.arn(datastore: row.name)), "createdAt": .timestamp(ms: row.value.createdAtMs),
      "updatedAt": .timestamp(ms: row.value.deletedAtMs ?? row.value.createdAtMs),
    ])
  }
}
