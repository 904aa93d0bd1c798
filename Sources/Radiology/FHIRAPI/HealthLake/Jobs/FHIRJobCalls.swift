internal import DatastoreKit
internal import Delegation
internal import DocumentKit
internal import FHIRStore
internal import Items
internal import OS
internal import WebService

/// Starts and shows the jobs of one kind. ``FHIRJobRun`` runs them.
struct FHIRJobCalls: Sendable {
  /// With the longest name of a type, a key of the output still fits into 1,024 bytes.
  private static let outputBytesMax = 850
  private static let statuses = [
    "SUBMITTED", "QUEUED", "IN_PROGRESS", "COMPLETED_WITH_ERRORS", "COMPLETED", "FAILED", "CANCEL_SUBMITTED",
    "CANCEL_IN_PROGRESS", "CANCEL_COMPLETED", "CANCEL_FAILED",
  ]
  private static let listMembers = [
    "DatastoreId", "NextToken", "MaxResults", "JobName", "JobStatus", "SubmittedBefore", "SubmittedAfter",
  ]

  let lake: HealthLake
  let kind: FHIRJob.Kind

  private var catalogue: DocumentCatalogue { lake.stores.catalogue }

  var routes: [WebRoute] {
    let members = ["DatastoreId", "JobName", "DataAccessRoleArn", "ClientToken", kind.outputMember]
    return [
      lake.route(
        kind.startAction, taking: members + (kind == .import ? ["InputDataConfig", "ValidationLevel"] : []), start),
      lake.route("DescribeFHIR\(kind.rawValue)Job", taking: ["DatastoreId", "JobId"], describe),
      lake.route("ListFHIR\(kind.rawValue)Jobs", taking: Self.listMembers, list),
    ]
  }

  private func start(_ call: LakeCall) async throws -> JSONValue {
    let request = try await request(call, in: call.allowedDatastore())
    if let input = request.input { try await call.web.require(input.listing) }
    let sample = kind == .import ? FHIRImport.manifestNames[0] : FHIRExport.fileName("Patient", number: 1)
    try await call.web.require(request.output.writing(sample))
    let job = FHIRJob(request: request, caller: call.web.caller, submittedAtMs: EpochTime.nowMs)
    let stored = try await job.submit(to: catalogue, beside: lake.stores.bucket) {
      _ = try await lake.datastores.row(request.datastore)
    }
    return stored.summary
  }

  private func request(_ call: LakeCall, in datastore: String) async throws -> FHIRJob.Request {
    let (body, own, id) = (call.body, lake.stores.bucket, try call.newID(in: "\(datastore)/\(kind.rawValue)"))
    let output = try body.part(kind.outputMember, taking: ["S3Configuration"]).part(
      "S3Configuration", taking: ["S3Uri", "KmsKeyId"])
    return try await FHIRJob.Request(
      id: id, datastore: datastore, name: body.label("JobName", lengthMax: 64), role: body.role("DataAccessRoleArn"),
      input: kind == .import ? ImportInput(body.part("InputDataConfig", taking: ["S3Uri"]), beside: own) : nil,
      output: JobFolder("S3Uri", of: output, beside: own, bytesMax: Self.outputBytesMax).subfolder(
        "\(datastore)-FHIR_\(kind.rawValue.uppercased())-\(id)"),
      key: output.label("KmsKeyId", lengthMax: 400),
      validation: body.option("ValidationLevel", of: ["strict", "structure-only"]))
  }

  private func describe(_ call: LakeCall) async throws -> JSONValue {
    let jobs = FHIRJob.all(in: try await call.allowedDatastore())
    guard let job = try await catalogue.get(call.body.word("JobId", bytesMax: 32), in: jobs)?.value,
      job.request.kind == kind
    else { throw WebError.noSuch("\(kind) job") }
    return .members(["\(kind.rawValue)JobProperties": job.properties])
  }

  private func list(_ call: LakeCall) async throws -> JSONValue {
    let datastore = try await lake.datastores.row(call.allowedDatastore(), orDeleted: true).name
    let matches = try call.body.filter(noun: "Job", verb: "Submitted", statuses: Self.statuses)
    var page: SortedPage<FHIRJob> = try call.page(of: datastore, isDescending: true)
    try await catalogue.visit(FHIRJob.all(in: datastore)) {
      let job = $0.value
      if job.request.kind == kind, matches(job.request.name, job.status, job.submittedAtMs) {
        page.offer(job, key: job.ticket)
      }
    }
    return JSONValue(fields: [
      "\(kind.rawValue)JobPropertiesList": .array(page.entries.map(\.properties)), "NextToken": page.nextToken,
    ])
  }
}
