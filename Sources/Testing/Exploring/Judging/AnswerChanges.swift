internal import Items

/// How the answer of one start differs from the usual one, without what the failure itself explains: logs of further
/// calls, counts of attempts, and durations. Pure.
struct AnswerChanges {
  private(set) var changed: [UsualAnswer.Pair] = []
  let added: [AnswerLine]
  /// Lines that show an item more often than usual.
  private(set) var repeated: [AnswerLine] = []
  /// The calls returned items that they usually do not, and the answer has grown by rows or words.
  private(set) var showsFurtherItems = false
  /// All that has changed may be a duration, but no retry explains it. A small share or price looks the same.
  private(set) var mayBeDurations = false

  private let attempts: [Attempt]
  private let usualAttempts: [Attempt]
  private let seconds: Double
  /// The values of versions and of ignored attributes.
  private let hidden: Set<Substring>

  init?(of process: Int, in run: RunRecord, _ baseline: Baseline) {
    guard let usual = baseline.answers[process], let answer = run.processes[process].answer else { return nil }
    let difference = usual.difference(to: answer)
    added = difference.added
    attempts = run.attempts(of: process)
    usualAttempts = baseline.record.attempts(of: process)
    seconds = run.processes[process].seconds
    let names = baseline.mask.ignored.union(baseline.mask.versions.map(\.attribute))
    let values = run.changes.flatMap { change in names.flatMap { change.new?.member($0)?.texts ?? [] } }
    hidden = Set(values.flatMap(SteadyWords.words))
    let hasWaited = extraAttempts > 0 || attempts.contains { $0.failure?.hidesEffect == true }
    changed = difference.changed.filter { !isExplained($0, byTime: hasWaited) }
    mayBeDurations = changed.allSatisfy { isExplained($0, byTime: true) }
    let marks = Set(usualAttempts.flatMap(\.itemMarks))
    let rows = Dictionary(grouping: usual.lines) { line in line.words.first { marks.contains($0.hashValue) } }
    let repeatedRows = added.filter { line in
      Set(line.words).contains { word in rows[word]?.contains { $0.matches(line) } == true }
    }
    repeated =
      repeatedRows
      + changed.compactMap { pair in
        let gained = pair.found?.words.removing(pair.usual.words) ?? []
        return gained.contains { marks.contains($0.hashValue) && pair.usual.words.contains($0) } ? pair.found : nil
      }
    let itemCounts = [attempts, usualAttempts].map { $0.compactMap(\.page?.count).reduce(0, +) }
    let hasFurtherRows = added.contains { line in usual.lines.contains { $0.lengths.contains(line.words.count) } }
    let hasLongerLine = changed.contains { $0.found?.words.count ?? 0 > $0.usual.lengths.upperBound }
    showsFurtherItems = itemCounts[0] > itemCounts[1] && (hasFurtherRows || hasLongerLine)
  }

  var extraAttempts: Int { attempts.count - usualAttempts.count }

  /// False if all usual words are still there, though in other lines or among further words.
  var hasLostWords: Bool {
    !changed.flatMap(\.usual.words).removing(changed.compactMap(\.found).flatMap(\.words)).isEmpty
  }

  var values: [ComparedValue] {
    let pairs = changed.map { ($0.usual.text, $0.found?.text ?? "") }
    let shown = pairs.isEmpty ? (repeated.isEmpty ? added : repeated).map { ("", $0.text) } : pairs
    return shown.prefix(4).map { ComparedValue(name: "the answer", expected: $0.0, found: $0.1) }
  }

  private func isExplained(_ pair: UsualAnswer.Pair, byTime: Bool) -> Bool {
    guard let found = pair.found else { return false }
    if extraAttempts > 0, isLogOfEachCall(pair.usual, found) { return true }
    let lost = pair.usual.words.removing(found.words)
    let gained = found.words.removing(pair.usual.words)
    func isCount(_ old: Substring) -> Bool { gained.contains { isExplained(old, becoming: $0, byTime: byTime) } }
    // `1 attempt` becomes `2 attempts`.
    func isUnit(_ old: Substring) -> Bool {
      old == old.withoutDigits && gained.contains { $0.hasPrefix(old.dropLast()) }
    }
    return lost.allSatisfy { isUnit($0) || isCount($0) } && lost.contains(where: isCount)
  }

  /// `got 3 items` has become `got 1 items` and `got 2 items`.
  private func isLogOfEachCall(_ usual: AnswerLine, _ found: AnswerLine) -> Bool {
    guard let label = usual.words.first(where: { $0.contains(where: \.isLetter) })?.withoutDigits else { return false }
    let parts = ([found] + added.prefix(100)).map { $0.words.map(\.withoutDigits) }.filter { $0.contains(label) }
    let isSplit = parts.count > 1 && usual.words.map(\.withoutDigits).removing(Array(parts.joined())).isEmpty
    // A message about a retry may share a word with the result. Lines of one statement also begin alike.
    return isSplit && parts.count { $0.first == parts[0].first } > 1
  }

  private func isExplained(_ old: Substring, becoming new: Substring, byTime: Bool) -> Bool {
    guard old.withoutDigits == new.withoutDigits else { return false }
    let numbers = [old, new].map { $0.split { !$0.isNumber && $0 != "." } }
    return zip(numbers[0], numbers[1]).allSatisfy { old, new in
      old == new || hidden.isSuperset(of: [old, new]) || countsAttempts(old, new) || byTime && countsSeconds(old, new)
    }
  }

  /// The number has grown with the attempts: of all calls, or of the operation that failed.
  private func countsAttempts(_ old: Substring, _ new: Substring) -> Bool {
    guard let old = Int(old), let new = Int(new), old < new, new - old <= extraAttempts else { return false }
    let operation = attempts.first { $0.failure != nil }?.call.operation
    return [0, 1, usualAttempts.count, usualAttempts.count { $0.call.operation == operation }].contains(old)
  }

  /// A fine duration varies by itself. A rounded one is steady until a retry pauses.
  private func countsSeconds(_ old: Substring, _ new: Substring) -> Bool {
    guard let before = Double(old), let after = Double(new) else { return false }
    if old.contains(".") || new.contains(".") { return before < after + 0.11 && after <= seconds + 0.1 }
    let calling = (attempts.last?.time ?? 0) - (attempts.first?.time ?? 0)
    return before == 0 && after <= calling + 0.5
  }
}
