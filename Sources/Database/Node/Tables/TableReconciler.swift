import Catalog
import Environment
import Messages

/// Makes the shards follow the catalog. A new or changed table becomes active once every shard has its settings. A
/// deleted table is forgotten once every shard has dropped it. An index is complete once every shard has filled it. A
/// replica in another region is complete once all regions know of it, every shard has sent its items there, and it serves.
///
/// Runs on the leader of the metadata group. It keeps nothing that it cannot find out again: telling a shard twice is
/// harmless.
struct TableReconciler {
  /// A request to one shard, or to another region's metadata group.
  struct Task: Equatable {
    var id: UInt64
    var target: TableWork.Target
    var work: TableWork
    var table: TableID
    /// How often it was asked before.
    var attempt: Int
    /// At least once nobody answered.
    var hasMetSilence: Bool
    /// The region's table, if the task is to report that all items of this region have arrived there.
    var filled: TableID?
    /// The task may make the table in its region.
    var mayMakeTable: Bool
  }

  private struct Progress {
    var table: TableID
    var uniqueID: [UInt8]
    var work: TableWork
    var target: TableWork.Target
    /// What follows when every target of the work is done.
    var completion: CatalogCommand
    var isDone = false
    /// The questions of which no answer has come, the newest last.
    var tasks: [UInt64] = []
    var retryAt = Instant.zero
    var attempts = 0
    var hasMetSilence = false
    /// Only where the target is the region of the replica that is being made.
    var handover: ReplicaHandover?
    /// The same.
    var search: ReplicaSearch?
    /// The questions that reported that all items have arrived. Their refusal does not mean that the table is missing.
    var reportTasks: [UInt64] = []
    /// What a third region last said of the replica that is being made.
    var report: ReplicaSearch.Report?
    /// The target is a region whose replica is finished, so it must have the table.
    var isActiveReplica: Bool = false
    /// Ends a replica that cannot be finished.
    var verdict: CatalogCommand?
    /// For a disassociation: where the shard's feed ended at its first answer.
    var boundary: UInt64?
    /// The target is a region that had a replica, and may lack writes that only this region has.
    var mayBeOwedWrites = false
    /// Since when that region has answered that it has no table.
    var missingSince: Instant?

    var isForRegion: Bool { if case .region = target { true } else { false } }

    /// Whether it has the same work, with another target.
    func isPeer(of other: Progress) -> Bool { table == other.table && work == other.work && target != other.target }
  }

  private var version: UInt64?
  private var progress: [Progress] = []
  private var numbers: RequestNumbers
  private var lastTask: UInt64 = 0
  /// What is to be proposed without asking anybody.
  private var dueAtOnce: [CatalogCommand] = []
  /// Unfinished replicas that were asked for here.
  private var making: [ReplicaOrder] = []
  /// Commands that were handed out and have not shown in the catalog yet.
  private var proposed: [(command: CatalogCommand, retryAt: Instant)] = []
  /// Regions that a table has just begun to wait for, although they have no replica of it. The owner empties the list.
  var newlyMissing: [(table: TableID, region: String)] = []

  /// What the node's own settings say of residency.
  private let residencies: [TableResidency]

  private let replicaRemovalMs: UInt64
  /// Whether the node has an object store for archives.
  private let hasArchive: Bool
  /// For each removal or disassociation of a replica: the command that ends the wait, and when it began.
  private var removals: [(command: CatalogCommand, sinceMs: UInt64)] = []

  init(
    numbers: RequestNumbers, residencies: [TableResidency] = [], replicaRemovalMs: UInt64 = .max,
    hasArchive: Bool = false
  ) {
    self.hasArchive = hasArchive
    self.numbers = numbers
    self.residencies = residencies
    self.replicaRemovalMs = replicaRemovalMs
  }

  /// The longest wait for an answer before the shard is asked again by another route. A late answer still counts.
  private static let silenceMax = Span.milliseconds(400)
  /// Older questions are forgotten.
  private static let tasksMax = 32
  private static let commandTimeout = Span.seconds(1)
  private static let retryDelay = Span.milliseconds(5)
  /// Filling an index takes a while.
  private static let confirmDelay = Span.milliseconds(50)
  /// A region that fills a replica may need long, and each question adds an entry to a log.
  private static let handoverDelay: Span = .milliseconds(250)

  /// The replica no longer leads the metadata group.
  mutating func reset() {
    version = nil
    progress = []
    dueAtOnce = []
    making = []
    removals = []
    proposed = []
  }

