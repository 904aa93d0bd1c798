internal import Catalog
internal import DataAPI
internal import Items
internal import Jobs
internal import TableAPI

/// `Gantry_1.DescribeRestore`: how far the newest restore into a table has come, or why it failed. DynamoDB tells neither.
enum DescribeRestore {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let name: String = try NamedTableRequest.parse(body)
    exchange.declare([RequestedAccess("DescribeTable", table: name)])
    exchange.jobs(kind: RestoreJob.kind) { jobs in
      guard let job: JobRecord = jobs.last(where: { $0.table?.definition.name == name }) else {
        return exchange.fail(APIError(.resourceNotFound, "No restore into the table \(name) is known."))
      }
      exchange.succeed(answer(job))
    }
  }

  private static func answer(_ job: JobRecord) -> [UInt8] {
    let progress: RestoreProgress = (try? RestoreProgress(job.progress)) ?? RestoreProgress()
    return JSONWriter.answer { writer in
      writer.member("Status", status(job, progress))
      writer.whole("Items", progress.written)
      writer.whole("ExpectedItems", max(progress.written, progress.expected))
      writer.moment("StartTime", job.startedAtMs)
      writer.moment("EndTime", job.endedAtMs)
      if job.status == .completed { writer.member("Digest", String(progress.done.digest, radix: 16)) }
      if let failure: JobFailure = job.failure { writer.member("Failure", failure.message) }
      if !job.hasEnded, !progress.setback.isEmpty { writer.member("Setback", progress.setback) }
    }
  }

  private static func status(_ job: JobRecord, _ progress: RestoreProgress) -> String {
    if job.hasEnded { return job.status == .completed ? "COMPLETED" : "FAILED" }
    return progress.isLoaded ? "INDEXING" : job.progress.isEmpty ? "WAITING" : "LOADING"
  }
}
