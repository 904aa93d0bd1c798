import Archive
import Catalog
import Environment
import Messages

/// What the ``Archiver`` knows of one archive. The next leader begins anew, with its ``SharedCuts``.
final class ArchiveTrack {
  let archive: ArchiveID
  private(set) var table: Table
  private var state: TableArchive
  private let parents: ParentWatch
  /// The number in the shards' orders. It is the catalog's until a base is lost (``beginAnew(in:)``).
  private(set) var number: UInt64
  var watch: BaseWatch = BaseWatch()
  /// A base was lost, and no cut was stored since.
  private var hasLostPeriod: Bool = false
  /// Backups that are being made, and have no manifest yet.
  private var backups: [Backup] = []
  private var cutsOfBackups: [String: TakenCut] = [:]
  /// Backups whose manifest is stored, until the catalog knows that.
  private(set) var completed: [(id: String, size: TableSize)] = []
  /// What the shards said last; nil until all have followed the order.
  private var parts: [ShardPart]?
  private var isDroppedSomewhere: Bool = false
  private var last: TakenCut?
  /// Whether that cut agrees with `parts`.
  private var isLastCurrent = false
  /// The cuts of point-in-time recovery that are not stored, oldest first.
  private var pending: [TakenCut] = []
  /// Cuts of earlier leaders that may not be stored, oldest first.
  var inherited: [TakenCut]
  /// The newest pending cut that the shards were told to store.
  private var goal: TakenCut?
  private var goalSetAt: Instant?
  private var cutAt: Instant = .zero
  private var cutVersion: UInt64?
  /// What this leader has stored last.
  private var stored: (period: ArchivePeriod, chains: UInt64, lastFromMs: UInt64)?
  private var storedVersion: UInt64?
  /// Before this time, the store may lack cuts that other tables have.
  private(set) var hasEveryCutSinceMs: UInt64 = 0
  /// What earlier leaders have stored. It is read when somebody asks before this leader has stored a cut.
  private var found: ArchivePeriod?
  private var isFinding: Bool = false
  /// Somebody waits for a cut that is newer than this time, and for such a cut in the store.
  private(set) var wantedAfterMs: (cut: UInt64, stored: UInt64) = (0, 0)
  var hasEnded: Bool = false

  private static let pendingBytesMax: Int = 8 << 20
  /// A cut that has held for longer is stored once more, with its successor.
  private static let idleMsMin: UInt64 = 1_000

  init(_ table: Table, _ state: TableArchive, _ parents: ParentWatch, inherited: [TakenCut]) {
    self.parents = parents
    self.inherited = inherited
    archive = state.id
    number = state.number
    self.table = table
    self.state = state
  }

  func follow(_ table: Table, _ state: TableArchive, backups creating: [Backup]) {
    (self.table, self.state) = (table, state)
    completed.removeAll { done in !creating.contains { $0.id == done.id } }
    backups = creating.filter { backup in !completed.contains { $0.id == backup.id } }
    cutsOfBackups = cutsOfBackups.filter { id, _ in backups.contains { $0.id == id } }
    if !hasRecovery { (pending, inherited, goal, cutVersion) = ([], [], nil, nil) }
  }

  var phase: TableArchive.Phase { state.phase }
  var hasRecovery: Bool { table.definition.pointInTimeRecovery != nil && phase == .running }

  // MARK: Probes

  var order: ArchiveOrder {
    let duty: ArchiveDuty = phase == .running ? .run : phase == .stopping ? .stop : .close
    return ArchiveOrder(table: table.id, id: archive, number: number, duty: duty)
  }

  /// The places up to which shards have to store their changes now.
  var wantedThrough: [ShardID: UInt64] {
    var places: [ShardID: UInt64] = [:]
    for cut in Array(cutsOfBackups.values) + (goal.map { [$0] } ?? []) {
      for (taken, now) in cut.parts.paired(with: parts ?? []) {
        places[now.shard] = max(places[now.shard] ?? 0, taken.table.end, now.table.progress?.firstBase?.through ?? 0)
      }
    }
    return places
  }

