internal import Bytes
internal import Items

/// The answer to `EXPLAIN`, for people and for scripts.
struct PlanReport {
  private let plan: JSONValue

  init?(answer: [UInt8]) {
    guard let item = (try? JSONValue(parsing: answer))?["Items"]?[0], item["access"] != nil else { return nil }
    plan = Self.plain(attributes: item)
  }

  var json: [UInt8] {
    return plan.serialized + [UInt8(ascii: "\n")]
  }

  var text: String {
    let isRead: Bool = plan["readUnitsMin"] != nil
    var rows: [(label: String, text: String)] = [
      ("table", shown("table")), ("index", plan["index"]?.text ?? "none"),
      ("access", shown("access") + (plan["descending"]?.bool == true ? ", descending" : "")),
      ("scans", plan["scans"]?.bool == true ? "yes: about \(shown("items")) items, \(shown("bytes")) bytes" : "no"),
    ]
    for key in plan["keys"]?.elements ?? [] {
      rows.append(("key", "\(Self.shown(key["key"]))  (shard \(Self.shown(key["shard"])))"))
    }
    rows.append((isRead ? "filter on" : "condition on", shown("tests")))
    rows.append(("shards", "\(shown("shards"))  (the cluster has \(shown("shardCount")))"))
    rows.append(isRead ? ("read units", readCost) : ("write units", writeCost))
    return rows.filter { !$0.text.isEmpty }
      .map { $0.label + String(repeating: " ", count: 14 - $0.label.count) + $0.text.printable }.joined(separator: "\n")
  }

  private var readCost: String {
    let fetches: String = plan["fetchesItems"]?.bool == true ? "; each row also costs a read of its item" : ""
    return "at least \(shown("readUnitsMin")), counted by 4 KB examined\(fetches)"
  }

  private var writeCost: String { "at least \(shown("writeUnitsMin")), counted by 1 KB of the item and its index rows" }

  private func shown(_ name: StaticString) -> String { Self.shown(plan[name]) }

  private static func shown(_ value: JSONValue?) -> String {
    if case .number(let digits) = value { return String(decoding: digits, as: UTF8.self) }
    return value?.text ?? (value?.elements ?? []).map { shown($0) }.joined(separator: ", ")
  }

  /// Drops the type tags of DynamoDB's JSON.
  private static func plain(attributes: JSONValue) -> JSONValue {
    guard case .object(let members) = attributes else { return .null }
    return .object(members.map { JSONValue.Member(name: $0.name, value: plain(typed: $0.value)) })
  }

  private static func plain(typed value: JSONValue) -> JSONValue {
    if let digits = value["N"]?.text { return (try? JSONValue(parsing: Array(digits.utf8))) ?? .null }
    if let list = value["L"]?.elements { return .array(list.map { plain(typed: $0) }) }
    if let map = value["M"] { return plain(attributes: map) }
    return value["S"] ?? value["BOOL"] ?? .null
  }
}
