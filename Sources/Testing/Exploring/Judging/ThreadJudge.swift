internal import CallAnalysis
internal import Items
internal import OS

/// Judges a write that another thread has overtaken. Pure.
///
/// The threads race in the usual runs too. So it compares with two runs in which they take turns.
struct ThreadJudge {
  private let baseline: Baseline
  private let run: RunRecord
  private let held: Attempt
  private let overtaker: Attempt

  private static let start = "One thread read the item, another changed it, and the first wrote it without noticing. "

  init?(baseline: Baseline, run: RunRecord) {
    guard let place = run.attempts.firstIndex(where: { $0.failure == .overtaken }) else { return nil }
    let held = run.attempts[place]
    let others = run.attempts[..<place].suffix(held.overtakenBy).filter { $0.competes(with: held) }
    guard let overtaker = others.last(where: { held.items.contains(where: $0.covers) }) ?? others.last else {
      return nil
    }
    self.baseline = baseline
    self.run = run
    self.held = held
    self.overtaker = overtaker
  }

  var flaw: Flaw? {
    guard held.hasWritten || run.hasSucceeded else { return nil }
    let found = held.items.filter(overtaker.covers).flatMap { [lostChange($0), secondClaim($0), forcedRace($0)] }
    return (found + [extraItems]).compactMap { $0 }.mostTelling
  }

  /// In turn, the threads reach a value that none of them wrote here. So it is not that the last writer wins.
  private func lostChange(_ item: ItemName) -> Flaw? {
    let inTurn = run.counterparts.compactMap { versions(of: item, in: $0).last }
    let own = writes(of: item, in: run)
    let others = writes(of: item, in: run.counterparts[0])
    // Equal requests do not depend on what was read. Only their order differs.
    guard inTurn.count == 2, own.map(\.digest).sorted() != others.map(\.digest).sorted() else { return nil }
    let raced = versions(of: item, in: run)
    guard !raced.isEmpty else { return nil }
    let lost = VersionChange(item: item, old: raced.last, new: inTurn[0]).attributes.first { name in
      guard !baseline.mask.ignored.contains(name) else { return false }
      let ends = inTurn.map { Self.content(of: name, in: $0) }
      let seen = raced.map { Self.content(of: name, in: $0) }
      // Random elements can still be counted.
      if ends[0].count == ends[1].count, seen.allSatisfy({ $0.count < ends[0].count }) { return true }
      return ends[0] == ends[1] && !seen.contains(ends[0])
    }
    let lacksAttributes = inTurn.allSatisfy { end in raced.allSatisfy { $0.fields.count < end.fields.count } }
    guard lost != nil || lacksAttributes else { return nil }
    // The first thread wins a claim, and that may be another one each time.
    guard held.hasWritten || others.count > 1 else { return nil }
    let outcome = "If the threads take turns, \(lost.map { "'\($0)'" } ?? "the item") holds the changes of both."
    if held.hasWritten { return Flaw(.lostUpdate, Self.start + outcome, on: item) }
    guard own.count < others.count else {
      let detail = "One thread failed its condition, and then wrote again. That is right if their order may matter. "
      return Flaw(.lostUpdate, isProven: false, detail + outcome, on: item)
    }
    let detail = "One thread failed its condition and gave up. That is right if its caller learns so. "
    return Flaw(.writeGivenUp, isProven: false, detail + outcome, on: item)
  }

  /// In turn, the second thread sees the first one's write and leaves the item alone.
  private func secondClaim(_ item: ItemName) -> Flaw? {
    let count = writes(of: item, in: run).count
    guard !held.isConditional, let change = held.change(of: item),
      run.counterparts.allSatisfy({ writes(of: item, in: $0).count < count })
    else { return nil }
    let replacesData = baseline.mask.replacesData(change)
    return Flaw(.lostUpdate, isProven: replacesData, Self.start + "In turn, only one of them writes it.", on: item)
  }

  /// Threads that wait for each other between their reads and their writes cannot take turns.
  private func forcedRace(_ item: ItemName) -> Flaw? {
    guard held.hasWritten, !held.isConditional, let missed = overtaker.change(of: item),
      run.counterparts.allSatisfy({ readsTwiceAndWritesTwice(item, in: $0) })
    else { return nil }
    let end = held.change(of: item)?.new ?? missed.new
    let usual = baseline.references.map { versions(of: item, in: $0) }
    let lost = missed.attributes.first { name in
      guard !baseline.mask.ignored.contains(name) else { return false }
      let values = [missed.old, missed.new, end].map { Set(Self.content(of: name, in: $0)) }
      // The second run goes on from the first, so the value comes from the read. A time differs between all runs.
      let histories = usual.map { Set($0.map { Self.content(of: name, in: $0) }) }
      let grows = Set(histories).count == 1 && histories[0].count > writes(of: item, in: run).count / 2
      if values[1] == values[2] { return grows && !baseline.isIdempotent }
      let holdsElements = missed.new?.member(name)?.fields.first.map { $0.value.text == nil && $0.value.bool == nil }
      return holdsElements == true && !values[1].subtracting(values[0]).isSubset(of: values[2])
    }
    if let lost { return Flaw(.lostUpdate, Self.start + "The other's change of '\(lost)' is gone.", on: item) }
    guard held.call.operation == "PutItem", end != missed.new else { return nil }
    return Flaw(.lostUpdate, isProven: false, Self.start + "That is right if the last writer may win.", on: item)
  }

  private var extraItems: Flaw? {
    let counts = ([run] + run.counterparts).map(\.addedItems)
    guard held.hasWritten, counts[1] == counts[2], counts[0] > counts[1] else { return nil }
    let detail = "Both threads did work that only one does if they take turns."
    return Flaw(.appliedTwice, detail, on: held.items.first)
  }

  private func readsTwiceAndWritesTwice(_ item: ItemName, in other: RunRecord) -> Bool {
    let twin = twin(of: item, in: other)
    let kinds = other.attempts.filter { $0.covers(twin) }.map(\.kind)
    return kinds.indices.contains { kinds[$0...].starts(with: [.read, .read, .write, .write]) }
  }

  /// Its key may be random.
  private func twin(of item: ItemName, in other: RunRecord) -> ItemName {
    let items = other.changes.map(\.item)
    let family = baseline.mask.family(of: item)
    return items.contains(item) ? item : items.first { baseline.mask.family(of: $0) == family } ?? item
  }

  private func writes(of item: ItemName, in other: RunRecord) -> [Attempt] {
    let twin = twin(of: item, in: other)
    return other.attempts.filter { $0.hasWritten && $0.covers(twin) }
  }

  private func versions(of item: ItemName, in other: RunRecord) -> [JSONValue] {
    let twin = twin(of: item, in: other)
    return other.changes.filter { $0.item == twin }.compactMap(\.new)
  }

  /// The words and numbers of an attribute, sorted, because threads append in any order.
  private static func content(of name: String, in version: JSONValue?) -> [String] {
    let text = version?.member(name)?.compact ?? ""
    return text.split { !$0.isLetter && !$0.isNumber && !"-.+/".contains($0) }.map(String.init).sorted()
  }
}