  /// - Parameter atMs: when the probe was sent.
  func probed(_ reports: ShardReports, atMs: UInt64) {
    // An earlier leader may have begun anew, perhaps only in some shards.
    adopt(number: reports.newestNumber(of: table.id, in: archive))
    isDroppedSomewhere = reports.isDroppedSomewhere(table.id)
    parts = reports.parts(of: table.id, number: number)
    guard let parts: [ShardPart] = parts else { return }
    pending.removeAll { !$0.isContinued(by: parts) }
    cutsOfBackups = cutsOfBackups.filter { $0.value.isContinued(by: parts) }
    if goal?.isContinued(by: parts) == false { goal = nil }
    isLastCurrent = last?.isCurrent(by: parts) == true
    extendLastCut(toMs: atMs)
  }

  /// What the shards said last was still true at that time.
  func extendLastCut(toMs atMs: UInt64) {
    guard let cut = last, isLastCurrent, atMs > cut.untilMs else { return }
    last?.untilMs = atMs
    if pending.last?.fromMs == cut.fromMs { pending[pending.count - 1].untilMs = atMs }
    guard stored?.lastFromMs == cut.fromMs else { return }
    if !hasRecovery || storedThroughMs > wantedAfterMs.stored {
      stored?.period.latestMs = atMs
    } else if pending.isEmpty, let last {
      // The store may have lost this cut. The restore that waits would then take an earlier one for the latest.
      pending.append(last)
    }
  }

  // MARK: Lost bases

  func dueBase(now: Instant) -> ArchiveBase? {
    ending == nil && phase != .closed ? parts.flatMap { watch.dueBase(of: $0, now: now) } : nil
  }

  /// Makes every shard begin a new chain, by an order with a higher number. A gap would have no effect in an idle shard.
  ///
  /// A later archive of the table still gets a higher number: the catalog changes at least twice before it starts one.
  /// False if the catalog has not changed since the last time, or the track has yet to follow it.
  func beginAnew(in catalog: Catalog) -> Bool {
    guard catalog.table(table.id)?.archive == state, ending == nil, number <= catalog.version else { return false }
    adopt(number: catalog.version + 1)
    hasLostPeriod = true
    return true
  }

  private func adopt(number newer: UInt64) {
    guard newer > number else { return }
    (number, watch) = (newer, BaseWatch())
    (parts, last, goal, cutVersion) = (nil, nil, nil, nil)
    (pending, cutsOfBackups) = ([], [:])
  }

  /// What the catalog keeps of a cut's chains. The new chains of an idle table start where the lost ones did.
  private func chainsMark(of cut: TakenCut) -> UInt64 { cut.chains(parents) &+ (number - state.number) }

  // MARK: Cuts

  /// The backups that the next cut is for. That of a dropped table waits until the table takes no more writes.
  var backupsWithoutCut: [String] {
    backups.filter { cutsOfBackups[$0.id] == nil && ($0.kind == .user || parts.map(TakenCut.isFinal) == true) }.map(
      \.id)
  }

  /// Whether somebody waits for a cut.
  var demandsCut: Bool {
    !backupsWithoutCut.isEmpty || hasRecovery && (cutVersion == nil || last?.untilMs ?? 0 <= wantedAfterMs.cut)
  }

  func needsCut(_ pace: ArchivePace, canDate: Bool, now: Instant) -> Bool {
    guard parts != nil, order.duty != .stop else { return false }
    guard backupsWithoutCut.isEmpty else { return true }
    return hasRecovery && canDate
      && (!isLastCurrent || cutVersion != table.version || now.since(cutAt) >= pace.idleInterval)
  }

  /// Whether nothing is to be done until the table changes.
  func isIdle(_ pace: ArchivePace, now: Instant) -> Bool {
    parts != nil && pending.isEmpty && !isHurried && !needsCut(pace, canDate: true, now: now)
  }

  /// Whether the table has changed since its last cut. That may have happened after the probe.
  func hasChanged(by reports: ShardReports) -> Bool {
    guard let parts: [ShardPart] = reports.parts(of: table.id, number: number) else { return false }
    return last?.isCurrent(by: parts) != true || !parts.allSatisfy(\.decided.isEmpty)
  }

  /// The time from which this cut could count; nil for a table without recovery.
  func earliestMs(by reports: ShardReports, atMs: UInt64) -> UInt64? {
    guard hasRecovery, let parts: [ShardPart] = reports.parts(of: table.id, number: number) else {
      return nil
    }
    return TakenCut.earliestMs(of: parts, atMs: atMs, after: cutVersion == nil ? nil : last)
  }

