internal import Bytes
internal import CallAnalysis
internal import Items
internal import OS

/// A mistake, with the smallest case that shows it.
struct ExploreFinding: Sendable {
  var kind: FindingKind
  var isProven: Bool
  var failures: FailureCase
  var table: String
  var operation: String
  var detail: String
  var output: String
  var history: ItemDiagram?
  var keys: [String] = []
  /// Why the user accepts it.
  var reason: String?
  /// Equal for the cases that show the same mistake.
  private(set) var identity: String

  var counts: Bool { isProven && reason == nil }

  init(_ flaw: Flaw, in run: RunRecord, _ mask: DataMask, _ plan: ExplorePlan) {
    let family = flaw.deviations.first?.measure.family
    let touched = (run.struck + run.attempts).flatMap(\.items)
    let streamed = flaw.kind == .skippedRecords ? run.attempts.first { $0.kind == .stream }?.tables.first : nil
    let item = flaw.item ?? touched.first { mask.family(of: $0) == family } ?? run.struck.last?.items.first
    (kind, isProven, failures, output) = (flaw.kind, flaw.isProven, run.failures, run.output)
    table = streamed ?? item?.table ?? run.struck.last?.tables.first ?? ""
    operation = run.struck.last?.call.operation ?? ""
    identity = "\(kind) \(mask.masked(table)) \(operation)"
    // The attributes of an item that is extra or missing say nothing more.
    let whole = Set(flaw.deviations.filter { $0.measure.form == .item }.map(\.measure.family))
    let shown = flaw.deviations.filter { $0.measure.form == .item || !whole.contains($0.measure.family) }
    detail = (flaw.detail + Self.sentence(shown)).printable
    history = run.attempts.isEmpty ? nil : ItemDiagram(run.history(of: item))
    if plan.showsKeys, let item { keys = [item.key.compact.printable] }
    let names = Dictionary(touched.map { (mask.masked($0.table), $0.table) }) { first, _ in first }
    let places = shown.map { (names[$0.measure.family.table] ?? $0.measure.family.table, [$0.measure.attribute]) }
    let reasons = (places.isEmpty || streamed != nil ? [(table, [])] : places).map { [kind, operation] in
      plan.accepted.reason(for: kind, table: $0, operation: operation, attributes: $1)
    }
    reason = reasons.contains(nil) ? nil : reasons[0]
  }

  /// One that the calls show by themselves. Waste is no proof of a mistake.
  init(_ found: ApplicationFinding, in run: RunRecord, _ mask: DataMask, _ plan: ExplorePlan) {
    (kind, table, operation, history, keys) = (found.kind, found.table, found.operation, found.history, found.keys)
    isProven = ![.retryWithoutBackoff, .hotKey, .scanForQuery, .streamReadTooOften].contains(kind)
    (failures, output) = (run.failures, run.output)
    detail = "In \(operation), \(found.detail)."
    identity = "\(kind) \(mask.masked(table)) \(operation)"
    reason = plan.accepted.reason(for: kind, table: table, operation: operation, attributes: found.attributes)
  }

  private static func sentence(_ deviations: [Deviation]) -> String {
    var texts: [String] = []
    for var deviation in deviations where texts.count < 4 {
      if deviation.measure.form == .item {
        let alike = deviations.filter {
          $0.measure.form == .item && ($0.found > $0.expected) == (deviation.found > deviation.expected)
        }
        (deviation.found, deviation.expected) = (alike.reduce(0) { $0 + $1.found - $1.expected }, 0)
      }
      if !texts.contains(deviation.text) { texts.append(deviation.text) }
    }
    return texts.isEmpty ? "" : " In the end \(texts.joined(separator: "; "))."
  }
}

extension RunRecord {
  private func name(of process: Int) -> String { "\(failures.has(.interleaved) ? "copy" : "run") \(process + 1)" }

  private func ending(of process: Int) -> String {
    attempts.contains { $0.process == process && $0.failure == .killed } ? "was killed" : processes[process].end.text
  }

  var output: String {
    let runs = processes.indices.map { ("\(name(of: $0)) \(ending(of: $0))", processes[$0].output) }
    let check = checks.suffix(1).filter { !$0.end.isSuccess }.map { ("'afterwards' \($0.end.text)", $0.output) }
    return (runs + check).map { "[\($0)]\n\($1)\($1.isEmpty || $1.hasSuffix("\n") ? "" : "\n")" }.joined()
  }

  /// The calls on an item, those that were made to fail, and the end of each process.
  fileprivate func history(of item: ItemName?) -> [ItemDiagram.Step] {
    let ends = processes.indices.map { process in attempts.lastIndex { $0.process == process } }
    var version = 0
    var steps: [ItemDiagram.Step] = []
    for (place, attempt) in attempts.enumerated() {
      let actor = name(of: attempt.process)
      var state = item == nil ? "" : "(another item)"
      if let item, attempt.covers(item) {
        state = attempt.failure == .staleRead && version > 0 ? "v0, not v\(version)" : "v\(version)"
        if let change = attempt.change(of: item) {
          version += 1
          let what = change.old == nil ? ["created"] : change.new == nil ? ["deleted"] : change.attributes
          state += " → v\(version): \(what.prefix(4).joined(separator: ", ").printable)"
        } else if attempt.hasWritten, attempt.failure != .partialBatch {
          state += ", written again"
        }
      }
      if attempt.failure != nil || attempts.count <= 8 || item.map(attempt.covers) == true {
        let call = "\(attempt.call)\(attempt.isRetry ? " again" : "")"
        steps.append(
          .init(actor: actor, call: call, result: attempt.result, version: state, isMarked: attempt.failure != nil))
      }
      if ends.contains(place) {
        steps.append(
          .init(actor: actor, call: "end", result: ending(of: attempt.process), version: "", isMarked: false))
      }
    }
    return steps
  }
}

extension Attempt {
  fileprivate var result: String {
    switch failure {
    case .lostAnswer: "answer lost"
    case .killed: "done, then killed"
    case .unknownOutcome: isRetry ? "server error" : "answer lost"
    case .lateAnswer: "answer late"
    case .throttled: "throttled"
    case .conflict: "conflict"
    case .staleRead: "stale"
    case .partialBatch: "partly done"
    case .newShard: "shard closed"
    case .split: "shard split"
    case .interleaved, nil: hasFailedCondition ? "condition failed" : error ?? "ok"
    }
  }
}
