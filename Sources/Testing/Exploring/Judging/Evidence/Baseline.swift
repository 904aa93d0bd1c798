internal import Items
internal import OS

/// What the command does without failures, when it runs once and when it runs twice. Pure.
struct Baseline {
  /// Each is the command two times in a row.
  let references: [RunRecord]
  let mask: DataMask
  let once: DataEffect
  let twice: DataEffect
  /// Of the first start and of the second. Nil where answers are not compared.
  let answers: [UsualAnswer?]
  let locks: [Lock]
  /// The places that differ between runs without failures. They are not compared.
  private(set) var unsteady: Set<Measure> = []
  private let written: Set<Measure>

  /// - Parameter ignored: the names of `--ignore`.
  init(_ references: [RunRecord], ignoring ignored: Set<String> = []) {
    let mask = DataMask(references, ignoring: ignored)
    self.references = references
    self.mask = mask
    once = mask.effect(of: references[0].firstProcess.changes)
    twice = mask.effect(of: references[0].changes)
    written = Set(references[0].changes.flatMap { mask.effect(of: [$0]).keys })
    locks = Lock.all(in: references[0], mask)
    answers = (0..<2).map { start in
      UsualAnswer(references.compactMap { $0.processes.dropFirst(start).first?.answer }, ignoring: ignored)
    }
    for other in references.dropFirst() {
      let found = differences(of: other.firstProcess, from: once) + differences(of: other, from: twice)
      unsteady.formUnion(found.map(\.measure.place))
    }
  }

  var record: RunRecord { references[0] }

  /// A second run changes nothing more.
  var isIdempotent: Bool {
    let again = mask.effect(of: record.attempts(of: 1).flatMap(\.changes))
    return again.keys.allSatisfy { unsteady.contains($0.place) }
  }

  /// False if a start without failures is known to fail after so many others, or before.
  func succeeds(afterRuns count: Int) -> Bool {
    references.allSatisfy { ($0.processes + $0.followUps).prefix(max(count, 1) + 1).allSatisfy(\.end.isSuccess) }
  }

  func lock(on item: ItemName) -> Lock? { locks.first { $0.family == mask.family(of: item) } }

  func lock(guarding call: CallName) -> Lock? { locks.first { $0.guardedCalls.contains(call) } }

  func writes(of family: Measure.Family, in run: RunRecord) -> Int {
    run.attempts.count { $0.hasWritten && $0.items.contains { mask.family(of: $0) == family } }
  }

  func lacksWrite(of family: Measure.Family, in run: RunRecord) -> Bool {
    writes(of: family, in: run) < writes(of: family, in: record.firstProcess)
  }

  var leftOut: LeftOut { LeftOut(self) }

  /// What a verdict against this baseline does not cover.
  var notes: [String] {
    var notes = leftOut.notes
    let usesMocks = record.attempts.contains { $0.mocked != nil && $0.hasWritten }
    if once.isEmpty, answers[0]?.isEmpty != false, !usesMocks {
      notes.append("The command leaves no steady value and no answer to compare, so few mistakes can show.")
    }
    if !record.hasSucceeded {
      notes.append("The command fails if it runs a second time, so restarts and second copies show less.")
    } else if !isIdempotent {
      notes.append("Each start of the command does its work anew, so a restart that repeats it all is no finding.")
    }
    if record.checks.dropFirst().map(\.end.isSuccess) == [true, false] {
      notes.append("'afterwards' fails if the command runs twice, so it does not count for restarts and second copies.")
    }
    return notes
  }

  /// Items come first, then numbers.
  func deviations(of run: RunRecord, from expected: DataEffect) -> [Deviation] {
    func order(_ measure: Measure) -> (Int, String, String, String, String) {
      let rank = measure.form == .item ? 0 : measure.form == .sum ? 1 : 2
      return (rank, measure.family.table, measure.attribute, measure.family.key, measure.path)
    }
    let checkpoints = ShardJudge(baseline: self, run: run).checkpoints
    // The follow-up shows whether a lock that was left behind does harm.
    let tried = locks.filter { !run.followUps.isEmpty && $0.isTakenAgain && $0.excludes(run.followUpAttempts, mask) }
    let all = differences(of: run, from: expected).filter { deviation in
      !checkpoints.contains(deviation.measure.family) && !tried.contains { $0.contains(deviation.measure) }
    }
    let measures = Set(all.map(\.measure))
    return all.filter { $0.measure.form != .count || !measures.contains($0.measure.with(.sum)) }
      .sorted { order($0.measure) < order($1.measure) }
  }

  private func differences(of run: RunRecord, from expected: DataEffect) -> [Deviation] {
    let effect = mask.effect(of: run.changes)
    return Set(effect.keys).union(expected.keys).compactMap { measure -> Deviation? in
      let found = effect[measure] ?? 0
      let usual = expected[measure] ?? 0
      guard abs(found - usual) > 1e-6, !unsteady.contains(measure.place) else { return nil }
      return Deviation(
        measure: measure, found: found, expected: usual,
        isExcess: found * (twice[measure] ?? 0) > 0 && abs(found) > abs(usual),
        isNew: found > 0 && !written.contains(measure))
    }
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
