internal import DataAPI
internal import Environment
internal import ItemFiles
internal import Items
internal import ObjectStores
internal import TableAPI

/// The files that a bulk put writes to its output bucket.
///
/// Source: "Bulk put items output and reconciliation", Amazon DynamoDB Developer Guide.
struct BulkPutReports {
  /// The service adds the item to these errors, and to those of nesting.
  private static let causesWithImage: [String] = ["Missing the key", "Index Key", "index key"]

  private let request: BulkPutRequest
  private let bucket: any Bucket
  private let folder: String
  private var errors: NumberedFiles
  private var conditions: NumberedFiles
  /// The lines of the manifest. The job's progress has no room for them.
  private var entries: NumberedFiles

  init(_ request: BulkPutRequest, id: String, in buckets: Buckets) throws(ObjectStoreError) {
    self.request = request
    bucket = try request.output.open(in: buckets)
    folder = "\(request.output.folder)BulkOperation/\(Service.account):\(id)"
    errors = NumberedFiles(in: bucket, "\(folder)-0/output/errors/output-", ".json.gz")
    conditions = NumberedFiles(in: bucket, "\(folder)-0/output/condition-check-failures/output-", ".json.gz")
    entries = NumberedFiles(in: bucket, "\(folder)/_unfinished/", "")
  }

  var isFull: Bool { errors.isFull || conditions.isFull || entries.isFull }

  mutating func error(_ refusal: String, of record: FileRecord, in object: String, at index: UInt64) {
    guard request.outputTypes?.contains("ERROR") == true else { return }
    let (arn, cause): (String, String) = (arn(of: object), reportedCause(refusal))
    errors.add { writer in
      Self.write(cause, arn, (index, record.line), to: &writer)
      if case .success(let item) = record.item, Self.causesWithImage.contains(where: { cause.contains($0) }) {
        Self.write(item, as: "newImage", to: &writer)
      } else if let json: [UInt8] = record.deepItem {
        writer.key("newImage")
        writer.rawValue(Array(#"{"Item":"#.utf8) + json + Array("}".utf8))
      }
    }
  }

  /// - Parameter records: how many of the object were read.
  mutating func error(_ fault: FileFault, in object: String, after records: UInt64) {
    guard request.outputTypes?.contains("ERROR") == true else { return }
    let arn: String = arn(of: object)
    // Later on, our own cause warns of the items that were put.
    let cause: String =
      fault.isOfCompression && records == 0 ? "The S3 object could not be decompressed" : fault.message
    errors.add { Self.write(reportedCause(cause), arn, (nil, fault.line), to: &$0) }
  }

  mutating func conditionFailure(
    in object: String, at index: UInt64, new: EncodedItem, old: EncodedItem?
  ) {
    guard request.outputTypes?.contains("CONDITION_CHECK_FAILURE") == true else { return }
    let arn: String = arn(of: object)
    conditions.add { writer in
      Self.write("The conditional request failed", arn, (index, nil), to: &writer)
      Self.write(new, as: "newImage", to: &writer)
      if let old { Self.write(old, as: "oldImage", to: &writer) }
    }
  }

  mutating func entry(_ object: StoredObject, _ status: String, records: UInt64) {
    let arn: String = arn(of: object.name)
    entries.add { writer in
      writer.member("inputSourceArn", arn)
      writer.member("fileProcessingStatus", status)
      writer.key("processedRanges")
      writer.rawValue(Array((records == 0 ? "[]" : "[[0,\(records - 1)]]").utf8))
      writer.given("etag", object.tag)
    }
  }

  mutating func flush(_ progress: inout BulkPutProgress) throws(ObjectStoreError) {
    try errors.flush(count: &progress.errorFiles)
    try conditions.flush(count: &progress.conditionFiles)
    try entries.flush(count: &progress.manifestFiles)
  }

  func writeManifest(_ progress: BulkPutProgress) throws(ObjectStoreError) {
    try bucket.replace("\(folder)/manifest-files.json", try entries.joined(count: progress.manifestFiles))
  }

  /// Also removes a report that an earlier attempt wrote just before it crashed.
  func tidy(_ progress: BulkPutProgress) {
    errors.delete(progress.errorFiles...progress.errorFiles)
    conditions.delete(progress.conditionFiles...progress.conditionFiles)
    entries.delete(0...progress.manifestFiles)
  }

  private func arn(of object: String) -> String { "arn:aws:s3:::\(request.input.bucket ?? "")/\(object)" }

  /// In the form of a record, so that it can be put again.
  private static func write(_ image: EncodedItem, as name: StaticString, to writer: inout JSONWriter) {
    writer.structure(name) { writer in
      writer.key("Item")
      try? writer.item(image)
    }
  }

  private static func write(
    _ message: String, _ arn: String, _ place: (index: UInt64?, line: Int?), to writer: inout JSONWriter
  ) {
    writer.structure("itemLocation") { writer in
      writer.member("inputSourceArn", arn)
      writer.whole("itemIndex", place.index)
      writer.whole("line", place.line.map { UInt64($0) })
    }
    writer.key("errorMessages")
    writer.value(.array([.text(message)]))
  }
}
