internal import CallAnalysis
internal import Items

/// An item by which the command keeps other copies from its work, as the run without failures shows. Pure.
struct Lock: Sendable {
  let family: Measure.Family
  /// Those that taking it changes. The empty name stands for the item itself.
  let attributes: Set<String>
  /// The next start takes the same item again. Otherwise it marks one piece of work as in progress.
  let isTakenAgain: Bool
  /// The condition that takes it tests a time in it, so it is a lease.
  let testsTime: Bool
  /// How far the latest time in it is ahead of the clock. Nil if none is ahead.
  let seconds: Double?
  /// Of the call that releases it. Nil if that looks like the call that takes it.
  let releasingGroup: String?
  /// The writes that it guards.
  let guardedCalls: Set<CallName>

  /// A time that is less far ahead may only say when the item was written.
  private static let leadSecondsMin = 0.5

  /// - Parameter usual: the command two times in a row, without failures.
  static func all(in usual: RunRecord, _ mask: DataMask) -> [Lock] {
    let first = usual.attempts(of: 0)
    var changed: Set<ItemName> = []
    var tried: Set<Measure.Family> = []
    var locks: [Lock] = []
    for (place, attempt) in first.enumerated() {
      for change in attempt.changes where changed.insert(change.item).inserted && change.new != nil {
        let hasLooked = place > 0 && first[place - 1].hasSeen(change.item)
        guard attempt.isConditional || hasLooked, tried.insert(mask.family(of: change.item)).inserted else { continue }
        let lock = Lock(change, by: attempt, then: first[(place + 1)...], nextStart: usual.attempts(of: 1), mask)
        if let lock, attempt.isConditional || lock.isTakenAgain { locks.append(lock) }
      }
    }
    return locks
  }

  private init?(
    _ taking: VersionChange, by attempt: Attempt, then later: ArraySlice<Attempt>, nextStart: [Attempt],
    _ mask: DataMask
  ) {
    let item = taking.item
    let times = mask.values(in: taking.new, of: item).filter { mask.times[$0.place] != nil }.map(\.place)
    let release = later.lastIndex { $0.change(of: item) != nil }
    let again = nextStart.compactMap { $0.change(of: item) }
    // Each start adds an item of its own, as to a log.
    let isEntry = again.isEmpty && nextStart.contains { $0.group == attempt.group && !$0.changes.isEmpty }
    testsTime = times.contains { attempt.conditionWords.contains($0.attribute[...]) }
    guard !isEntry, release != nil || testsTime else { return nil }
    let shown = again.first ?? taking
    family = mask.family(of: item)
    attributes = Set(shown.attributes + (shown.old == nil ? [""] : []))
    isTakenAgain = Self.takesAndReleases(again, mask)
    releasingGroup = release.map { later[$0].group }.flatMap { $0 == attempt.group ? nil : $0 }
    seconds = times.compactMap { mask.times[$0] }.filter { $0 >= Self.leadSecondsMin }.max()
    let held = release.map { later[...$0] } ?? later
    // The last write of a job's item stores its result. That of a lock only releases it.
    let writes = held.filter { [isTakenAgain] in $0.hasWritten && !(isTakenAgain && $0.items == [item]) }
    guardedCalls = isTakenAgain || testsTime ? Set(writes.map(\.call)) : []
  }

  /// The first change puts a mark on the item, and the last one takes it away. Numbers alone are no mark.
  private static func takesAndReleases(_ changes: [VersionChange], _ mask: DataMask) -> Bool {
    guard let taking = changes.first, let release = changes.dropFirst().last else { return false }
    guard release.new != nil else { return true }
    func marks(_ version: JSONValue?) -> Set<DataMask.Value> {
      Set(mask.values(in: version, of: taking.item).filter { $0.place.form != .sum || mask.times[$0.place] != nil })
    }
    return !marks(taking.new).subtracting(marks(taking.old)).isSubset(of: marks(release.new))
  }

  func contains(_ measure: Measure) -> Bool { measure.family == family && attributes.contains(measure.attribute) }

  /// Whether it is seen to keep a start from its work. An item that is merely written twice does not.
  ///
  /// - Parameter attempts: of starts that found it taken.
  func excludes(_ attempts: [Attempt], _ mask: DataMask) -> Bool {
    if testsTime { return true }
    let asking = attempts.filter { $0.items.contains { mask.family(of: $0) == family } }
    let inVain = asking.prefix { $0.changes.isEmpty }
    let hasNeverTaken = !inVain.isEmpty && inVain.count == asking.count
    return hasNeverTaken || inVain.count > 1 || inVain.contains(where: \.hasFailedCondition)
  }
}

extension Attempt {
  var conditionWords: Set<Substring> { Set(condition.split { !$0.isLetter && !$0.isNumber && $0 != "_" }) }
}
