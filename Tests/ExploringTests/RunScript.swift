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

  /// Two references, each with two runs. The second run changes nothing.
  static func baseline(items: [String: Attributes] = [:], _ work: (inout RunScript) -> Void) -> Baseline {
    var script = RunScript(items: items)
    work(&script)
    script.exit(0)
    script.get("any")
    script.exit(0)
    return Baseline([script.record, script.record], nowSeconds: Double(start))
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

  mutating func exit(_ status: Int32) { record.processes.append(CommandResult(end: .exited(status))) }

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
