/// Collects the calls of all runs of a command, since data outlives a run.
struct DataRecord: Sendable {
  struct Entry {
    var call: RecordedCall
    var accesses: [ItemAccess]
    var run: Int
    /// For each access, how often its table had been deleted.
    var generations: [Int]
  }

  private(set) var entries: [Entry] = []
  /// Whether each run exited with 0. Nil where that is unknown.
  private(set) var successes: [Bool?] = []
  /// The run that each instance is in.
  private var openRuns: [Int: Int] = [:]
  private var deletions: [Int: Int] = [:]
  private var paths = InnerPaths()
  private var weight = 0

  var isFull: Bool { weight >= ApplicationLimits.dataWeightMax }

  mutating func add(_ seen: SeenCall, _ call: RecordedCall, _ tables: [String: KnownTable]) {
    func name(_ use: ItemUse) -> Int { digestOf(use.table.name, use.table.account) }
    if call.operation == "DeleteTable", let use = call.uses.first {
      deletions[name(use), default: 0] += 1
      weight += 1
    }
    guard call.kind != .control else { return }
    let accesses = ItemAccess.all(of: seen, call, tables, paths)
    for access in accesses { paths.learn(from: access) }
    let generations = accesses.map { deletions[name($0.use)] ?? 0 }
    let run = openRuns[call.instance] ?? successes.count
    if openRuns.updateValue(run, forKey: call.instance) == nil { successes.append(nil) }
    entries.append(Entry(call: call, accesses: accesses, run: run, generations: generations))
    weight += accesses.reduce(4 + call.uses.count + call.streamedItems.count / 16) { $0 + $1.weight }
  }

  mutating func endRun(of instance: Int = 1, succeeded: Bool?) {
    if let run = openRuns.removeValue(forKey: instance) { successes[run] = succeeded }
  }

  var openInstances: [Int] { openRuns.keys.sorted() }

  func findings(under faults: [KnownFault]) -> FindingList {
    let past = DataPast(self, faults)
    let detectors: [(DataPast) -> [ApplicationFinding]] = [
      ForkedValues.find, RevertedValues.find, DoubledChanges.find, OwnConflicts.find, AbandonedWrites.find,
      RegionConflicts.find, SkippedRecords.find,
    ]
    let found = detectors.flatMap { $0(past) }
    var list = FindingList(found)
    list.add(gaps: JudgingGap.all(in: past, besides: found).union(isFull ? [JudgingGap(.longRun)] : []))
    return list
  }

  /// What the open run will have given up if it exits with 0. These are doubts, because it may still repeat the writes.
  func openWrites(of instance: Int = 1, under faults: [KnownFault]) -> [ApplicationFinding] {
    let open = entries.lazy.filter { $0.run == openRuns[instance] }
    guard open.contains(where: { $0.call.kind == .write && $0.call.ending.isFailure }) else { return [] }
    var ended = self
    ended.successes = successes.indices.map { $0 == openRuns[instance] ? true : nil }
    return AbandonedWrites.find(DataPast(ended, faults), isCut: true)
  }
}
