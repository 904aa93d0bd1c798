import Catalog
import Coordinator
import DataAPI
import Environment

/// What the runner of a coordinator's first loop does once a second. Several coordinators may do it at once.
extension JobRunner {
  private static let scheduledID: String = "scheduled"

  func tidy(now: Instant) {
    deleteOrphans(now: now)
    guard let ageTimeMs: UInt64 = target.ageTimeMs else { return }
    for kind in site.kinds {
      startIfDue(kind, atMs: ageTimeMs)
      forgetOldest(of: kind, atMs: ageTimeMs)
    }
  }

  private func startIfDue(_ kind: any JobKind, atMs: UInt64) {
    let new: JobRecord = JobRecord(kind: kind.name, id: Self.scheduledID, startedAtMs: atMs)
    change(new.name) { [target] record in
      guard record?.hasEnded != false, kind.isDue(after: record, in: target.catalog, atMs: atMs) else {
        return
      }
      record = new
    }
  }

  private func forgetOldest(of kind: any JobKind, atMs: UInt64) {
    var count: Int = 0
    var oldest: (name: String, endedAtMs: UInt64)?
    for (name, sighting) in sightings where sighting.record?.kind == kind.name {
      guard let endedAtMs: UInt64 = sighting.record?.endedAtMs else { continue }
      count += 1
      if endedAtMs < oldest?.endedAtMs ?? .max { oldest = (name, endedAtMs) }
    }
    guard let oldest,
      count > JobLimits.endedMax || oldest.endedAtMs + JobLimits.endedRetentionMs < atMs
    else { return }
    change(oldest.name) { if $0?.endedAtMs == oldest.endedAtMs { $0 = nil } }
  }

  private func change(_ name: String, _ body: @escaping (inout JobRecord?) -> Void) {
    guard busy.insert(name).inserted else { return }
    target.updateJob(named: name, change: body) { [self] _ in busy.remove(name) }
  }

  /// A coordinator may die between making a table and storing its job.
  private func deleteOrphans(now: Instant) {
    var found: [String: Instant] = [:]
    for table in target.catalog.tables where table.status != .deleting {
      guard let fill: TableFill = table.fill, !isFilled(table, by: fill.job) else { continue }
      let since: Instant = orphans[table.name] ?? now
      found[table.name] = since
      guard now.since(since) >= .milliseconds(JobLimits.orphanMs), busy.insert(table.name).inserted else { continue }
      target.submit(.abandon(table, atMs: site.clock.wallTimeMs)) { [self] _ in busy.remove(table.name) }
    }
    orphans = found
  }

  private func isFilled(_ table: Table, by job: String) -> Bool {
    guard let sighting: Sighting = sightings[job] else { return false }
    return sighting.record.map { !$0.hasEnded && $0.table?.uniqueID == table.uniqueID } ?? true
  }
}
