import Environment
import Logging
import Telemetry

/// A job from its claim to its end.
extension CoordinatorJob {
  private typealias Ending = (status: JobRecord.Status, failure: JobFailure?)

  /// Without the lease it leaves the record as it is, and whoever takes the job next goes on.
  func carryOut(_ kind: any JobKind) {
    var logger: Logger = site.logger
    logger[metadataKey: "job"] = "\(record.kind)/\(record.id)"
    let level: Logger.Level = record.request.isEmpty ? .debug : .info
    logger.log(level: level, record.progress.isEmpty ? "a job starts" : "a job goes on")
    guard let ending: Ending = run(kind, logger).map({ fenced($0, kind) }), end(ending) else {
      return logger.notice("a job is interrupted")
    }
    guard let failure: JobFailure = ending.failure else { return logger.log(level: level, "a job has ended") }
    site.failures.add()
    logger.error("a job has failed", metadata: ["code": "\(failure.code)", "cause": "\(failure.message)"])
  }

  private func run(_ kind: any JobKind, _ logger: Logger) -> Ending? {
    var setbacks: JobSetbacks = JobSetbacks()
    while true {
      let savesBefore: Int = saves
      do {
        // Such a job runs even if it is cancelled already, to report what an earlier holder wrote.
        if setbacks.pauseMs > 0 || !kind.writesBesideClients { try pause(milliseconds: setbacks.pauseMs) }
        try kind.run(self)
        return (.completed, nil)
      } catch is JobInterruption {
        return signals.interruption == .cancelled ? (.cancelled, nil) : nil
      } catch let failure as JobFailure {
        return (.failed, failure)
      } catch {
        guard setbacks.allowsAnotherRun(after: error, madeProgress: saves > savesBefore, now: site.clock.now) else {
          return (.failed, JobFailure(code: "InternalServerError", message: "\(error)"))
        }
        logger.warning("a job met a fault and tries again", metadata: ["cause": "\(error)"])
      }
    }
  }

  private func fenced(_ ending: Ending, _ kind: any JobKind) -> Ending {
    guard kind.writesBesideClients, !fenceWrites() else { return ending }
    let message: String =
      "A shard has not answered for ten minutes. Some writes of this operation may still take effect."
    return (.failed, JobFailure(code: "InternalServerError", message: message))
  }

  /// The table of a job that failed goes first, so that a client who reads the failure can use the name again.
  private func end(_ ending: Ending) -> Bool {
    while holdsLease {
      if ending.status == .completed || deleteTable() {
        let endedAtMs: UInt64 = wallTimeMs
        if store({ ($0.status, $0.failure, $0.endedAtMs) = (ending.status, ending.failure, endedAtMs) }) { return true }
      }
      Self.sleep(milliseconds: 50)
    }
    return false
  }
}
