internal import PartiQL

/// The writes of all instances, and their reads of items that may be leases.
struct InstanceLog: Sendable {
  private(set) var accesses: [InstanceAccess] = []
  /// When each run of an instance ended.
  private(set) var runEnds: [Int: [Double]] = [:]
  /// Some write is missing, because the log was full or the write was unreadable.
  private(set) var hasGap = false
  private var conditionalItems: Set<Int> = []
  private var weight = 0

  mutating func add(_ seen: SeenCall, _ call: RecordedCall, _ tables: [String: KnownTable]) {
    let isFull = weight >= ApplicationLimits.instanceWeightMax
    if call.kind == .write, isFull || call.isOpaque && call.ending == .done { hasGap = true }
    // Only a failed condition says something about the item.
    guard !isFull, call.ending != .refused || call.hasFailedCondition else { return }
    for entry in read(seen, call, tables) where entry.isWrite || conditionalItems.contains(entry.item) {
      if entry.access.isGuarded { conditionalItems.insert(entry.item) }
      accesses.append(entry)
      weight += entry.access.weight
    }
  }

  /// Also for a call that has no answer yet.
  func read(_ seen: SeenCall, _ call: RecordedCall, _ tables: [String: KnownTable]) -> [InstanceAccess] {
    let ends = runEnds[seen.instance] ?? []
    let actor = InstanceRun(instance: seen.instance, run: (ends.lastIndex { $0 < call.fromSeconds } ?? -1) + 1)
    let all = ItemAccess.all(of: seen, call, tables, InnerPaths())
    let hasCheck = seen.parts.contains { $0.isCheck || $0.statement?.isExists == true }
    let isTransaction = ["TransactWriteItems", "ExecuteTransaction"].contains(call.operation)
    let isStoppable = isTransaction && (hasCheck || all.contains(where: \.isGuarded))
    return all.map { access in
      var access = access
      if access.action == .read { access.values = [:] }
      return InstanceAccess(
        actor: actor, operation: call.operation, from: call.fromSeconds, to: call.toSeconds, ending: call.ending,
        access: access, isConditional: access.isGuarded || isStoppable, senderClock: Double(seen.signedSeconds ?? 0))
    }
  }

  mutating func endRun(of instance: Int, at seconds: Double) { runEnds[instance, default: []].append(seconds) }

  /// Infinite while it runs.
  func end(of actor: InstanceRun) -> Double { runEnds[actor.instance]?.dropFirst(actor.run).first ?? .infinity }

  /// The same calls by their beginnings, with times that count from `origin`.
  func counted(from origin: Double) -> InstanceLog {
    var log = self
    for place in accesses.indices {
      log.accesses[place].from -= origin
      log.accesses[place].to -= origin
    }
    log.accesses.sort { $0.from < $1.from }
    log.runEnds = runEnds.mapValues { $0.map { $0 - origin } }
    return log
  }
}