  /// - Parameter fromMs: nil if the time is in doubt. The cut then serves only the backups.
  func take(_ reports: ShardReports, for backups: [String], fromMs: UInt64?, atMs: UInt64, now: Instant) {
    guard let parts: [ShardPart] = reports.parts(of: table.id, number: number) else { return }
    let sinceMs: UInt64 = fromMs ?? atMs
    let cut: TakenCut = TakenCut(fromMs: hasRecovery ? sinceMs : atMs, untilMs: max(sinceMs, atMs), parts: parts)
    for backup: Backup in self.backups
    where backups.contains(backup.id) && (backup.kind == .user || TakenCut.isFinal(parts)) {
      cutsOfBackups[backup.id] = cut
    }
    self.parts = parts
    isLastCurrent = fromMs != nil || last?.isCurrent(by: parts) == true
    guard fromMs != nil else { return }
    // The store has the last cut with the time that it had reached then. Without the rest, an idle time looks like a hole.
    if hasRecovery, cutVersion != nil, pending.isEmpty, let last, last.untilMs > last.fromMs + Self.idleMsMin {
      pending.append(last)
    }
    (last, cutAt) = (cut, now)
    guard hasRecovery else { return }
    cutVersion = table.version
    pending.append(cut)
    // While the store is away, fewer moments are kept.
    while pending.count > 1, pending.reduce(0, { $0 + $1.byteCount }) > Self.pendingBytesMax {
      pending = stride(from: (pending.count - 1) % 2, to: pending.count, by: 2).map { pending[$0] }
      hasEveryCutSinceMs = cut.fromMs
      goal = nil
    }
  }

  // MARK: Storing

  /// The cut that begins at this time, if it waits to be stored.
  func pendingCut(fromMs: UInt64) -> TakenCut? { pending.last.flatMap { $0.fromMs == fromMs ? $0 : nil } }

  /// When the newest cut that this leader has stored begins; 0 if there is none.
  var storedMs: UInt64 { stored?.lastFromMs ?? 0 }

  /// Every cut that begins up to this time is stored. 0 until this leader has stored one.
  var storedThroughMs: UInt64 { stored?.period.latestMs ?? 0 }

  var hasStoredSettings: Bool { !hasRecovery || storedVersion == table.version }

  /// False while a first base is being written. That may take hours, and must not hold back the other tables' checkpoint.
  var isRestorable: Bool {
    hasRecovery && !hasLostPeriod && (stored != nil || state.restorableSinceMs != nil)
      && parts?.contains { $0.table.progress?.newestBase == nil } != true
  }

  var hasGoal: Bool { goal != nil }

  /// Decides whether the pending cuts are to be stored now.
  func setGoal(_ pace: ArchivePace, now: Instant) {
    let isAwaited: Bool = stored?.period.latestMs ?? 0 <= wantedAfterMs.stored
    guard goal == nil, let newest: TakenCut = pending.last,
      isAwaited || goalSetAt.map({ now.since($0) >= pace.storeInterval }) ?? true
    else { return }
    (goal, goalSetAt) = (newest, now)
  }

  /// Whether the next probe should not wait for the next second.
  var isHurried: Bool { phase != .closed && (demandsCut || goal != nil || !backups.isEmpty || phase != .running) }

  /// The cuts that can be stored now.
  var cutList: (list: CutList, chains: UInt64)? {
    guard let goal: TakenCut = goal, let parts: [ShardPart] = parts, goal.stored(by: parts, parents) != nil else {
      return nil
    }
    let cuts: [Cut] = pending.compactMap { $0.stored(by: parts, parents) }
    guard let first: Cut = cuts.first else { return nil }
    let chains: UInt64 = chainsMark(of: goal)
    let sinceMs: UInt64? =
      stored?.chains == chains ? stored?.period.earliestMs : state.chains == chains ? state.restorableSinceMs : nil
    return (CutList(table: table, sinceMs: sinceMs ?? first.fromMs, cuts: cuts), chains)
  }

  /// The inherited cuts that come before this leader's first list. They get a list of their own: they may be old, and a list
  /// must not span others.
  func inheritedList(before own: CutList) -> CutList? {
    guard let parts: [ShardPart] = parts else { return nil }
    let cuts: [Cut] = inherited.filter { $0.fromMs >= own.sinceMs && $0.fromMs < own.cuts[0].fromMs }
      .compactMap { $0.stored(by: parts, parents) }
    return cuts.isEmpty ? nil : CutList(table: table, sinceMs: own.sinceMs, cuts: cuts)
  }

