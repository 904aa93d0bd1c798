internal import Client
internal import Items
internal import OS
internal import Synchronization

/// A source table with its target, and what all steps of their copy share.
final class TablePair: Sendable {
  /// What is not stored.
  struct Progress: Sendable {
    var activity: String = "waiting for its turn"
    var isCaughtUp: Bool = false
    /// Written items of scanned pages that are not complete. A page may take minutes if the target throttles.
    var itemsAhead: Int = 0
    /// When the last write with an unknown outcome can no longer land.
    var settlesAt: ContinuousClock.Instant = .now
    var leftBehind: [String] = []
    var comparison: CopyComparison = CopyComparison()
  }

  let run: CopyRun
  /// The source's, at the start of this run.
  let blueprint: TableBlueprint
  let target: RemoteTable
  let targetARN: String
  /// The attribute of the source's time to live.
  let expiry: [UInt8]?
  /// If so, nothing is written to the target.
  let onlyCompares: Bool
  let progress: Mutex<Progress> = Mutex(Progress())

  init(_ run: CopyRun, blueprint: TableBlueprint, target: TableBlueprint, expiry: String?, onlyCompares: Bool) {
    self.run = run
    self.blueprint = blueprint
    self.target = target.table
    targetARN = target.arn
    self.expiry = expiry.map { Array($0.utf8) }
    self.onlyCompares = onlyCompares
  }

  var source: RemoteTable { blueprint.table }

  var checkpoint: CopyCheckpoint {
    guard let found: CopyCheckpoint = run.folder.tables.withLock({ $0[source.name] }) else {
      fatalError("A table is copied that has no checkpoint.")
    }
    return found
  }

  /// The change becomes durable within a second.
  func change(_ body: (inout CopyCheckpoint) -> Void) {
    run.folder.tables.withLock { tables in
      guard var checkpoint: CopyCheckpoint = tables.removeValue(forKey: source.name) else { return }
      body(&checkpoint)
      tables[source.name] = checkpoint
    }
  }

  func note(_ text: String) { source.side.note("\(source.name): \(text)") }

  func show(_ activity: String, isCaughtUp: Bool = false) {
    progress.withLock { ($0.activity, $0.isCaughtUp) = (activity, isCaughtUp) }
  }

  func leaveBehind(_ settings: [String]) {
    guard !settings.isEmpty else { return }
    progress.withLock { $0.leftBehind += settings }
    note("not carried over: \(settings.joined(separator: ", "))")
  }

  /// Writes distinct items to the target.
  func write(_ items: [CopiedItem], areScanned: Bool = false) async throws {
    guard !onlyCompares else { fatalError("A comparison tried to write.") }
    try await TaskSlots.batches(items.count, of: CopyLimits.writesPerBatchMax) { [self] range in
      let isDoubtful: Bool = try await target.write(items[range])
      if areScanned { progress.withLock { $0.itemsAhead += range.count } }
      guard isDoubtful else { return }
      expectLateWrites()
      var isRemembered: Bool = false
      change { checkpoint in
        isRemembered = checkpoint.doubtfulKeys.count < CopyLimits.doubtfulKeysMax
        if isRemembered { checkpoint.doubtfulKeys.formUnion(items[range].map(\.key)) }
      }
      // Newer writes of these items wait for this call, so none can be overtaken.
      if !isRemembered { try await TaskTimer.sleep(for: .milliseconds(run.plan.settleMs)) }
    }
  }

  /// Gives distinct items the state that they have in the source now.
  func refresh(_ keys: [EncodedItem]) async throws {
    try await TaskSlots.batches(keys.count, of: CopyLimits.writesPerBatchMax) { [self] range in
      let found: [EncodedItem: EncodedItem] = try await source.items(Array(keys[range]))
      try await write(keys[range].map { CopiedItem(key: $0, image: found[$0]) })
    }
  }

  func expectLateWrites() { progress.withLock { $0.settlesAt = .now + .milliseconds(run.plan.settleMs) } }

  func awaitLateWrites() async throws {
    let rest: Duration = progress.withLock { $0.settlesAt } - .now
    guard rest > .zero else { return }
    show("waiting for earlier writes that may still land (--settle)")
    try await TaskTimer.sleep(for: rest)
  }

  /// Mends the items that a late write may have set back. Nothing else may write meanwhile.
  func mendDoubtfulItems() async throws {
    try await awaitLateWrites()
    // A write that lands late here has the newest state, unless the source still changes. Its key stays for that case.
    try await refresh(Array(checkpoint.doubtfulKeys))
  }

  /// Whether a table with this time to live may delete the item now. Times over five years old do not count.
  static func hasExpired(_ item: EncodedItem, by attribute: [UInt8]?) -> Bool {
    guard let attribute, case .number(let time)? = try? item.value(named: attribute) else { return false }
    let now: Int = EpochTime.nowMs / 1_000 + 1
    return time < Number(now) && Number(now - 5 * 365 * 86_400) < time
  }
}