  /// What to ask now, and which tables every shard has dealt with.
  ///
  /// - Parameter wallTimeMs: the region's time, by which what takes too long is given up; nil if it is not known: nothing is.
  mutating func next(
    _ catalog: Catalog, now: Instant, wallTimeMs: UInt64? = nil
  ) -> (tasks: [Task], commands: [CatalogCommand]) {
    adopt(catalog)
    var tasks: [Task] = []
    for position in progress.indices where !progress[position].isDone && progress[position].retryAt <= now {
      let isEarly: Bool = isHeldBack(progress[position])
      // A new replica is still asked now and then: its region may lose the table.
      if isEarly, progress[position].handover == nil || now < progress[position].retryAt + Self.handoverDelay {
        continue
      }
      if !progress[position].tasks.isEmpty { progress[position].hasMetSilence = true }
      let task = Task(
        id: numbers.take(), target: progress[position].target, work: progress[position].work,
        table: progress[position].table,
        attempt: progress[position].attempts, hasMetSilence: progress[position].hasMetSilence,
        filled: isEarly ? nil : progress[position].handover?.waiting,
        mayMakeTable: order(for: progress[position])?.state == .open)
      progress[position].reportTasks = progress[position].reportTasks.filter(progress[position].tasks.contains)
      if task.filled != nil { progress[position].reportTasks.append(task.id) }
      progress[position].handover?.waiting = nil
      progress[position].attempts += 1
      if progress[position].tasks.count == Self.tasksMax { progress[position].tasks.removeFirst() }
      progress[position].tasks.append(task.id)
      progress[position].retryAt = now + Self.silenceMax.uneven(UInt64(task.attempt))
      lastTask = task.id
      tasks.append(task)
    }
    return (tasks, finished(now: now, wallTimeMs: wallTimeMs))
  }

  /// Nil unless this region makes the table in the entry's region.
  private func order(for entry: Progress) -> ReplicaOrder? {
    entry.search == nil ? nil : making.first { $0.uniqueID == entry.uniqueID && entry.target == .region($0.region) }
  }

  /// Whether it is too early to tell a region.
  private func isHeldBack(_ entry: Progress) -> Bool {
    guard entry.isForRegion else { return false }
    func isOpen(_ other: Progress) -> Bool { other.isPeer(of: entry) && !other.isDone }
    switch entry.work {
    // A region that leaves tells the others once they have all that it wrote.
    case .leave: return progress.contains { !$0.isForRegion && isOpen($0) }
    case .replica: return entry.handover?.waiting != nil && progress.contains(where: isOpen)
    case .configure, .drop, .confirm, .retire, .share, .confirmRemoval, .confirmMissing, .disassociate: return false
    }
  }

  /// A shard's answer.
  mutating func answered(_ id: UInt64, _ answer: Answer, now: Instant) {
    if answer == .refused(.outcomeUnknown) { return lost(id, now: now) }
    if case .mark(let mark) = answer, let position = progress.firstIndex(where: { $0.tasks.contains(id) }) {
      let boundary = progress[position].boundary ?? mark.end
      progress[position].boundary = boundary
      return answered(id, isDone: mark.settled >= boundary, now: now)
    }
    answered(id, isDone: answer == .done, now: now)
  }

  /// No answer will come: as after a silence, the next question goes another way.
  private mutating func lost(_ id: UInt64, now: Instant) {
    guard let position = progress.firstIndex(where: { $0.tasks.contains(id) }) else { return }
    let isNewest = progress[position].tasks.last == id
    answered(id, isDone: false, now: now)
    progress[position].hasMetSilence = true
    if isNewest { progress[position].retryAt = now + Self.confirmDelay }
  }

