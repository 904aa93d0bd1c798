internal import Bytes
internal import CallAnalysis
internal import Items

/// A value that a run left, beside the one that it should have left. Only `--show-values` puts it into a report.
struct ComparedValue: Sendable, Equatable {
  var name: String
  var expected: String
  var found: String
}

/// Where a flaw is: its item, its call and its values. Pure.
struct FlawSite {
  let flaw: Flaw
  let run: RunRecord
  let baseline: Baseline

  private var mask: DataMask { baseline.mask }

  /// The call whose effect is wrong, or else the one that was made to fail.
  var call: Attempt? { flaw.mocked ?? overwriting ?? run.struck.last }

  /// A copy may wait at any call to a mock between its read and its write. All these cases show one mistake.
  private var overwriting: Attempt? {
    guard flaw.kind == .lostUpdate, let item = flaw.item, let held = run.struck.last, held.mocked != nil else {
      return nil
    }
    return run.attempts(of: held.process).drop { $0.call != held.call }.first { $0.hasWritten && $0.covers(item) }
  }

  /// The attributes of an item that is extra or missing say nothing more.
  static func telling(_ deviations: [Deviation]) -> [Deviation] {
    let whole = Set(deviations.filter { $0.measure.form == .item }.map(\.measure.family))
    return deviations.filter { $0.measure.form == .item || !whole.contains($0.measure.family) }
  }

  /// Other wrong items mostly follow from that of the failed call, so that one comes first.
  var item: ItemName? {
    let struck = run.struck.reversed().flatMap(\.items)
    let families = Set(struck.map { mask.family(of: $0) })
    let deviation = flaw.deviations.first { families.contains($0.measure.family) } ?? flaw.deviations.first
    if let item = flaw.item ?? repeatedChange?.item { return item }
    if let deviation, let item = items(of: deviation).wrong { return item }
    return struck.first ?? (call?.mocked == nil ? nil : run.changes.first?.item)
  }

  /// For the history: the wrong item, and the lease that should have guarded it.
  var drawnItems: [ItemName] {
    var items = item.map { [$0] } ?? []
    if case .formerHolder(let lease) = flaw.cause {
      items += run.changes.map(\.item).filter { mask.family(of: $0) == lease && !items.contains($0) }.prefix(1)
    }
    return items
  }

  /// The wrong ones. If whole items are wrong, those that a retry has changed again.
  var attributes: [String] {
    let wrong = Set(Self.telling(flaw.deviations).map(\.measure.attribute)).subtracting([""])
    return wrong.isEmpty ? repeatedChange?.attributes ?? [] : wrong.sorted()
  }

  /// Its item may be deleted later, and so show no deviation of its own.
  private var repeatedChange: VersionChange? {
    guard flaw.kind == .appliedTwice, let call, call.changes.count == 1 else { return nil }
    return run.attempts.first { $0.call == call.call && $0.isRetry }?.changes.first
  }

  /// The run that the deviation was measured against.
  private func reference(for deviation: Deviation) -> RunRecord {
    let isOnce = !run.failures.hasTwoCopies && (baseline.once[deviation.measure] ?? 0) == deviation.expected
    return isOnce ? baseline.record.firstProcess : baseline.record
  }

  /// Keys may be random. So items that have changed alike in both runs are paired off, and the wrong ones remain.
  private func items(of deviation: Deviation) -> (wrong: ItemName?, usual: ItemName?) {
    func members(_ record: RunRecord) -> [(item: ItemName, effect: DataEffect)] {
      let changes = Dictionary(grouping: record.changes, by: \.item)
      var seen: Set<ItemName> = []
      return (record.struck + record.attempts).flatMap(\.items)
        .filter { seen.insert($0).inserted && mask.family(of: $0) == deviation.measure.family }
        .map { item in (item, mask.effect(of: changes[item] ?? []).filter { $0.key.place == deviation.measure.place }) }
    }
    let usual = members(reference(for: deviation))
    var unpaired = Dictionary(grouping: usual) { $0.effect }
    var wrong: ItemName?
    for member in members(run).reversed() where unpaired[member.effect]?.popLast() == nil { wrong = member.item }
    let left = usual.first { unpaired[$0.effect]?.isEmpty == false }?.item
    return (wrong ?? left, left)
  }

  var values: [ComparedValue] {
    var places: Set<Measure> = []
    let deviations = Self.telling(flaw.deviations).filter { places.insert($0.measure.place).inserted }
    let compared = deviations.prefix(10).map { deviation -> ComparedValue in
      let (wrong, usual) = items(of: deviation)
      let own = run.changes.filter { $0.item == wrong }
      let others = reference(for: deviation).changes.filter { $0.item == usual }
      // An item that one run has not changed is as the other run found it.
      var versions = [
        others.isEmpty ? own.first?.old : others.last?.new, own.isEmpty ? others.first?.old : own.last?.new,
      ]
      let name = deviation.measure.attribute
      if versions.contains(where: { $0?.member(name) != nil }) { versions = versions.map { $0?.member(name) } }
      let texts = versions.map { $0?.compact ?? "none" }
      return ComparedValue(name: name.isEmpty ? "item" : name, expected: texts[0], found: texts[1])
    }
    func short(_ text: String) -> String { (String(text.prefix(1_000)) + (text.count > 1_000 ? "…" : "")).printable }
    return (compared + flaw.values).map {
      ComparedValue(name: $0.name.printable, expected: short($0.expected), found: short($0.found))
    }
  }
}
