internal import Catalog
internal import DataAPI
internal import Environment
internal import ItemFiles
internal import Items
internal import Jobs
internal import Logging
internal import ObjectStores
internal import TableAPI

/// Fills a new table from files. A bad record is skipped and logged. The bucket is only read.
struct ImportJob: JobKind {
  /// The log lists so many errors. Further ones are only counted, or a small packed file could fill the disk.
  static let listedErrorsMax: UInt64 = 10_000

  let buckets: Buckets
  let logger: Logger

  var name: String { TransferKind.import.rawValue }

  func run(_ job: Jobs.CoordinatorJob) throws {
    if let writer: ItemWriter = try job.loader(), let table: TableDefinition = job.record.table?.definition {
      try JobFailure.catching { try ImportRun(job, self, table, writer).run() }
    }
    try job.finishTable()
  }
}

/// One attempt, from the last mark on.
private final class ImportRun {
  /// In `FailureMessage`.
  private static let shownErrorsMax: Int = 10
  private static let recordsPerReport: UInt64 = 4_096

  private let job: Jobs.CoordinatorJob
  private let writer: ItemWriter
  private let input: InputFiles
  private var logger: Logger
  /// Up to the last record, and up to the last mark.
  private var current: ImportProgress
  private var saved: ImportProgress

  init(_ job: Jobs.CoordinatorJob, _ kind: ImportJob, _ table: TableDefinition, _ writer: ItemWriter) throws {
    let transfer: Transfer = try Transfer(job.record)
    let request: ImportRequest = try ImportRequest(transfer.order.asked)
    (self.job, self.writer, logger) = (job, writer, kind.logger)
    logger[metadataKey: "import"] = "\(transfer.id)"
    saved = try ImportProgress(job.record.progress)
    current = saved
    input = try InputFiles(
      request.source, in: kind.buckets, from: saved.mark, unpacking: Compression(rawValue: request.compression) ?? .none
    ) { request.reader(of: $0, named: $1, for: table) }
  }

  func run() throws {
    let importedBefore: UInt64 = saved.imported
    writer.onProgress = { [unowned self] in show(imported: importedBefore + writer.writtenCount) }
    while let event: InputFiles.Event = try input.next(job) {
      try take(event)
      if writer.isFull || current.errors - saved.errors >= ImportJob.listedErrorsMax { try save() }
      if (current.imported + current.errors) % Self.recordsPerReport == 0 { writer.onProgress?() }
    }
    try save()
  }

  private func take(_ event: InputFiles.Event) throws {
    switch event {
    case .record(let record, let object, _):
      switch record.item {
      case .failure(let fault): note(fault.cause, object, line: record.line)
      case .success(let item):
        if let refusal: String = try writer.put(item) {
          note(refusal, object, line: record.line)
        } else {
          current.imported += 1
        }
      }
    case .end(let object, _, let fault, let notes):
      if let fault { note(fault.message, object.name, line: fault.line) }
      for note: String in notes {
        current.warnings.add(note, object: object.name)
        logger.notice("an import made an assumption", metadata: ["object": "\(object.name)", "note": "\(note)"])
      }
    }
  }

  private func note(_ message: String, _ object: String, line: Int?) {
    current.errors += 1
    guard current.errors <= ImportJob.listedErrorsMax else { return }
    let cause: String = reportedCause(message)
    let text: String = "\(object.suffix(200))\(line.map { ", line \($0)" } ?? ""): \(cause)"
    if current.firstErrors.count < Self.shownErrorsMax { current.firstErrors.append(text) }
    var details: Logger.Metadata = ["object": "\(object)", "cause": "\(cause)"]
    if let line { details["line"] = "\(line)" }
    logger.warning("an import skipped a record", metadata: details)
  }

  private func show(imported: UInt64) {
    (saved.shownRecords, saved.shownImported, saved.shownBytes) = (
      current.imported + current.errors, imported, input.bytesRead
    )
    job.report(saved.encode())
  }

  private func save() throws {
    let replacedBefore = writer.replacedCount
    try writer.flush()
    current.warnings.replacedCount += writer.replacedCount - replacedBefore
    current.mark = input.mark
    saved = current
    show(imported: saved.imported)
    try job.save(saved.encode())
  }
}