  /// The answer of another region's metadata group.
  mutating func answered(_ id: UInt64, from region: String, _ answer: Answer, now: Instant) {
    guard case .catalogOutcome(let bytes) = answer, let outcome: CatalogOutcome = try? CatalogOutcome(bytes) else {
      return answered(id, isDone: false, now: now)
    }
    // The question may have been dropped since, because the table was changed.
    if case .table(let table) = outcome {
      for place in making.indices where making[place].uniqueID == table.uniqueID && making[place].region == region {
        making[place].see(table, task: id)
      }
    }
    guard let position: Int = progress.firstIndex(where: { $0.tasks.contains(id) }) else { return }
    var isDone: Bool = outcome == .done
    switch (progress[position].work, outcome) {
    case (.replica(region), .table) where order(for: progress[position])?.state == .foundEarlierReplica:
      progress[position].verdict = .failReplica(region, of: progress[position].table)
    case (.replica(region), .table(let table)) where table.status != .creating:
      isDone = progress[position].handover?.isFinished(by: table) == true
      answered(id, isDone: isDone, now: now)
      if progress[position].handover?.waiting == nil { progress[position].retryAt = now + Self.handoverDelay }
      return
    case (.replica(region), .tableExists), (.replica(region), .residencyForbids):
      progress[position].verdict = .failReplica(region, of: progress[position].table)
    case (.replica(region), .tableNotFound) where !progress[position].reportTasks.contains(id):
      return search(for: region, at: position, now: now)
    case (.replica(region), _): break
    case (.replica(let subject), .table(let table)):
      let entry: TableReplica? = table.replicas.first { $0.region == subject }
      progress[position].report = ReplicaSearch.Report(entry)
      isDone = table.status != .creating
    case (.replica, .tableNotFound):
      progress[position].report = .nothing
      // Without the quorum, the replicas would be eventually consistent.
      guard progress[position].isActiveReplica, region != StrongQuorum.name else { break }
      progress[position].verdict = .abandonReplica(uniqueID: progress[position].uniqueID, region: region)
    case (.confirmRemoval(let subject), .table(let table)):
      isDone = !table.replicas.contains { $0.region == subject && $0.status == .deleting && !$0.isAnnounced }
    case (.confirmRemoval, .tableNotFound): isDone = true
    case (.confirmMissing, .tableNotFound): isDone = givesUp(region, at: position, now: now)
    case (.confirmMissing, _): progress[position].missingSince = nil
    // A retiring replica still has to send the writes that it accepted.
    case (.retire, _): break
    case (_, .table(let table)): isDone = table.status != .creating
    default: break
    }
    answered(id, isDone: isDone, now: now)
  }

  /// A region that runs without its disks has no table either, and needs the writes when the disks are back. So its answer
  /// counts only after `replicaRemovalMs`. A new leader begins that wait anew.
  private mutating func givesUp(_ region: String, at position: Int, now: Instant) -> Bool {
    guard progress[position].mayBeOwedWrites else { return true }
    guard let since = progress[position].missingSince else {
      progress[position].missingSince = now
      newlyMissing.append((progress[position].table, region))
      return false
    }
    return now.since(since).milliseconds > Double(replicaRemovalMs)
  }

  /// The region of an unfinished replica has no table.
  private mutating func search(for region: String, at position: Int, now: Instant) {
    let entry: Progress = progress[position]
    let thirds: [Int] = progress.indices.filter { progress[$0].isPeer(of: entry) && progress[$0].isForRegion }
    progress[position].tasks = []
    progress[position].retryAt = now + Self.confirmDelay
    let reports: [ReplicaSearch.Report?] = thirds.map { progress[$0].report }
    switch progress[position].search?.isMissing(reports) ?? .open {
    case .failed: progress[position].verdict = .failReplica(region, of: entry.table)
    case .gone: progress[position].verdict = .abandonReplica(uniqueID: entry.uniqueID, region: region)
    case .open:
      for third in thirds where progress[third].isDone && progress[third].report == .isMaking {
        progress[third].isDone = false
        progress[third].retryAt = now + Self.handoverDelay
      }
    }
  }

  /// What is not done is asked again.
  mutating func answered(_ id: UInt64, isDone: Bool, now: Instant) {
    guard let position = progress.firstIndex(where: { $0.tasks.contains(id) }), !progress[position].isDone else {
      return
    }
    progress[position].isDone = isDone
    let isNewest = progress[position].tasks.last == id
    // Once the newest request is answered, older ones no longer matter.
    progress[position].tasks.removeAll { $0 == id || isNewest }
    guard !isDone, isNewest else { return }
    switch progress[position].work {
    case .confirm, .replica, .retire, .leave, .share, .confirmRemoval, .disassociate:
      progress[position].retryAt = now + Self.confirmDelay
    case .confirmMissing: progress[position].retryAt = now + Self.handoverDelay
    case .configure, .drop: progress[position].retryAt = now + Self.retryDelay
    }
  }

  var isIdle: Bool { progress.isEmpty }

  /// Whether a table is being created, changed or dropped. That takes a few log entries, unlike filling an index or a replica.
  var isChangingShards: Bool {
    progress.contains { if case .configure = $0.work { true } else { $0.work == .drop } }
  }

