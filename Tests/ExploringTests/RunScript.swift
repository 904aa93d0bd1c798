import CallAnalysis
import Items
import OS

@testable import Exploring

/// Writes down what a command did, call by call. A value is a number, or else a string.
struct RunScript {
  typealias Attributes = [String: any CustomStringConvertible]

  static let start = 1_800_000_000

  var record = RunRecord()
  var seconds = Double(start)
  private var items: [String: JSONValue] = [:]

  init(_ failures: String = "none", items: [String: Attributes] = [:]) {
    record.failures = FailureCase(failures) ?? FailureCase()
    self.items = items.mapValues(Self.json)
  }

  var now: Int { Int(seconds) }

  /// Two references, some minutes apart, each with two runs. The second run changes nothing, unless `repeats`.
  static func baseline(
    items: [String: Attributes] = [:], answers: [String?] = [nil, nil], ignoring ignored: Set<String> = [],
    repeats: Bool = false, _ work: (inout RunScript) -> Void
  ) -> Baseline {
    let references = answers.enumerated().map { place, answer in
      var script = RunScript(items: items)
      script.seconds += Double(place) * 200
      work(&script)
      script.exit(0, answer: answer)
      if repeats { work(&script) } else { script.get("any") }
      script.exit(0, answer: answer)
      return script.record
    }
    return Baseline(references, ignoring: ignored)
  }

  /// Changes the last attempt.
  mutating func amend(_ change: (inout Attempt) -> Void) { change(&record.attempts[record.attempts.count - 1]) }

  /// A write that fails its condition.
  mutating func refuse(_ key: String, condition: String = "attribute_not_exists(id)") {
    add("PutItem", .write, key)
    amend {
      $0.condition = condition
      $0.error = Attempt.failedCondition
    }
  }

  mutating func get(_ key: String) { add("GetItem", .read, key) }

  /// - Parameter attributes: nil deletes the item.
  mutating func write(_ key: String, _ attributes: Attributes?, as operation: String = "PutItem") {
    add(operation, .write, key)
    let (place, new) = (record.attempts.count - 1, attributes.map(Self.json))
    guard record.attempts[place].failure != .throttled else {
      record.attempts[place].error = "Throttled"
      return
    }
    let item = record.attempts[place].items[0]
    if new != items[key] { record.attempts[place].changes = [VersionChange(item: item, old: items[key], new: new)] }
    items[key] = new
  }

  mutating func exit(_ status: Int32, answer: String? = nil) {
    record.processes.append(CommandResult(end: .exited(status), seconds: 1, answer: answer))
  }

  /// The starts of `work` are follow-ups.
  mutating func followUp(_ work: (inout RunScript) -> Void) {
    var later = self
    work(&later)
    record.followUps = Array(later.record.processes.dropFirst(record.processes.count))
    record.followUpAttempts = Array(later.record.attempts.dropFirst(record.attempts.count))
  }

  func result(_ baseline: Baseline) -> CaseResult {
    var listed = ListedCase(failures: record.failures)
    listed.note(
      CaseFindings(baseline: baseline, run: record, plan: ExplorePlan(command: ["job"])).all, of: record, baseline)
    return listed.result
  }

  func verdicts(_ baseline: Baseline) -> [String] {
    RunJudge(baseline: baseline, run: record).flaws.map { ($0.isProven ? "" : "maybe ") + $0.kind.rawValue }
  }

  private mutating func add(_ operation: String, _ kind: CallKind, _ key: String) {
    let name = CallName(operation: operation, number: record.attempts.count { $0.call.operation == operation } + 1)
    var attempt = Attempt(
      call: name, group: "\(operation) \(key)", process: record.processes.count, kind: kind, tables: ["shop"],
      items: [ItemName(table: "shop", key: Self.json(["id": key]))])
    (attempt.failure, attempt.time) = (record.failures.steps.first { $0.call == name }?.kind, seconds)
    record.attempts.append(attempt)
  }

  private static func json(_ item: Attributes) -> JSONValue {
    let members = item.sorted { $0.key < $1.key }.map { name, value in
      let text = JSONValue.text("\(value)")
      return JSONValue.Member(name: Array(name.utf8), value: .members(value is Int ? ["N": text] : ["S": text]))
    }
    return .object(members)
  }
}
