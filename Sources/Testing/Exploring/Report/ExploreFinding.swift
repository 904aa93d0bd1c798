internal import Bytes
internal import CallAnalysis
internal import Items

/// A mistake, with the smallest case that shows it.
struct ExploreFinding: Sendable {
  var kind: FindingKind
  var isProven: Bool
  var failures: FailureCase
  /// Or the mocked service.
  var table: String
  var operation: String
  var detail: String
  var output: String
  var history: ItemDiagram?
  var keys: [String] = []
  var attributes: [String] = []
  var expression: String?
  var source: String?
  var values: [ComparedValue] = []
  /// Why the user accepts it.
  var reason: String?
  /// See ``CallFingerprint``.
  let fingerprint: String
  private(set) var isOfMock = false
  let text: FindingText
  let severity: FindingSeverity
  /// Equal for the cases that show the same mistake.
  let identity: String
  /// The values that show it, if chance alone could have given them. Otherwise it is empty.
  private(set) var chanceValues: [Measure] = []

  var counts: Bool { isProven && reason == nil }

  mutating func doubt(because reason: String) {
    isProven = false
    detail += " \(reason)"
  }

  /// The line of an accept file that takes this finding and no other.
  var acceptEntry: String {
    let place = [operation, table].filter { !$0.isEmpty }.joined(separator: " on ")
    let names = attributes.isEmpty ? "" : ": " + attributes.prefix(4).joined(separator: ", ")
    let comment = place.isEmpty ? "" : "  # \(isOfMock ? operation : place)\(names)"
    return "- {kind: \(kind.rawValue), call: \"\(fingerprint)\", reason: WHY}\(comment.printable)"
  }

  init(_ flaw: Flaw, in run: RunRecord, _ baseline: Baseline, _ plan: ExplorePlan) {
    let site = FlawSite(flaw: flaw, run: run, baseline: baseline)
    let item = site.item
    let shown = FlawSite.telling(flaw.deviations)
    let streamed = flaw.kind == .skippedRecords ? run.attempts.first { $0.kind == .stream }?.tables.first : nil
    // A follow-up that went well tells nothing.
    let told = FollowUpJudge(baseline: baseline, run: run).flaws.isEmpty ? run : run.continued
    let prints = CallFingerprint(baseline: baseline)
    let ofCause = prints.textOfCause(at: site)
    kind = flaw.kind
    isProven = flaw.isProven
    failures = run.failures
    output = told.output
    table = flaw.mocked?.tables.first ?? streamed ?? item?.table ?? site.call?.tables.first ?? ""
    operation = site.call?.call.operation ?? ""
    detail = (run.failures.work.worded(flaw.detail) + Self.sentence(shown)).printable
    fingerprint = ofCause ?? prints.text(of: site)
    identity = "\(flaw.kind) \(fingerprint) \(ofCause == nil ? site.call?.source ?? "" : "")"
    text = FindingText(flaw, in: run)
    severity = if case .lockWithoutEnd = flaw.cause { .blockedWork } else { flaw.kind.severity }
    if shown.areOnlyOtherValues { chanceValues = shown.map(\.measure.place) }
    isOfMock = flaw.mocked != nil
    history = run.attempts.isEmpty ? nil : ItemDiagram(told.history(of: site.drawnItems, and: site.call))
    attributes = site.attributes.map(\.printable)
    expression = site.call?.expression(on: item)
    source = site.call?.source
    if plan.showsKeys, let item { keys = [item.key.compact.printable] }
    if plan.showsValues { values = site.values }
    let tables = Set(run.attempts.flatMap(\.tables)).sorted()
    let names = Dictionary(tables.map { (baseline.mask.masked($0), $0) }) { first, _ in first }
    let places = shown.map { (names[$0.measure.family.table] ?? $0.measure.family.table, [$0.measure.attribute]) }
    accept(by: plan.accepted, at: places.isEmpty || streamed != nil ? [(table, [])] : places)
  }

  /// One that the calls show by themselves. Waste is no proof of a mistake.
  init(_ found: ApplicationFinding, in run: RunRecord, _ baseline: Baseline, _ plan: ExplorePlan) {
    var calls = run.attempts.filter { $0.call.operation == found.operation && $0.tables.contains(found.table) }
    if calls.contains(where: { $0.failure != nil }) { calls.removeAll { $0.failure == nil } }
    kind = found.kind
    isProven = ![.retryWithoutBackoff, .hotKey, .scanForQuery, .streamReadTooOften].contains(found.kind)
    failures = run.failures
    output = run.output
    table = found.table
    operation = found.operation
    detail = "In \(found.operation), \(found.detail)."
    let subject = [found.operation, baseline.mask.masked(found.table)] + found.attributes
    fingerprint = CallFingerprint(baseline: baseline).text(of: calls, about: subject)
    text = FindingText(found.kind)
    severity = found.kind.severity
    let source = Set(calls.map(\.source)).count == 1 ? calls[0].source : nil
    self.source = source
    identity = "\(found.kind) \(fingerprint) \(source ?? "")"
    history = found.history
    keys = found.keys
    attributes = found.attributes.map(\.printable)
    if Set(calls.map(\.expressions)).count == 1 { expression = calls[0].expression(on: nil) }
    accept(by: plan.accepted, at: [(table, found.attributes)])
  }

  /// Without an entry for its call, each place needs one.
  private mutating func accept(by file: AcceptedFindings, at places: [(String, [String])]) {
    let reasons = places.map { file.reason(for: kind, table: $0, operation: operation, attributes: $1) }
    reason = file.reason(for: kind, call: fingerprint) ?? (reasons.contains(nil) ? nil : reasons[0])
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

extension [Deviation] {
  /// No item or change is missing or doubled. Some value is just another one, as a size that is seldom so.
  fileprivate var areOnlyOtherValues: Bool {
    allSatisfy { $0.measure.form != .item }
      && contains { $0.measure.form == .sum ? ![0, 2 * $0.expected].contains($0.found) : $0.isNew }
  }
}