  private mutating func adopt(_ catalog: Catalog) {
    guard catalog.version != version, let map = catalog.shardMap else { return }
    version = catalog.version
    var next: [Progress] = []
    let tables = catalog.unsettledTables
    for table in tables {
      for work in TableWork.all(on: table) {
        if work == .drop, catalog.archiveHoldsDrop(of: table, hasStore: hasArchive) { continue }
        let completion: CatalogCommand = work.completion(on: table)
        for target in work.targets(on: table, map) {
          let known = progress.first { $0.table == table.id && $0.work == work && $0.target == target }
          var entry: Progress =
            known
            ?? Progress(table: table.id, uniqueID: table.uniqueID, work: work, target: target, completion: completion)
          entry.completion = completion
          let isActive: Bool = table.replicas.contains { $0.status == .active && target == .region($0.region) }
          // An earlier question may have come before the region made its table.
          if isActive, !entry.isActiveReplica { entry.tasks = [] }
          entry.isActiveReplica = isActive
          if case .confirmMissing(let region) = work { entry.mayBeOwedWrites = table.mayOweWrites(to: region) }
          if case .replica(let region) = work, target == .region(region) {
            entry.handover = ReplicaHandover(own: table, waiting: entry.handover?.waiting)
            let isMadeFromHere: Bool = table.replicas.contains { $0.region == region && $0.isMadeFromHere }
            entry.search = entry.search ?? ReplicaSearch(isMadeFromHere: isMadeFromHere)
            entry.search?.isOnlySource = table.awaitsItems && !table.hasSource(besides: region)
          }
          next.append(entry)
        }
      }
    }
    progress = next
    making = tables.flatMap { table in
      table.replicas.filter(\.isMadeFromHere).map { replica in
        making.first { $0.uniqueID == table.uniqueID && $0.region == replica.region }
          ?? ReplicaOrder(
            uniqueID: table.uniqueID, region: replica.region, atMs: replica.addedAtMs, lastTaskBefore: lastTask)
      }
    }
    dueAtOnce =
      tables.filter(Catalog.needsNumbering).map { .number($0.id) } + rules(in: catalog)
    removals = tables.flatMap { table in
      // The quorum is never given up: it may have the only copies of acknowledged writes.
      table.removals.filter { $0.region != StrongQuorum.name }.map {
        (.abandonReplica(uniqueID: table.uniqueID, region: $0.region), $0.addedAtMs)
      }
    }
    for table in tables where table.disassociation.isUnderWay { planEnd(ofDisassociating: table) }
    let wanted = dueAtOnce + verdicts + removals.map(\.command) + next.map(\.completion)
    proposed.removeAll { !wanted.contains($0.command) }
  }

  /// A disassociation whose writes do not arrive is taken back. One that only a region has not heard of is completed.
  private mutating func planEnd(ofDisassociating table: Table) {
    let state = table.disassociation
    if table.replicatedTo.isEmpty { return dueAtOnce.append(table.command(toReach: .told)) }
    removals.append((table.command(toReach: state.stage == .sending ? .unprotected : .told), state.sinceMs))
  }

  /// The commands that put this node's residency rules into the catalog. Changes wait until the rules are there.
  private func rules(in catalog: Catalog) -> [CatalogCommand] {
    let gone = catalog.residencies.map(\.table).filter { name in
      !residencies.contains { $0.table == name }
    }
    let changed = residencies.filter { rules in
      catalog.residency(of: rules.table) != rules.residency
        || catalog.table(named: rules.table).map {
          $0.status == .active && catalog.awaitsResidency($0)
        } ?? false
    }
    let wanted: [(table: String, rules: Residency?)] = gone.map { ($0, nil) } + changed.map { ($0.table, $0.residency) }
    return wanted.filter { catalog.table(named: $0.table)?.settings.replication?.isLoosened(by: $0.rules) != true }
      .map { .setResidency($0.rules, of: $0.table) }
  }

  private var verdicts: [CatalogCommand] { progress.compactMap(\.verdict) }

  /// A command that was refused or lost is handed out again; applying it twice is harmless.
  private mutating func finished(now: Instant, wallTimeMs: UInt64?) -> [CatalogCommand] {
    guard !progress.isEmpty || !dueAtOnce.isEmpty else { return [] }
    proposed.removeAll { $0.retryAt <= now }
    var commands: [CatalogCommand] = []
    func handOut(_ command: CatalogCommand) {
      guard !proposed.contains(where: { $0.command == command }) else { return }
      proposed.append((command, now + Self.commandTimeout))
      commands.append(command)
    }
    let overdue = removals.filter { removal in
      wallTimeMs.map { $0 > removal.sinceMs && $0 - removal.sinceMs > replicaRemovalMs } ?? false
    }
    for command in dueAtOnce + verdicts + overdue.map(\.command) { handOut(command) }
    for entry in progress {
      guard progress.allSatisfy({ $0.table != entry.table || $0.work != entry.work || $0.isDone }) else { continue }
      handOut(entry.completion)
    }
    return commands
  }
}
