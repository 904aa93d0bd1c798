internal import DataAPI
internal import Items
internal import Jobs
internal import TableAPI

/// What clients are told of an import.
struct ImportDescription {
  private let transfer: Transfer
  private let request: ImportRequest
  private let progress: ImportProgress

  init(_ transfer: Transfer) throws {
    self.transfer = transfer
    request = try ImportRequest(transfer.order.asked)
    progress = try ImportProgress(transfer.record.progress)
  }

  static func describe(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    try exchange.transfer(.import, named: "ImportArn", in: body) { answer($0, exchange) }
  }

  static func answer(_ transfer: Transfer, _ exchange: Exchange) {
    guard let known: ImportDescription = try? ImportDescription(transfer) else { return exchange.fail(.unreadableJob) }
    exchange.succeed(JSONWriter.answer { $0.structure("ImportTableDescription", known.write) })
  }

  static func list(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let page: TransferPage = try TransferPage(.import, body, in: exchange.service.region)
    exchange.declare(table: nil)
    exchange.transfers(.import) { (all) throws(APIError) in
      exchange.succeed(
        page.answer("ImportSummaryList", all.filter { page.table == nil || $0.order.table == page.table }) {
          (try? ImportDescription($0))?.writeSummary(to: &$1)
        })
    }
  }

  /// As in the service, a skipped record fails the import although its table stays, and deleting the table cancels it.
  private var status: String {
    if transfer.record.failure == .tableGone { return "CANCELLED" }
    return failure == nil ? transfer.status : "FAILED"
  }

  private var failure: JobFailure? {
    guard transfer.record.status == .completed, progress.errors > 0 else { return transfer.record.failure }
    let listed: String = progress.errors > ImportJob.listedErrorsMax ? "The first \(ImportJob.listedErrorsMax)" : "All"
    let folder = "s3://\(request.source.bucket ?? "")/AWSDynamoDB/ImportErrors/\(transfer.id)/"
    let report =
      "\(listed) errors are listed in \(progress.reportFiles > 0 ? "\(folder) or " : "")the coordinator's log. "
      + "Search it for \(transfer.id). To import the corrected files, delete the table first or name another one"
    let lines: [String] =
      ["Some of the items failed validation checks and were not imported."] + progress.firstErrors + [report]
    return JobFailure(code: "ItemValidationError", message: lines.joined(separator: "\n"))
  }

  private func writeSummary(to writer: inout JSONWriter) {
    writer.member("ImportArn", transfer.arn)
    writer.member("ImportStatus", status)
    writer.member("TableArn", transfer.order.tableARN)
    writer.structure("S3BucketSource", request.source.write)
    // Programs written for the service expect it. No such log group exists: the errors are in the coordinator's log.
    writer.member(
      "CloudWatchLogGroupArn",
      "arn:aws:logs:\(transfer.order.region):\(Service.account):log-group:/aws-dynamodb/imports:*")
    writer.given("InputFormat", request.format)
    transfer.writeTimes(to: &writer)
  }

  private func write(to writer: inout JSONWriter) {
    writeSummary(to: &writer)
    writer.given(
      "TableId", transfer.record.table.map { TableIdentity.text(of: $0.uniqueID, in: transfer.order.region) })
    writer.echo(["ClientToken", "InputFormatOptions", "TableCreationParameters"], of: transfer.order.asked)
    writer.member("InputCompressionType", request.compression)
    writer.whole("ErrorCount", progress.errors)
    writer.whole("ProcessedSizeBytes", progress.shownBytes > 0 || transfer.record.hasEnded ? progress.shownBytes : nil)
    writer.whole("ProcessedItemCount", progress.shownRecords)
    // A job that failed has taken its table away.
    writer.whole("ImportedItemCount", transfer.record.failure == nil ? progress.shownImported : 0)
    writer.given("FailureCode", failure?.code)
    // SDKs drop members that DynamoDB does not have, and this is its only free text.
    let warnings = transfer.record.status == .completed ? progress.warnings.lines : []
    let lines = (failure.map { [$0.message] } ?? []) + warnings
    writer.given("FailureMessage", lines.isEmpty ? nil : lines.joined(separator: "\n"))
  }
}
