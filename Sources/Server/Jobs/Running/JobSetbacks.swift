import Environment

/// The faults that a job has met since it last saved progress.
struct JobSetbacks {
  private var count: Int = 0
  private var since: Instant = .zero

  /// Before the next run.
  var pauseMs: Int { count == 0 ? 0 : JobLimits.firstPauseMs << (min(count, JobLimits.runsMax - 1) - 1) }

  /// False if the job gives up.
  mutating func allowsAnotherRun(after error: any Error, madeProgress: Bool, now: Instant) -> Bool {
    if madeProgress || count == 0 { (count, since) = (0, now) }
    count += 1
    let isOutage: Bool = (error as? JobSetback)?.isOutage == true
    return count < JobLimits.runsMax || isOutage && now.since(since) < .milliseconds(JobLimits.stallMs)
  }
}
