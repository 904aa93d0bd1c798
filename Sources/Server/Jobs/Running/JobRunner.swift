import Catalog
import DataAPI
import Dispatch
import Environment
import Logging
import NIOCore

/// Takes the jobs that nobody runs, and renews their leases. Confined to one loop.
///
/// A lease compares no clocks: a job is free when its record has stayed the same for a while on this runner's own clock.
final class JobRunner {
  struct Sighting {
    let version: UInt64
    let since: Instant
    /// Nil if a newer release wrote it.
    let record: JobRecord?
  }

  let site: JobSite
  let target: any CallTarget
  private let loop: any EventLoop
  private let holder: JobRecord.Holder
  private(set) var sightings: [String: Sighting] = [:]
  private var seenVersion: (records: UInt64, foundings: Int) = (0, 0)
  private var leases: [String: JobLease] = [:]
  /// Records and tables with a change under way.
  var busy: Set<String> = []
  /// Since when each table has been without its job, by the name of the table.
  var orphans: [String: Instant] = [:]
  private var tidiedAt: Instant = .zero
  private var isStopped: Bool = false

  init(_ site: JobSite, _ target: any CallTarget, _ loop: any EventLoop, number: Int) {
    self.site = site
    self.target = target
    self.loop = loop
    holder = JobRecord.Holder(coordinator: site.coordinator, life: site.life, loop: UInt64(number))
  }

  func tick() {
    guard !isStopped, !site.kinds.isEmpty else { return }
    let now: Instant = site.clock.now
    look(now: now)
    for lease in leases.values { lease.tick(now: now) }
    for (name, sighting) in sightings where isFree(sighting, now: now) && leases[name] == nil && !busy.contains(name) {
      claim(name, sighting)
    }
    guard holder.loop == 0, now.since(tidiedAt) >= .seconds(1), target.isReady else { return }
    tidiedAt = now
    tidy(now: now)
  }

  func stop() {
    isStopped = true
    for lease in leases.values { lease.signals.interrupt(.stopping) }
  }

  private func look(now: Instant) {
    let records: RecordSet = target.catalog.localRecords
    guard (records.version, target.foundings) != seenVersion else { return }
    if target.foundings != seenVersion.foundings { sightings = [:] }
    seenVersion = (records.version, target.foundings)
    var seen: [String: Sighting] = [:]
    for stored in records.records where stored.name.hasPrefix(JobRecord.prefix) {
      let known: Sighting? = sightings[stored.name].flatMap { $0.version == stored.version ? $0 : nil }
      seen[stored.name] = known ?? Sighting(version: stored.version, since: now, record: try? JobRecord(stored.bytes))
    }
    sightings = seen
  }

  private func isFree(_ sighting: Sighting, now: Instant) -> Bool {
    guard let record: JobRecord = sighting.record, !record.hasEnded else { return false }
    guard let other: JobRecord.Holder = record.holder, other != holder else { return true }
    if other.coordinator == holder.coordinator, other.life != holder.life { return true }
    return now.since(sighting.since) >= .milliseconds(JobLimits.takeoverMs)
  }

  private func claim(_ name: String, _ sighting: Sighting) {
    guard let seen: JobRecord = sighting.record,
      let kind: any JobKind = site.kinds.first(where: { $0.name == seen.kind }), site.takeThread()
    else { return }
    let askedAt: Instant = site.clock.now
    var isTaken: Bool = false
    busy.insert(name)
    target.updateJob(named: name, renews: true) { [self] record in
      isTaken = target.catalog.localRecords[name]?.version == sighting.version
      if isTaken { record?.holder = holder }
    } done: { [self] update in
      busy.remove(name)
      guard isTaken, !isStopped, case .done(let record?) = update else { return site.returnThread() }
      start(record, JobNumbers(claiming: seen, version: sighting.version), kind, at: askedAt)
    }
  }

  private func start(_ record: JobRecord, _ numbers: JobNumbers, _ kind: any JobKind, at: Instant) {
    let lease: JobLease = JobLease(record.name, holder, target, site.clock, at: at)
    if record.status == .cancelling { lease.signals.interrupt(.cancelled) }
    leases[record.name] = lease
    let job: CoordinatorJob = CoordinatorJob(record, numbers, lease, loop, site)
    let bound: NIOLoopBound<JobRunner> = NIOLoopBound(self, eventLoop: loop)
    DispatchQueue(label: "job").async { [site, loop] in
      job.carryOut(kind)
      site.returnThread()
      if job.signals.interruption != .stopping { loop.execute { bound.value.leases[record.name] = nil } }
    }
  }
}
