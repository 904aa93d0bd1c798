internal import Client
package import Logging
package import Losses
internal import Streams
internal import Synchronization

/// One run of `gantry copy`. All tables end each step before any begins the next, so the verdict holds for all at once.
package final class CopyRun: Sendable {
  let plan: CopyPlan
  let source: CopySide
  let target: CopySide
  let folder: CopyFolder
  let logger: Logger
  let scanSlots: TaskSlots = TaskSlots(CopyLimits.scannedTablesMax)
  let shardSlots: TaskSlots = TaskSlots(CopyLimits.shardsAtOnceMax)
  private let wasToldOfStop: Atomic<Bool> = Atomic(false)

  package init(_ plan: CopyPlan, from source: CopySide, to target: CopySide, logger: Logger) throws {
    (self.plan, self.source, self.target, self.logger) = (plan, source, target, logger)
    folder = plan.onlyCompares ? CopyFolder() : try CopyFolder(plan.folder, onlyReads: plan.isDryRun)
  }

  package func stopWrites() { wasToldOfStop.store(true, ordering: .relaxed) }

  var haveWritesStopped: Bool {
    plan.haveWritesStopped || plan.onlyCompares || wasToldOfStop.load(ordering: .relaxed)
      || folder.isSet(.writesStopped)
  }

  /// - Parameter approve: runs before the first change to the target, and throws to prevent it.
  package func run(approve: ([Loss]) throws -> Void) async throws -> CopyReport {
    let candidates = try await candidates()
    for candidate in candidates { source.note(candidate.route) }
    try approve(candidates.compactMap(\.loss))
    let pairs = try await prepare(candidates)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { try await self.copyAndCompare(pairs) }
      group.addTask { try await self.saveAndReport(pairs) }
      try await group.next()
      group.cancelAll()
    }
    try await conclude(pairs)
    return CopyReport(pairs)
  }

  private func candidates() async throws -> [CopyCandidate] {
    var names: [String: String] = plan.tables
    if names.isEmpty { for name in try await source.tableNames() { names[name] = name } }
    guard !names.isEmpty else {
      throw CopyError("the source has no tables in the region \(source.service.client.region)")
    }
    var candidates: [CopyCandidate] = []
    for (name, targetName) in names.sorted(by: <) {
      candidates.append(try await CopyCandidate(name, as: targetName, in: self))
    }
    let sources: Set<String> = Set(candidates.map(\.source.identity))
    if let both: CopyCandidate = candidates.first(where: { sources.contains($0.existing?.identity ?? "") }) {
      throw CopyError("the table \(both.targetName) is both a source and a target; copy one table after the other")
    }
    return candidates
  }

  private func prepare(_ candidates: [CopyCandidate]) async throws -> [TablePair] {
    var pairs: [TablePair] = []
    for candidate in candidates {
      pairs.append(try await candidate.prepare())
      if candidate.saved?.stage == .finished {
        pairs.last?.note("was copied before, and is only compared; remove \(folder.path) to copy it again")
      } else if candidate.saved != nil {
        pairs.last?.note("goes on where the last run ended")
      }
    }
    try folder.save()
    return pairs
  }

  private func copyAndCompare(_ pairs: [TablePair]) async throws {
    let followers: [ChangeFollower] = pairs.map(ChangeFollower.init)
    try await TaskSlots.each(pairs.count) { index in
      try await pairs[index].copy(with: followers[index])
      pairs[index].show("waiting for the comparison", isCaughtUp: true)
    }
    try await TaskSlots.each(pairs.count, width: CopyLimits.scannedTablesMax) { index in
      if !pairs[index].comparison.hasSeenWrites { try await pairs[index].compare() }
    }
    // A write behind the comparison's scan shows only in the stream.
    try await TaskSlots.each(pairs.count) { index in
      var isQuiet: Bool = false
      do { isQuiet = try await followers[index].drain(writesEndAtMs: .min) } catch is StreamGap {}
      if !isQuiet { pairs[index].progress.withLock { $0.comparison.hasSeenWrites = true } }
    }
  }

  /// A copy of all tables must not say "equal" while the target lacks one.
  private func refuseNewTables(beside pairs: [TablePair]) async throws {
    guard plan.tables.isEmpty else { return }
    let known: Set<String> = Set(pairs.map(\.source.name))
    let new: [String] = try await source.tableNames().filter { !known.contains($0) }
    guard !new.isEmpty else { return }
    try folder.save()
    throw CopyError(
      "the source has new tables, which were not copied: \(new.joined(separator: ", ")); run the same command again")
  }

  private func conclude(_ pairs: [TablePair]) async throws {
    let copies: [TablePair] = pairs.filter { !$0.onlyCompares }
    if pairs.allSatisfy({ $0.comparison.isEqual }) {
      try await refuseNewTables(beside: pairs)
      for pair in copies { try await pair.handOver() }
      for pair in copies { pair.change { $0.stage = .finished } }
    } else {
      for pair in copies where !pair.comparison.counts.isEmpty && pair.checkpoint.stream != nil {
        pair.change { $0.stage = .differs }
      }
    }
    try folder.save()
    // The next run must be told again.
    try folder.set(.writesStopped, false)
    try folder.set(.caughtUp, false)
  }

  /// Runs until it is cancelled.
  private func saveAndReport(_ pairs: [TablePair]) async throws {
    var shown: [String] = Array(repeating: "", count: pairs.count)
    var hasAsked: Bool = false
    for tick in 1... {
      try await TaskTimer.sleep(for: .milliseconds(250))
      let isCaughtUp: Bool = pairs.allSatisfy { $0.progress.withLock { $0.isCaughtUp } }
      let asks: Bool = isCaughtUp && !hasAsked && !haveWritesStopped && !pairs.allSatisfy(\.onlyCompares)
      if tick % 4 == 0 || asks { try folder.save() }
      try folder.set(.caughtUp, isCaughtUp)
      // Progress would run through what the user types.
      let interval: Int = 4 * CopyLimits.progressIntervalSeconds * (hasAsked && isCaughtUp ? 12 : 1)
      for (index, pair) in pairs.enumerated() where tick % interval == 0 || asks {
        let (activity, ahead): (String, Int) = pair.progress.withLock { ($0.activity, $0.itemsAhead) }
        let line: String =
          pair.onlyCompares
          ? activity
          : "\(pair.checkpoint.items + ahead) items and \(pair.checkpoint.changes) changes copied; \(activity)"
        if line != shown[index] { pair.note(line) }
        shown[index] = line
      }
      guard asks else { continue }
      hasAsked = true
      let typing: String = plan.isInteractive ? "type 'stopped' and Enter, or " : ""
      source.note(
        "The target has caught up. Stop all writes to the source, then \(typing)create \(folder.file(of: .writesStopped))"
      )
    }
  }
}
