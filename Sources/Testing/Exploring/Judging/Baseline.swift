internal import Items

/// A measure that a run left otherwise than it should.
struct Deviation {
  var measure: Measure
  var found: Double
  var expected: Double
  /// The run went further in the direction that a second run would take.
  var isExcess: Bool
  /// No run without failures ever wrote such a thing.
  var isNew: Bool

  /// An amount has moved the other way, as after a refund without a payment. A step of 1 may be the code of a state.
  var isReversed: Bool { measure.form == .sum && abs(expected) > 1 && abs(found + expected) < 1e-6 }

  /// It holds no item values.
  var text: String {
    guard measure.form != .item else {
      let count = Int(abs(found - expected))
      return (count == 1 ? "1 item is " : "\(count) items are ") + (found > expected ? "extra" : "missing")
    }
    let name = "'\(measure.attribute)'"
    if measure.path.hasSuffix("[]"), measure.form != .sum {
      return "\(name) has too \(found > expected ? "many" : "few") elements"
    }
    if isReversed { return "\(name) has changed by the usual amount, but the other way" }
    guard measure.form == .sum, found * expected >= 0, expected != 0 else { return "\(name) has another value" }
    if found == 0 { return "\(name) of one item is as it was at first" }
    if found == 2 * expected { return "\(name) changed twice as much as it should" }
    return "\(name) is too \(found > expected ? "high" : "low")"
  }
}

/// What the command does to the data without failures, when it runs once and when it runs twice. Pure.
struct Baseline {
  let mask: DataMask
  /// The command two times in a row.
  let record: RunRecord
  let once: DataEffect
  let twice: DataEffect
  /// The places that differ between runs without failures. They are not compared.
  private(set) var unsteady: Set<Measure> = []
  private let written: Set<Measure>

  init(_ references: [RunRecord], nowSeconds: Double) {
    let mask = DataMask(references, nowSeconds: nowSeconds)
    (self.mask, record) = (mask, references[0])
    (once, twice) = (mask.effect(of: record.firstProcess.changes), mask.effect(of: record.changes))
    written = Set(record.changes.flatMap { mask.effect(of: [$0]).keys })
    for other in references.dropFirst() {
      let found = deviations(of: other.firstProcess, from: once) + deviations(of: other, from: twice)
      unsteady.formUnion(found.map(\.measure.place))
    }
  }

  /// A second run changes nothing more.
  var isIdempotent: Bool {
    let again = mask.effect(of: record.attempts.filter { $0.process > 0 }.flatMap(\.changes))
    return again.keys.allSatisfy { unsteady.contains($0.place) }
  }

  /// Items come first, then numbers.
  func deviations(of run: RunRecord, from expected: DataEffect) -> [Deviation] {
    let effect = mask.effect(of: run.changes)
    let checkpoints = ShardJudge(baseline: self, run: run).checkpoints
    func order(_ measure: Measure) -> (Int, String, String, String, String) {
      let rank = measure.form == .item ? 0 : measure.form == .sum ? 1 : 2
      return (rank, measure.family.table, measure.attribute, measure.family.key, measure.path)
    }
    return Set(effect.keys).union(expected.keys).compactMap { measure -> Deviation? in
      let (found, expected) = (effect[measure] ?? 0, expected[measure] ?? 0)
      guard abs(found - expected) > 1e-6, !unsteady.contains(measure.place), !checkpoints.contains(measure.family)
      else { return nil }
      return Deviation(
        measure: measure, found: found, expected: expected,
        isExcess: found * (twice[measure] ?? 0) > 0 && abs(found) > abs(expected),
        isNew: found > 0 && !written.contains(measure))
    }.sorted { order($0.measure) < order($1.measure) }
  }

  /// An attribute whose amounts the command only moves between items, but whose total this run has changed.
  func unbalancedAttribute(in run: RunRecord) -> String? {
    func totals(_ effect: DataEffect) -> [String: Double] {
      effect.filter { $0.key.form == .sum }.reduce(into: [:]) { $0[$1.key.attribute, default: 0] += $1.value }
    }
    let found = totals(mask.effect(of: run.changes))
    return totals(once).filter { abs($0.value) < 1e-6 && abs(found[$0.key] ?? 0) > 1e-6 }.keys.min()
  }

  /// The counters that the command draws numbers from, and the new items that get those numbers.
  var sequences: (counters: Set<Measure.Family>, numbered: Set<Measure.Family>) {
    var drawn: [Int: Measure.Family] = [:]
    var found: (counters: Set<Measure.Family>, numbered: Set<Measure.Family>) = ([], [])
    // The first number is often 1, which an item may hold by chance.
    let process = record.attempts.last { !$0.changes.isEmpty }?.process
    for attempt in record.attempts where attempt.process == process {
      for change in attempt.changes where change.old == nil {
        let numbers = (change.new?.texts ?? []).flatMap { $0.split { !$0.isNumber } }.compactMap { Int($0) }
        for counter in numbers.compactMap({ drawn[$0] }) {
          found.counters.insert(counter)
          found.numbered.insert(mask.family(of: change.item))
        }
      }
      for change in attempt.changes where attempt.showsItem {
        for name in change.attributes {
          let numbers = [change.old, change.new].map { $0?.member(name)?["N"]?.text.flatMap { Int($0) } ?? 0 }
          if numbers[1] == numbers[0] &+ 1 { drawn[numbers[1]] = mask.family(of: change.item) }
        }
      }
    }
    return found
  }
}