  func wrote(_ list: CutList, chains: UInt64) {
    inherited = []
    hasLostPeriod = false
    storedVersion = list.table.version
    if stored == nil, list.sinceMs < list.cuts[0].fromMs {
      hasEveryCutSinceMs = max(hasEveryCutSinceMs, list.cuts[0].fromMs)
    }
    let newest: Cut = list.cuts[list.cuts.count - 1]
    let untilMs: UInt64 = last?.fromMs == newest.fromMs ? last?.untilMs ?? 0 : newest.untilMs
    stored = (ArchivePeriod(earliestMs: list.sinceMs, latestMs: untilMs), chains, newest.fromMs)
    pending.removeAll { $0.fromMs <= newest.fromMs }
    goal = nil
  }

  /// A manifest that can be stored now. It has the whole definition, which the catalog's copy lacks.
  var manifest: Manifest? {
    guard watch.suspect == nil, let parts: [ShardPart] = parts else { return nil }
    for var backup: Backup in backups {
      guard let cut: Cut = cutsOfBackups[backup.id]?.stored(by: parts, parents) else { continue }
      backup.table.definition.tags = table.definition.tags
      backup.table.definition.details.policies = table.definition.details.policies
      return Manifest(backup: backup, archive: archive, cut: cut)
    }
    return nil
  }

  /// False if the backup was cancelled meanwhile.
  func wrote(_ manifest: Manifest) -> Bool {
    guard let place: Int = backups.firstIndex(where: { $0.id == manifest.backup.id }) else { return false }
    cutsOfBackups[backups.remove(at: place).id] = nil
    completed.append((manifest.backup.id, manifest.cut.size))
    return true
  }

  /// Why the archive has ended, once that is to be stored.
  var ending: ArchivedTable.State? {
    if phase == .stopping { return .switchedOff }
    // A leader without a store may have begun the drop. Nothing can be saved then.
    return phase == .closing && (backups.isEmpty && completed.isEmpty || isDroppedSomewhere) ? .dropped : nil
  }

  // MARK: The catalog

  /// The steps that the catalog has to take now.
  var steps: [ArchiveChange.Step] {
    var steps: [ArchiveChange.Step] = completed.map { .complete(backup: $0.id, size: $0.size) }
    if let stored, stored.period.earliestMs != state.restorableSinceMs || stored.chains != state.chains {
      steps.append(.restorable(sinceMs: stored.period.earliestMs, chains: stored.chains))
    }
    if phase == .closing, hasEnded { steps.append(.finish) }
    if phase == .stopping, parts?.allSatisfy({ $0.table.progress?.duty == .stop }) == true, parents.haveStored(table.id)
    {
      steps.append(.remove)
    }
    return steps
  }

  // MARK: Questions

  /// Nil while a new leader has neither stored a cut nor read the newest one.
  var period: ArchivePeriod? { hasRecovery && !hasLostPeriod ? stored?.period ?? found : nil }

  /// Reads the period from the store, since a fault may keep a new leader from making a cut for a long time. Each question reads
  /// it again: a bad read passes over the newest list, and a deposed leader may still store one.
  func findPeriod(with jobs: ArchiveJobs) {
    guard hasRecovery, stored == nil, state.restorableSinceMs != nil, !isFinding else { return }
    isFinding = true
    jobs.read(archive) { [self] (newest: ArchivedTable?) in
      isFinding = false
      guard let newest, newest.latestMs >= found?.latestMs ?? 0 else { return }
      found = ArchivePeriod(earliestMs: newest.earliestMs, latestMs: newest.latestMs)
    }
  }

  func demand(_ wait: ArchiveWait, afterMs: UInt64) {
    wantedAfterMs.cut = max(wantedAfterMs.cut, afterMs)
    if wait == .stored { wantedAfterMs.stored = max(wantedAfterMs.stored, afterMs) }
  }

  func hasReached(_ wait: ArchiveWait, afterMs: UInt64) -> Bool {
    switch wait {
    case .nothing: !hasRecovery || stored != nil || state.restorableSinceMs == nil
    case .cut: backupsWithoutCut.isEmpty && (!hasRecovery || cutVersion != nil && last?.untilMs ?? 0 > afterMs)
    case .stored:
      hasRecovery
        ? stored?.period.latestMs ?? 0 > afterMs && stored?.period.earliestMs == state.restorableSinceMs
        : backups.isEmpty && completed.isEmpty
    case .checkpoint: fatalError("A checkpoint covers all tables, so no single track is asked for it.")
    }
  }
}
