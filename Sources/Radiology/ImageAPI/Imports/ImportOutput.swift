internal import DatastoreKit
internal import Delegation
internal import DocumentKit
internal import ImageStore
internal import Items
internal import OS
internal import ObjectStores

/// Amazon's files about a job. Every server would write the same bytes.
struct ImportOutput {
  static let successName = "SUCCESS/success.ndjson"
  static let warningName = "WARNING/warning.ndjson"
  static let names = [successName, "FAILURE/failure.ndjson", warningName, "job-output-manifest.json"]

  let job: DICOMImportJob
  let images: Images

  /// What the caller must be allowed. The output shows the keys of the input.
  static func accesses(of job: DICOMImportJob.Request) -> [DelegatedAccess] {
    [DelegatedAccess("ListBucket", bucket: job.input.bucket, key: job.input.prefix)]
      + names.map { DelegatedAccess("PutObject", bucket: job.output.bucket, key: job.output.prefix + $0) }
  }

  /// The manifest comes last.
  func write() async throws {
    var (successes, failures, warnings) = ([UInt8](), [UInt8](), [UInt8]())
    var (instances, total) = ([String: Set<String>](), 0)
    var versions: [String: Int] = [:]
    try await images.index.catalogue.visit(job.outcomes) { row in
      total += row.value.count
      for file in row.value {
        if let imageSet = file.imageSet, let instance = file.instance {
          instances[imageSet, default: []].insert(instance)
          versions[imageSet] = max(versions[imageSet] ?? 1, file.version ?? 1)
          successes += line(file, ["importResponse": json(imageSet, version: file.version)])
          if file.warning != nil { warnings += line(file, ["importResponse": json(imageSet, warningOf: file)]) }
        } else {
          failures += line(
            file, ["exception": .members(["exceptionType": .text(file.exception), "message": .text(file.cause)])])
        }
      }
    }
    guard total == job.scannedCount else { throw CommandError("another server has ended this job") }
    let (bucket, prefix) = (job.request.output.bucket(beside: images.bucket), job.request.output.prefix)
    let files = [successes, failures, warnings, manifest(instances.mapValues(\.count), versions: versions).serialized]
    for (name, bytes) in zip(Self.names, files) {
      try await bucket.put(
        bytes, at: prefix + name, type: "application/\(name.hasSuffix(".json") ? "json" : "x-ndjson")")
    }
  }

  private func line(_ file: ImportedFile, _ outcome: KeyValuePairs<String, JSONValue?>) -> [UInt8] {
    JSONValue.members(["inputFile": .text(file.key)]).setting(outcome).serialized + [UInt8(ascii: "\n")]
  }

  private func json(_ imageSet: String, version: Int?) -> JSONValue {
    .members([
      "imageSetId": .text(imageSet), "imageSetVersion": .integer(version ?? 1), "isPrimary": .bool(true),
    ])
  }

  private func json(_ imageSet: String, warningOf file: ImportedFile) -> JSONValue {
    let warning = JSONValue.members([
      "warning_reason_code": .integer(file.warning), "type": .text("DataSetDoesNotMatchSOPClass"),
      "message": .text(file.cause),
    ])
    return json(imageSet, version: file.version).setting(["warnings": .array([warning])])
  }

  private func manifest(_ counts: [String: Int], versions: [String: Int]) -> JSONValue {
    let (request, output) = (job.request, job.request.output.uri)
    let sets = counts.sorted { $0.key < $1.key }.map {
      json($0, version: versions[$0]).setting(["numberOfMatchedSOPInstances": .integer($1)])
    }
    let summary = JSONValue.members([
      "jobId": .text(request.id), "datastoreId": .text(request.datastore), "inputS3Uri": .text(request.input.uri),
      "outputS3Uri": .text(output), "successOutputS3Uri": .text("\(output)SUCCESS/"),
      "failureOutputS3Uri": .text("\(output)FAILURE/"), "warningsOutputS3Uri": .text("\(output)WARNING/"),
      "numberOfScannedFiles": .integer(job.scannedCount),
      "numberOfImportedFiles": .integer(job.importedCount),
      "numberOfFilesWithCustomerError": .integer(job.refusedCount),
      // A job waits until a failure of the servers has passed.
      "numberOfFilesWithServerError": .integer(0), "numberOfGeneratedImageSets": .integer(sets.count),
      "imageSetsSummary": .array(sets),
    ])
    return .members(["jobSummary": summary])
  }
}
