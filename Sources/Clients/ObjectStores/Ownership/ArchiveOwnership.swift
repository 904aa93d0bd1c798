package import Environment
internal import OS
package import Settings
internal import Synchronization

/// Decides whether a cluster may write to a region's archive. Calls block. See docs/internals/archive-owner.md.
package final class ArchiveOwnership: Sendable {
  package enum Verdict: Equatable, Sendable {
    case own
    /// The archive has no owner, or its owner is lost.
    case free
    /// Only time tells whether this owner still runs.
    case undecided(owner: String)
    case refused(reason: String)
  }

  private struct State {
    var confirmedAt: ContinuousClock.Instant?
    var identifiedAt: ContinuousClock.Instant?
    var watched: (entry: OwnerLog.Entry, since: ContinuousClock.Instant)?
    /// It outlasts the owner. Otherwise a second cluster would fill the archive just when a restore needs it.
    var refusal: String?
  }

  /// The first advice for an archive that is not at its place.
  package static let mountAdvice = "Mount its disk, or correct the setting 'archive'."
  /// An owner that has not renewed its record for so long is lost.
  package static let silenceSeconds = 30
  /// How far the clocks of two machines may differ. S3 allows as much.
  private static let skewSeconds = 900
  /// For so long, writes to S3 rely on one look at the record.
  private static let trustTime = Duration.seconds(1)

  let archive: ArchiveSettings
  let claimant: ArchiveClaimant
  let log: OwnerLog
  let identity: ArchiveIdentity
  private let state = Mutex(State())

  /// Nil without a claimant, and in a trial.
  package init?(_ settings: ArchiveSettings) {
    guard let claimant = settings.claimant, settings.origin == nil else { return nil }
    self.claimant = claimant
    archive = settings.whole
    let identity = ArchiveIdentity(of: settings.whole, copyPath: claimant.identityPath)
    self.identity = identity
    log = OwnerLog(of: settings.whole) { identity.allowsNewFolders }
  }

  /// Comes before each write. Claims a free archive.
  package func require() throws(ObjectStoreError) {
    let start = ContinuousClock.now
    if isTrusted(state.withLock { $0.confirmedAt }) { return }
    try confirmIdentity()
    for _ in 0..<5 {
      let entry = try log.newest()
      switch verdict(on: entry) {
      case .own:
        // A full disk must not hold up a backup or an expiry. The next call tries again.
        try? identity.remember()
        return state.withLock { $0.confirmedAt = start }
      case .free:
        // Only a process that can remember an archive can tell a new one from a missing disk.
        if claimant.identityPath == nil, try !isUsed() {
          throw ObjectStoreError(.unavailable, "no node has begun an archive at \(archive); is its disk mounted?")
        }
        _ = try write(.running, after: entry)
      case .undecided(let owner): throw ObjectStoreError(.unavailable, "waiting to see whether \(owner) still runs")
      case .refused(let reason): throw ObjectStoreError(.refused, "\(reason). \(advice)")
      }
    }
    throw ObjectStoreError(.unavailable, "the owner of the archive \(archive) keeps changing")
  }

  /// Why the archive's place does not hold the archive that this cluster remembers. Nil if it does, or none is remembered.
  package func doubt() throws(ObjectStoreError) -> String? {
    if case .doubtful(let cause) = try identity.check() { cause } else { nil }
  }

  /// Throws if there is a ``doubt()``. Returns false if the cluster remembers no archive.
  @discardableResult
  package func confirmIdentity() throws(ObjectStoreError) -> Bool {
    let start = ContinuousClock.now
    let finding = try identity.check()
    if case .doubtful(let cause) = finding { throw ObjectStoreError(.unavailable, "\(cause). \(adoptionAdvice)") }
    state.withLock { $0.identifiedAt = start }
    return finding == .same
  }

  /// As ``confirmIdentity()``, but it spares S3 a request after each other one.
  func recheckIdentity() throws(ObjectStoreError) {
    if !isTrusted(state.withLock { $0.identifiedAt }) { try confirmIdentity() }
  }

  /// Ends a ``doubt()``: whatever lies at the archive's place becomes this cluster's archive.
  package func adopt() throws(ObjectStoreError) {
    if try doubt() != nil { try identity.renew() }
  }

  /// Whether another cluster has written last, or is about to.
  package func hasOtherOwner() throws(ObjectStoreError) -> Bool {
    guard let record = try log.newest()?.record else { return false }
    return !isOwn(record) && (!record.cluster.isEmpty || record.state != .released)
  }

  private func isTrusted(_ lookedAt: ContinuousClock.Instant?) -> Bool {
    guard archive.bucket != nil, let lookedAt else { return false }
    return .now < lookedAt + Self.trustTime
  }

  private var adoptionAdvice: String {
    let target = claimant.folder.map { "--data \(ShellWord.quoted($0))" } ?? "--config FILE"
    return "\(Self.mountAdvice) If it is lost, run: gantry backup adopt \(target)"
  }

  /// For a restore: waits for a verdict, and claims an archive that holds anything.
  package func acquire() throws(ObjectStoreError) {
    while case .undecided = verdict(on: try log.newest()) { Pause.milliseconds(500) }
    if case .refused = verdict(on: try log.newest()) { try require() }
    // A full disk must not hold up a restore.
    if try isUsed() { try? require() }
  }

  /// For a command that starts a cluster. Writes nothing.
  ///
  /// - Parameter getsNewID: the claimant is about to become a new cluster. If it is a copy, its original may still run.
  package func verdict(getsNewID: Bool) throws(ObjectStoreError) -> Verdict {
    let newest = try log.newest()
    guard getsNewID, let entry = newest else { return verdict(on: newest) }
    guard isOwn(entry.record) else { return verdict(onOther: entry) }
    let isElsewhere = entry.record.folder != claimant.folder
    if isElsewhere, entry.record.hasData(for: archive) { return verdict(onOther: entry) }
    return entry.record.state == .running && !entry.record.machine.isThis ? watch(entry) : .own
  }

  /// Ends the present owner's right to write, whether it lives or not.
  package func take(getsNewID: Bool) throws(ObjectStoreError) {
    while let entry = try log.newest() {
      var next = record(.running, after: entry)
      let isCopy = entry.record.folder != claimant.folder
      if claimant.cluster.isEmpty || getsNewID && (!isOwn(entry.record) || isCopy) {
        next = OwnerRecord(state: .released, formerOwners: Self.owners(upTo: entry))
      }
      if try log.append(next, after: entry) { return }
    }
  }

  var advice: String {
    let command = claimant.folder == nil ? "gantry backup take-over --config FILE" : "gantry cluster up --take-over"
    return "To practise, use: gantry cluster restore --trial. To make this cluster the writer, stop both and run: "
      + command
  }

  package func isUsed() throws(ObjectStoreError) -> Bool {
    try !openPlainPlace(of: archive).list(prefix: "", after: nil, limit: 1).isEmpty
  }

  func write(_ state: OwnerRecord.State, after last: OwnerLog.Entry?) throws(ObjectStoreError) -> Bool {
    try log.append(record(state, after: last), after: last)
  }

  func verdict(on entry: OwnerLog.Entry?) -> Verdict {
    if let entry, isOwn(entry.record) {
      state.withLock { $0.refusal = nil }
      return .own
    }
    var verdict = entry.map { self.verdict(onOther: $0) } ?? .free
    if let record = entry?.record, record.formerOwners.contains(claimant.cluster) {
      verdict = .refused(reason: "\(record.title) has taken over the archive \(archive) from this cluster")
    }
    return state.withLock { [verdict] state in
      if case .refused(let reason) = verdict { state.refusal = reason }
      return state.refusal.map { .refused(reason: $0) } ?? verdict
    }
  }

  private func verdict(onOther entry: OwnerLog.Entry) -> Verdict {
    let owner = entry.record
    if owner.state == .released { return .free }
    if owner.hasData(for: archive) { return refusal(for: owner, "still has its data") }
    if owner.state == .running { return owner.folder != nil && owner.machine == .current ? .free : watch(entry) }
    // A cluster at the owner's addresses replaces it, as after a salvage.
    let isGone = owner.folder != nil ? owner.machine.isThis : owner.nodes.contains { claimant.nodes.contains($0) }
    return isGone ? .free : refusal(for: owner, "was stopped and may still have its data")
  }

  private func watch(_ entry: OwnerLog.Entry) -> Verdict {
    let first = state.withLock { state in
      if let watched = state.watched, watched.entry.term == entry.term { return watched }
      let watched = (entry: entry, since: ContinuousClock.now)
      state.watched = watched
      return watched
    }
    if first.entry.beat != entry.beat, !entry.record.cluster.isEmpty { return refusal(for: entry.record, "is running") }
    let ageSeconds = (EpochTime.nowMs - Int(clamping: entry.object.writtenAtMs)) / 1_000
    let isOld = ageSeconds > (entry.record.machine.isThis ? Self.silenceSeconds : Self.skewSeconds)
    return isOld || first.since + .seconds(Self.silenceSeconds) < .now ? .free : .undecided(owner: entry.record.title)
  }

  private func refusal(for owner: OwnerRecord, _ condition: String) -> Verdict {
    .refused(reason: "the archive \(archive) belongs to \(owner.title), which \(condition)")
  }

  private func isOwn(_ record: OwnerRecord) -> Bool { !record.cluster.isEmpty && record.cluster == claimant.cluster }

  private func record(_ state: OwnerRecord.State, after last: OwnerLog.Entry?) -> OwnerRecord {
    OwnerRecord(
      state: state, cluster: claimant.cluster, machine: .current, folder: claimant.folder, nodes: claimant.nodes,
      formerOwners: Self.owners(upTo: last).filter { $0 != claimant.cluster })
  }

  private static func owners(upTo entry: OwnerLog.Entry?) -> [String] {
    (entry.map { $0.record.formerOwners + [$0.record.cluster] } ?? []).filter { !$0.isEmpty }
  }
}
