internal import Catalog
internal import DataAPI
internal import Dates
internal import Items
internal import Jobs
internal import Messages
internal import ObjectStores
internal import TableAPI

/// What clients and the manifest say of an export.
struct ExportDescription {
  let transfer: Transfer
  let request: ExportRequest
  var progress: ExportProgress
  /// Nil in a folder, which encrypts nothing.
  private let algorithm: String?

  init(_ transfer: Transfer, in buckets: Buckets?) throws {
    self.transfer = transfer
    request = try ExportRequest(transfer.order.asked)
    progress = try ExportProgress(transfer.record.progress)
    algorithm = buckets?.isFolder == false ? request.location.algorithm ?? "AES256" : nil
  }

  /// Holds the manifests.
  var folder: String { "\(request.location.folder)\(transfer.id)/" }

  private var fromMs: UInt64? { transfer.order.reachedFromMs ?? request.period?.fromMs.map { UInt64(clamping: $0) } }

  private var toMs: UInt64 {
    transfer.order.reachedMs ?? (request.timeMs ?? request.period?.toMs).map { UInt64(clamping: $0) }
      ?? [transfer.order.toMs, progress.toMs].first { $0 > 0 } ?? transfer.record.startedAtMs
  }

  static func describe(_ body: UnsafeBufferPointer<UInt8>, _ transfers: TransferService, _ exchange: Exchange)
    throws(APIError)
  {
    try exchange.transfer(.export, named: "ExportArn", in: body) { answer($0, transfers, exchange) }
  }

  static func answer(_ transfer: Transfer, _ transfers: TransferService, _ exchange: Exchange) {
    guard let export: ExportDescription = try? ExportDescription(transfer, in: transfers.buckets) else {
      return exchange.fail(.unreadableJob)
    }
    exchange.succeed(JSONWriter.answer { $0.structure("ExportDescription", export.write) })
  }

  /// As in the service, `TableArn` means the table that has the name now.
  static func list(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let page: TransferPage = try TransferPage(.export, body, in: exchange.service.region)
    exchange.declare(table: nil)
    exchange.transfers(.export) { (all) throws(APIError) in
      let id: UInt32? = page.table.flatMap(exchange.service.anyTable)?.id.rawValue
      if page.table != nil, id == nil { return exchange.succeed(JSONWriter.answer { _ in }) }
      exchange.succeed(
        page.answer("ExportSummaries", all.filter { page.table == nil || $0.order.tableID == id }) { transfer, writer in
          writer.member("ExportArn", transfer.arn)
          writer.member("ExportStatus", transfer.status)
          writer.member("ExportType", transfer.order.asked["ExportType"]?.text ?? "FULL_EXPORT")
        })
    }
  }

  private func write(to writer: inout JSONWriter) {
    let isComplete: Bool = transfer.record.status == .completed
    writer.member("ExportArn", transfer.arn)
    writer.member("ExportStatus", transfer.status)
    transfer.writeTimes(to: &writer)
    writer.member("TableArn", transfer.order.tableARN)
    writer.member("TableId", transfer.order.shownTableID)
    writer.echo(
      ["ClientToken", "S3Bucket", "S3BucketOwner", "S3Prefix", "S3SseKmsKeyId", "ExportType", "FilterSpecification"],
      of: transfer.order.asked)
    writer.given("S3SseAlgorithm", algorithm)
    writer.member("ExportFormat", request.format)
    writer.failure(transfer.record.failure)
    writer.given("ExportManifest", isComplete ? folder + "manifest-summary.json" : nil)
    writer.whole("BilledSizeBytes", isComplete ? progress.sizeBytes : nil)
    // The service shows it only at the end. Here it is also the progress of a long export.
    writer.whole("ItemCount", isComplete || progress.files > 0 ? progress.items : nil)
    guard let fromMs else { return writer.moment("ExportTime", toMs) }
    writer.structure("IncrementalExportSpecification") { writer in
      writer.moment("ExportFromTime", fromMs)
      writer.moment("ExportToTime", toMs)
      writer.member("ExportViewType", request.view)
    }
  }

  /// The file `manifest-summary.json`.
  func summary(endedAtMs: UInt64) -> [UInt8] {
    func time(_ milliseconds: UInt64?) -> String? { milliseconds.map { CalendarTime(ms: $0).preciseISO } }
    let (location, isFull): (S3Location, Bool) = (request.location, fromMs == nil)
    let texts: [(name: StaticString, value: String?)] = [
      ("version", isFull ? "2020-06-30" : "2023-08-01"), ("exportArn", transfer.arn),
      ("startTime", time(transfer.record.startedAtMs)), ("endTime", time(endedAtMs)),
      ("tableArn", transfer.order.tableARN),
      ("tableId", transfer.order.shownTableID), (isFull ? "exportTime" : "exportToTime", time(toMs)),
      ("s3Bucket", location.bucket), ("s3Prefix", location.prefix), ("s3SseAlgorithm", algorithm),
      ("s3SseKmsKeyId", location.keyID), ("manifestFilesS3Key", folder + "manifest-files.json"),
      ("outputFormat", request.format), ("exportType", request.type ?? "FULL_EXPORT"),
    ]
    return JSONWriter.answer { writer in
      for (name, value) in texts {
        writer.key(name)
        if let value { writer.string(value) } else { writer.null() }
      }
      writer.given("exportFromTime", time(fromMs))
      writer.given("outputView", isFull ? nil : request.view)
      writer.whole("billedSizeBytes", progress.sizeBytes)
      writer.whole("itemCount", progress.items)
    }
  }
}

extension APIError {
  static let unreadableJob: APIError = APIError(
    .internalServer, "This release cannot read the record of the operation.")
}
