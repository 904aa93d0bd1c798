internal import DatastoreKit
internal import DocumentKit
internal import Items
internal import OS
internal import WebService

/// An import or an export, as the table has it.
struct FHIRJob: QueuedJob {
  /// The raw values are stored, and are a part of the API's names.
  enum Kind: String, Codable, CaseIterable {
    case `import` = "Import"
    case export = "Export"

    var startAction: String { "StartFHIR\(rawValue)Job" }
    var outputMember: String { self == .import ? "JobOutputDataConfig" : "OutputDataConfig" }
  }

  struct Request: JobRequest, Codable, Sendable {
    let id: String
    let datastore: String
    let name: String?
    let role: String
    /// Nil for an export.
    let input: ImportInput?
    let output: JobFolder
    let key: String?
    let validation: String?

    var kind: Kind { input == nil ? .export : .import }
    var folders: [JobFolder] { [input?.folder, output].compactMap(\.self) }
  }

  static let queue = Shelf<JobTicket>("fhir/job-queue")

  let request: Request
  /// Its policies decide about each step.
  var caller: ServiceCaller
  let submittedAtMs: Int
  var startedAtMs: Int?
  var endedAtMs: Int?
  /// Counts the changes of the row.
  var revision = 0
  var imported = FHIRImportProgress()
  var exported = FHIRExportProgress()
  /// Why the whole job has failed.
  var failure: String?
  /// Why it makes no progress now.
  var obstacle: String?

  static func all(in datastore: String) -> Shelf<Self> { Shelf("fhir/jobs/\(datastore)") }

  /// It sorts by time, and ends with the id.
  var ticket: String { submittedAtMs.sortableDigits + request.id }

  var status: String {
    if endedAtMs == nil { return startedAtMs == nil ? "SUBMITTED" : "IN_PROGRESS" }
    return failure != nil
      ? "FAILED" : imported.hasErrors || exported.missingCount > 0 ? "COMPLETED_WITH_ERRORS" : "COMPLETED"
  }

  var summary: JSONValue {
    .members(["JobId": .text(request.id), "JobStatus": .text(status), "DatastoreId": .text(request.datastore)])
  }

  var properties: JSONValue {
    let output = JSONValue(fields: ["S3Uri": .text(request.output.uri), "KmsKeyId": request.key.map { .text($0) }])
    let shared = summary.setting([
      "JobName": request.name.map { .text($0) }, "SubmitTime": .timestamp(ms: submittedAtMs),
      "EndTime": endedAtMs.map(JSONValue.timestamp), "DataAccessRoleArn": .text(request.role),
      request.kind.outputMember: .members(["S3Configuration": output]), "Message": .text(message),
    ])
    guard let input = request.input else { return shared }
    return shared.setting([
      "InputDataConfig": .members(["S3Uri": .text(input.uri)]), "ValidationLevel": request.validation.map { .text($0) },
      "JobProgressReport": imported.report(afterMs: (endedAtMs ?? EpochTime.nowMs) - (startedAtMs ?? submittedAtMs)),
    ])
  }

  private var message: String {
    let progress = request.kind == .import ? imported.message : exported.message
    return [failure, progress, obstacle.map { "The job waits, and tries again: \($0)" }].compactMap(\.self).joined(
      separator: " ")
  }

  mutating func end(failure: String?) {
    (endedAtMs, self.failure, caller.signature, imported.place) = (EpochTime.nowMs, failure, nil, nil)
  }
}
