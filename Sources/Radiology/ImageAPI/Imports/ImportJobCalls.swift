internal import DatastoreKit
internal import DocumentKit
internal import ImageStore
internal import Items
internal import OS
internal import ObjectStores
internal import WebService

/// Starts and shows import jobs. ``ImportStep`` runs them.
struct ImportJobCalls: Sendable {
  private static let members = [
    "jobName", "dataAccessRoleArn", "clientToken", "inputS3Uri", "outputS3Uri", "inputOwnerAccountId",
  ]

  let images: Images
  let access: ImageAccess

  private var catalogue: DocumentCatalogue { images.index.catalogue }

  var routes: [WebRoute] {
    [
      WebRoute("POST", "/startDICOMImportJob/datastore/{datastoreId}", "StartDICOMImportJob", serve: start),
      WebRoute("GET", "/getDICOMImportJob/datastore/{datastoreId}/job/{jobId}", "GetDICOMImportJob", serve: get),
      WebRoute("GET", "/listDICOMImportJobs/datastore/{datastoreId}", "ListDICOMImportJobs", serve: list),
    ]
  }

  private func start(_ call: any WebCall) async throws -> WebAnswer {
    let datastore = try call.id("datastoreId")
    try await call.require(access.to("StartDICOMImportJob", datastore: datastore))
    let request = try request(await BodyMembers(call, taking: Self.members), in: datastore)
    for needed in ImportOutput.accesses(of: request) { try await call.require(needed) }
    let job = DICOMImportJob(request: request, caller: call.caller, submittedAtMs: EpochTime.nowMs)
    let stored = try await job.submit(to: catalogue, beside: images.bucket) {
      try await images.index.datastore(datastore)
    }
    return WebAnswer(json: summary(stored))
  }

  private func request(_ members: BodyMembers, in datastore: String) throws -> DICOMImportJob.Request {
    let (id, role) = (try members.newID(in: datastore), try members.role("dataAccessRoleArn"))
    if members.has("inputOwnerAccountId") { _ = try members.choice("inputOwnerAccountId", of: [BodyMembers.account]) }
    return try DICOMImportJob.Request(
      id: id, datastore: datastore, name: members.has("jobName") ? members.word("jobName", bytesMax: 64) : id,
      role: role, input: JobFolder("inputS3Uri", of: members, beside: images.bucket),
      output: JobFolder("outputS3Uri", of: members, beside: images.bucket).subfolder("\(datastore)-DicomImport-\(id)"))
  }

  private func get(_ call: any WebCall) async throws -> WebAnswer {
    let datastore = try call.id("datastoreId")
    try await call.require(access.to("GetDICOMImportJob", datastore: datastore))
    guard let id = try? call.id("jobId"),
      let job = try await catalogue.get(id, in: DICOMImportJob.all(in: datastore))?.value
    else { throw WebError.noSuch("import job") }
    let properties = summary(job).setting([
      "inputS3Uri": .text(job.request.input.uri), "outputS3Uri": .text(job.request.output.uri),
    ])
    return WebAnswer(json: .members(["jobProperties": properties]))
  }

  private func list(_ call: any WebCall) async throws -> WebAnswer {
    let datastore = try call.id("datastoreId")
    try await call.require(access.to("ListDICOMImportJobs", datastore: datastore))
    try await images.index.datastore(datastore)
    let wanted = try call.option("jobStatus", of: DICOMImportJob.statuses)
    var page = try SortedPage<DICOMImportJob>(call, question: datastore + (wanted ?? ""))
    try await catalogue.visit(DICOMImportJob.all(in: datastore)) {
      guard wanted == nil || $0.value.status == wanted else { return }
      page.offer($0.value, key: $0.value.submittedAtMs.sortableDigits + $0.name)
    }
    return WebAnswer(
      json: .init(fields: ["jobSummaries": .array(page.entries.map(summary)), "nextToken": page.nextToken]))
  }

  private func summary(_ job: DICOMImportJob) -> JSONValue {
    JSONValue(fields: [
      "jobId": .text(job.request.id), "jobName": .text(job.request.name), "jobStatus": .text(job.status),
      "datastoreId": .text(job.request.datastore), "dataAccessRoleArn": .text(job.request.role),
      "submittedAt": .timestamp(ms: job.submittedAtMs), "endedAt": job.endedAtMs.map(JSONValue.timestamp),
      "message": .text(job.message),
    ])
  }
}
