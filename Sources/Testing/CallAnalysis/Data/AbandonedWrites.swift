/// Finds writes that failed for a passing reason and never came again, in runs that exited with 0.
enum AbandonedWrites {
  static func find(_ past: DataPast) -> [ApplicationFinding] { find(past, isCut: false) }

  /// - Parameter isCut: the run's later calls are missing.
  static func find(_ past: DataPast, isCut: Bool) -> [ApplicationFinding] {
    let opaqueRuns = Set(past.entries.filter { $0.call.isOpaque && $0.call.kind == .write }.map(\.run))
    func isFailed(_ write: ItemEvent) -> Bool {
      write.call.ending.isFailure && write.hiddenRuns == 0 && past.succeeded(write.run) == true
        && !opaqueRuns.contains(write.run)
    }
    guard past.writes.contains(where: isFailed) else { return [] }
    let traces = Traces(past.writes)
    return past.writes.groups(by: \.item).flatMap { writes in
      let lasts = Dictionary(grouping: writes, by: \.run).mapValues(LastWrites.init)
      let stored = Set(writes.filter(\.isAcknowledged).map(\.shape))
      return writes.filter(isFailed).compactMap { write -> ApplicationFinding? in
        let pace = past.pace(of: write)
        let adds = !write.access.accumulated.isEmpty
        // A later write makes up for a value that is set, but not for one that is added.
        let replaced = adds && pace == .movesOn ? .nothing : lasts[write.run]?.replaced(of: write)
        guard pace != .repeats, replaced != .all else { return nil }
        let isRefresh = !adds && (stored.contains(write.shape) || isOnlyTime(write))
        let excuse =
          isRefresh ? "it may only refresh the item" : replaced == .part ? "a later write replaces a part of it" : nil
        return ApplicationFinding(
          .writeGivenUp, [write], lanes: ["application": [write]],
          attributes: write.access.changed.sorted(),
          "the write failed and did not come again, but the run exited with 0",
          doubt: excuse ?? doubt(write, past, traces) ?? (isCut ? "the run was too long to follow it to the end" : nil))
      }
    }
  }

  private static func isOnlyTime(_ write: ItemEvent) -> Bool {
    !write.names.isEmpty && write.names.allSatisfy { write.access.values[$0]?.isTime == true }
  }

  private static func doubt(_ write: ItemEvent, _ past: DataPast, _ traces: Traces) -> String? {
    if write.isUncertain { return "it may have taken effect" }
    if !past.wasStruck(write.call) { return "no fault of a drill caused the error, so the program may expect it" }
    if write.access.action == .delete { return "it may be only a clean-up" }
    return traces.follow(write, past.pace(of: write)) ? "a later write may stand in for it" : nil
  }

  /// When one run last wrote each attribute of an item.
  private struct LastWrites {
    enum Share { case nothing, part, all }

    private var wholeSeconds = -Double.infinity
    private var seconds: [String: Double] = [:]

    init(_ writes: [ItemEvent]) {
      for write in writes {
        if write.access.isWhole { wholeSeconds = write.from }
        for name in write.access.changed { seconds[name] = write.from }
      }
    }

    func replaced(of write: ItemEvent) -> Share {
      let names = write.names.isEmpty ? Set(seconds.keys) : write.names
      let count = names.count { seconds[$0] ?? -.infinity > write.from }
      return wholeSeconds > write.from || count > 0 && count == names.count ? .all : count > 0 ? .part : .nothing
    }
  }

  /// Finds a retry in a later run or under a new key, and writes such as dead letters, which only failures bring about.
  private struct Traces {
    private var lastSeconds: [Int: Double] = [:]

    init(_ writes: [ItemEvent]) {
      let early = writes.groups(by: \.run).flatMap { run in
        run[...(run.firstIndex { $0.call.ending.isFailure } ?? run.count - 1)]
      }
      let usual = Set(early.map(\.shape))
      for write in writes where write.isAcknowledged {
        if !usual.contains(write.shape) { lastSeconds[digestOf(write.run)] = write.from }
        if write.access.action == .put { lastSeconds[digestOf(write.run, write.content)] = write.from }
        if write.access.failsWhenRepeated { lastSeconds[write.call.request] = write.from }
      }
    }

    func follow(_ write: ItemEvent, _ pace: WritePace) -> Bool {
      let copies = pace == .movesOn ? [] : [digestOf(write.run, write.content)]
      return ([digestOf(write.run), write.call.request] + copies).contains { lastSeconds[$0] ?? 0 > write.to }
    }
  }
}
