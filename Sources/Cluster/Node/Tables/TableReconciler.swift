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
  /// What every shard, or another region, has to agree to.
  enum Work: Equatable {
    /// The settings of that version.
    case configure(version: UInt64)
    case drop
    case confirm(index: TableID)
    /// Regions are told of the replica, shards asked whether all has arrived there.
    case replica(region: String)
    /// Regions are told what all replicas have in common now.
    case share(ItemVersion)
    /// The replica's region is told that it goes.
    case retire(region: String)
    /// Regions are told that the replica goes from this one, or was given up.
    case leave(region: String)
  }

  enum Target: Equatable {
    case shard(ShardID)
    case region(String)
  }

  /// A request to one shard, or to another region's metadata group.
  struct Task: Equatable {
    var id: UInt64
    var target: Target
    var work: Work
    var table: TableID
    /// How often it was asked before.
    var attempt: Int
    /// At least once nobody answered.
    var hasMetSilence: Bool
    /// The region's table, if the task is to report that all items of this region have arrived there.
    var filled: TableID?
  }

  private struct Progress {
    var table: TableID
    var uniqueID: [UInt8]
    var work: Work
    var target: Target
    var isDone = false
    /// The questions of which no answer has come, the newest last.
    var tasks: [UInt64] = []
    var retryAt = Instant.zero
    var attempts = 0
    var hasMetSilence = false
    /// Only where the target is the region of the replica that is being made.
    var handover: ReplicaHandover?
  }

  private var version: UInt64?
  private var progress: [Progress] = []
  private var numbers: RequestNumbers
  /// What is to be proposed without asking anybody.
  private var dueAtOnce: [CatalogCommand] = []
  /// Replicas whose region has another table of that name.
  private var failed: [(region: String, table: TableID)] = []
  /// Commands that were handed out and have not shown in the catalog yet.
  private var proposed: [(command: CatalogCommand, retryAt: Instant)] = []

  /// What the node's own settings say of residency.
  private let residencies: [TableResidency]

  private let replicaRemovalMs: UInt64
  /// Whether the node has an object store for archives.
  private let hasArchive: Bool
  /// For each draining replica: the command that abandons it, and when its removal began.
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
    failed = []
    removals = []
    proposed = []
  }

  /// What to ask now, and which tables every shard has dealt with.
  ///
  /// - Parameters:
  ///   - wallTimeMs: the region's time, by which what takes too long is given up; nil if it is not known: nothing is.
  ///   - readable: the newest ``Catalog/release`` that every node of the region understands.
  mutating func next(
    _ catalog: Catalog, now: Instant, wallTimeMs: UInt64? = nil, readable: () -> UInt8 = { 0 }
  ) -> (tasks: [Task], commands: [CatalogCommand]) {
    adopt(catalog)
    let release: UInt8 = catalog.release < Catalog.newestRelease ? readable() : catalog.release
    let upgrade: [CatalogCommand] = release > catalog.release ? [.useRelease(release)] : []
    var tasks: [Task] = []
    for position in progress.indices where !progress[position].isDone && progress[position].retryAt <= now {
      if isHeldBack(progress[position]) { continue }
      if !progress[position].tasks.isEmpty { progress[position].hasMetSilence = true }
      let task = Task(
        id: numbers.take(), target: progress[position].target, work: progress[position].work,
        table: progress[position].table,
        attempt: progress[position].attempts, hasMetSilence: progress[position].hasMetSilence,
        filled: progress[position].handover?.waiting)
      progress[position].handover?.waiting = nil
      progress[position].attempts += 1
      if progress[position].tasks.count == Self.tasksMax { progress[position].tasks.removeFirst() }
      progress[position].tasks.append(task.id)
      progress[position].retryAt = now + Self.silenceMax.uneven(UInt64(task.attempt))
      tasks.append(task)
    }
    return (tasks, finished(upgrade, now: now, wallTimeMs: wallTimeMs))
  }

  /// Whether it is too early to tell a region.
  private func isHeldBack(_ entry: Progress) -> Bool {
    guard case .region = entry.target else { return false }
    func isOpen(_ other: Progress) -> Bool {
      other.table == entry.table && other.work == entry.work && other.target != entry.target && !other.isDone
    }
    switch entry.work {
    // A region that leaves tells the others once they have all that it wrote.
    case .leave: return progress.contains { if case .shard = $0.target { isOpen($0) } else { false } }
    case .replica: return entry.handover?.waiting != nil && progress.contains(where: isOpen)
    case .configure, .drop, .confirm, .retire, .share: return false
    }
  }

  /// A shard's answer.
  mutating func answered(_ id: UInt64, _ answer: Answer, now: Instant) {
    if answer == .refused(.outcomeUnknown) { return lost(id, now: now) }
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
    guard let position = progress.firstIndex(where: { $0.tasks.contains(id) }) else { return }
    var isDone = false
    if case .catalogOutcome(let bytes) = answer, let outcome = try? CatalogOutcome(bytes) {
      switch outcome {
      case .done: isDone = true
      case .table(let table) where table.status != .creating && progress[position].handover != nil:
        answered(id, isDone: progress[position].handover?.isFinished(by: table) == true, now: now)
        if progress[position].handover?.waiting == nil { progress[position].retryAt = now + Self.handoverDelay }
        return
      // A retiring replica still has to send the writes that it accepted.
      case .table(let table): isDone = table.status != .creating && progress[position].work != .retire(region: region)
      case .tableExists where progress[position].work == .replica(region: region),
        .residencyForbids where progress[position].work == .replica(region: region):
        failed.append((region, progress[position].table))
      default: break
      }
    }
    answered(id, isDone: isDone, now: now)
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
    case .confirm, .replica, .retire, .leave, .share: progress[position].retryAt = now + Self.confirmDelay
    case .configure, .drop: progress[position].retryAt = now + Self.retryDelay
    }
  }

  var isIdle: Bool { progress.isEmpty }

  private mutating func adopt(_ catalog: Catalog) {
    guard catalog.version != version, let map = catalog.shardMap else { return }
    version = catalog.version
    var next: [Progress] = []
    for table in catalog.tables {
      for work in Self.work(on: table, catalog.release) {
        if work == .drop, catalog.archiveHoldsDrop(of: table, hasStore: hasArchive) { continue }
        for target in Self.targets(of: work, on: table, map) {
          let known = progress.first { $0.table == table.id && $0.work == work && $0.target == target }
          var entry: Progress = known ?? Progress(table: table.id, uniqueID: table.uniqueID, work: work, target: target)
          if case .replica(let region) = work, target == .region(region) {
            entry.handover = ReplicaHandover(own: table, waiting: entry.handover?.waiting)
          }
          next.append(entry)
        }
      }
    }
    progress = next
    failed.removeAll { failed in
      !next.contains { $0.work == .replica(region: failed.region) && $0.table == failed.table }
    }
    dueAtOnce =
      catalog.tables.filter(Catalog.needsNumbering).map { .number($0.id) } + rules(in: catalog)
    removals = catalog.tables.flatMap { table in
      table.replicas.filter { $0.status == .draining }.map {
        (.abandonReplica(uniqueID: table.uniqueID, region: $0.region), $0.addedAtMs)
      }
    }
    let wanted = dueAtOnce + failures + removals.map(\.command) + next.map { Self.command(after: $0) }
    proposed.removeAll { !wanted.contains($0.command) }
  }

  /// The commands that put this node's residency rules into the catalog. Changes wait until the rules are there.
  private func rules(in catalog: Catalog) -> [CatalogCommand] {
    guard catalog.release > 0 else { return [] }
    let gone = catalog.residencies.map(\.table).filter { name in
      !residencies.contains { $0.table == name }
    }
    let changed = residencies.filter { rules in
      catalog.residency(of: rules.table) != rules.residency
        || catalog.table(named: rules.table).map {
          $0.status == .active && catalog.awaitsResidency($0)
        } ?? false
    }
    return gone.map { .setResidency(nil, of: $0) }
      + changed.map { .setResidency($0.residency, of: $0.table) }
  }

  private var failures: [CatalogCommand] { failed.map { .failReplica($0.region, of: $0.table) } }

  private static func targets(of work: Work, on table: Table, _ map: ShardMap) -> [Target] {
    let shards = map.shards.map { Target.shard($0.id) }
    switch work {
    case .configure, .drop, .confirm: return shards
    case .replica: return table.replicatedTo.map { .region($0) } + shards
    case .share:
      return table.replicas.filter { $0.status == .creating || $0.status == .active }.map { .region($0.region) }
    case .retire(let region): return [.region(region)]
    case .leave(let region):
      let isOwn = table.definition.replicas?.own == region
      let regions = table.replicatedTo + (isOwn ? [] : [region])
      return regions.map { Target.region($0) } + (isOwn ? shards : [])
    }
  }

  private static func work(on table: Table, _ release: UInt8) -> [Work] {
    switch table.status {
    case .creating, .updating: [.configure(version: table.settingsVersion)]
    // Tell the other regions first, while the catalog still lists them for the table.
    case .deleting:
      if release > 0, let own = table.definition.replicas?.own, !table.replicatedTo.isEmpty {
        [.leave(region: own)] + retirements(table)
      } else {
        [.drop]
      }
    case .active: work(onActive: table)
    }
  }

  private static func retirements(_ table: Table) -> [Work] {
    table.replicas.filter { $0.status == .draining }.map { .retire(region: $0.region) }
  }

  private static func work(onActive table: Table) -> [Work] {
    var works = retirements(table)
    for index in table.indexes where index.status == .creating { works.append(.confirm(index: index.id)) }
    for replica in table.replicas {
      switch replica.status {
      case .creating: works.append(.replica(region: replica.region))
      case .deleting: works.append(.leave(region: replica.region))
      case .active, .failed, .draining, .left: break
      }
    }
    if table.isSharing, let version = table.shared { works.append(.share(version)) }
    return works
  }

  private static func command(after done: Progress) -> CatalogCommand {
    let table = done.table
    return switch done.work {
    case .configure(let version): .activate(table, version: version)
    case .drop: .forget(table)
    case .confirm(let index): .completeIndex(index, of: table)
    case .replica(let region): .completeReplica(region, of: table)
    case .share(let version): .completeShare(version, of: table)
    // The region does not have the table: it never had it, or has lost it.
    case .retire(let region): .abandonReplica(uniqueID: done.uniqueID, region: region)
    case .leave(let region): .forgetReplica(region, of: table)
    }
  }

  /// A command that was refused or lost is handed out again; applying it twice is harmless.
  private mutating func finished(
    _ upgrade: [CatalogCommand], now: Instant, wallTimeMs: UInt64?
  ) -> [CatalogCommand] {
    guard !progress.isEmpty || !dueAtOnce.isEmpty || !upgrade.isEmpty else { return [] }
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
    for command in upgrade + dueAtOnce + failures + overdue.map(\.command) { handOut(command) }
    for entry in progress {
      guard progress.allSatisfy({ $0.table != entry.table || $0.work != entry.work || $0.isDone }) else { continue }
      handOut(Self.command(after: entry))
    }
    return commands
  }
}
