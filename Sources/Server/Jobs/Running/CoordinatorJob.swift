package import Catalog
package import Coordinator
import DataAPI
import Dispatch
import Environment
import NIOCore
import Synchronization

/// A job as its own code sees it. Its methods block.
///
/// `@unchecked Sendable`: it is made on a loop and then used by the job's thread alone.
package final class CoordinatorJob: @unchecked Sendable {
  package private(set) var record: JobRecord
  let site: JobSite
  let signals: JobSignals
  private let lease: NIOLoopBound<JobLease>
  private let loop: any EventLoop
  /// How often progress was saved.
  private(set) var saves: Int = 0
  var numbers: JobNumbers

  private final class Slot<Value: Sendable>: Sendable {
    let value: Mutex<Value?> = Mutex(nil)
    let isFilled: DispatchSemaphore = DispatchSemaphore(value: 0)
  }

  init(_ record: JobRecord, _ numbers: JobNumbers, _ lease: JobLease, _ loop: any EventLoop, _ site: JobSite) {
    self.record = record
    self.numbers = numbers
    self.site = site
    self.loop = loop
    signals = lease.signals
    self.lease = NIOLoopBound(lease, eventLoop: loop)
  }

  /// The newest catalog that this coordinator knows. Its tables have their stored names.
  package var catalog: Catalog { onLoop { lease, done in done(lease.target.catalog) } }

  package var wallTimeMs: UInt64 { site.clock.wallTimeMs }

  /// The time by which data may be deleted for its age. One wrong clock cannot move it ahead.
  package func ageTimeMs() throws -> UInt64 {
    let known: UInt64? = onLoop { lease, done in done(lease.target.ageTimeMs) }
    guard let known else { throw JobSetback("The nodes have not told the time.") }
    return known
  }

  /// Whether a client has cancelled the job. What the job reports after such an interruption is still stored.
  package var isCancelled: Bool { signals.interruption == .cancelled }

  var holdsLease: Bool { (signals.interruption ?? .cancelled) == .cancelled }

  /// Long loops must call this.
  package func check() throws(JobInterruption) {
    if signals.interruption != nil { throw JobInterruption() }
  }

  /// Stores the progress with the next heartbeat, and when the job ends. A successor may start from it.
  package func report(_ progress: [UInt8]) {
    record.progress = progress
    signals.report(progress)
  }

  /// Stores the progress now.
  package func save(_ progress: [UInt8]) throws {
    report(progress)
    while !store({ _ in }) { try pause(milliseconds: 100) }
    saves += 1
    try check()
  }

  /// Proves that no other coordinator has taken the job, also after a cancellation. Call it before replacing files.
  package func renewLease() throws(JobInterruption) {
    while holdsLease {
      if store({ _ in }) { return }
      Self.sleep(milliseconds: 100)
    }
    throw JobInterruption()
  }

  package func pause(milliseconds: Int) throws(JobInterruption) {
    let step: Int = 50
    for start in stride(from: 0, to: milliseconds, by: step) {
      try check()
      Self.sleep(milliseconds: min(step, milliseconds - start))
    }
    try check()
  }

  package func call(_ call: Call) throws(JobInterruption) -> CallOutcome { try calls([call])[0] }

  /// Makes the calls at once. The outcomes are in their order.
  package func calls(_ calls: [Call]) throws(JobInterruption) -> [CallOutcome] {
    try check()
    return submit(calls)
  }

  /// The catalog with every change that was answered before.
  package func freshCatalog() throws -> Catalog {
    guard case .refreshed = try call(.refreshCatalog) else { throw JobSetback("The metadata group does not answer.") }
    return catalog
  }

  /// As ``calls(_:)``, also after an interruption.
  func submit(_ calls: [Call]) -> [CallOutcome] {
    guard !calls.isEmpty else { return [] }
    return onLoop { lease, done in
      var outcomes: [CallOutcome] = calls.map { _ in .failed(.outcomeUnknown) }
      var open: Int = calls.count
      for (place, call) in calls.enumerated() {
        lease.target.submit(call) { outcome in
          outcomes[place] = outcome
          open -= 1
          if open == 0 { done(outcomes) }
        }
      }
    }
  }

  /// False if the change may not be stored.
  func store(_ change: @escaping @Sendable (inout JobRecord) -> Void) -> Bool {
    onLoop { lease, done in lease.store(change: change, done: done) }
  }

  static func sleep(milliseconds: Int) {
    _ = DispatchSemaphore(value: 0).wait(timeout: .now() + .milliseconds(milliseconds))
  }

  /// The loop of a coordinator that stops takes no more work. The thread then waits until the process ends.
  private func onLoop<Value: Sendable>(_ body: @escaping @Sendable (JobLease, @escaping (Value) -> Void) -> Void)
    -> Value
  {
    let slot: Slot<Value> = Slot()
    if signals.interruption != .stopping {
      loop.execute { [lease] in
        body(lease.value) { value in
          slot.value.withLock { $0 = value }
          slot.isFilled.signal()
        }
      }
    }
    slot.isFilled.wait()
    guard let value: Value = slot.value.withLock({ $0 }) else { fatalError("A job was woken without an answer.") }
    return value
  }
}
