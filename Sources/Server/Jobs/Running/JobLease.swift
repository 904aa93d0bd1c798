import DataAPI
import Environment

/// The right of one runner to run one job. Every change of the job's record renews it. Confined to the runner's loop.
final class JobLease {
  let signals: JobSignals = JobSignals()
  let target: any CallTarget
  private let name: String
  private let holder: JobRecord.Holder
  private let clock: any Clock
  /// When the last change that was stored had been sent.
  private var renewedAt: Instant
  private var changesUnderWay: Int = 0

  init(_ name: String, _ holder: JobRecord.Holder, _ target: any CallTarget, _ clock: any Clock, at: Instant) {
    self.name = name
    self.holder = holder
    self.target = target
    self.clock = clock
    renewedAt = at
  }

  func tick(now: Instant) {
    let age: Span = now.since(renewedAt)
    if age >= .milliseconds(JobLimits.leaseMs) { return signals.interrupt(.leaseLost) }
    guard changesUnderWay == 0, age >= .milliseconds(JobLimits.heartbeatMs), signals.interruption != .leaseLost else {
      return
    }
    store(change: { _ in }, done: { _ in })
  }

  /// Stores the newest progress and `change`, if this runner still holds the job. `done` learns whether it did.
  func store(change: @escaping (inout JobRecord) -> Void, done: @escaping (Bool) -> Void) {
    let sentAt: Instant = clock.now
    var isHeld: Bool = false
    changesUnderWay += 1
    target.updateJob(named: name, renews: true) { [self] stored in
      isHeld = stored?.holder == holder && stored?.hasEnded == false
      guard isHeld, var record: JobRecord = stored else { return }
      record.progress = signals.progress ?? record.progress
      change(&record)
      stored = record
    } done: { [self] update in
      changesUnderWay -= 1
      if !isHeld { signals.interrupt(.leaseLost) }
      guard isHeld, case .done(let record) = update else { return done(false) }
      renewedAt = max(renewedAt, sentAt)
      if record?.status == .cancelling { signals.interrupt(.cancelled) }
      done(true)
    }
  }
}
