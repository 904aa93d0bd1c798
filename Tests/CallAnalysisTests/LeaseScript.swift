import Client
import Items
import NIOHTTP1

@testable import CallAnalysis

/// Calls of several instances on made-up time. Leases are in the table Locks, and the data in Orders.
struct LeaseScript {
  struct Request {
    var operation: String
    var body: String

    static func read(_ table: String = "Locks", key: String = "a") -> Request { make("GetItem", table, key, "Key") }

    static func put(_ item: [String: Any], in table: String = "Locks", key: String = "a", if condition: String? = nil)
      -> Request
    {
      make("PutItem", table, key, "Item", item, condition: condition)
    }

    static func update(_ change: String, in table: String = "Locks", if condition: String? = nil) -> Request {
      make("UpdateItem", table, "a", "Key", change: change, condition: condition)
    }

    static func delete(key: String = "a", if condition: String? = nil) -> Request {
      make("DeleteItem", "Locks", key, "Key", condition: condition)
    }

    /// A put of data in a transaction that checks the lease.
    static func checked(_ put: Request, owner: String) -> Request {
      let check = delete(if: "holder = <\(owner)>").body
      return Request(
        operation: "TransactWriteItems", body: #"{"TransactItems":[{"ConditionCheck":\#(check)},{"Put":\#(put.body)}]}"#
      )
    }

    /// Expressions have their values in angle brackets.
    private static func make(
      _ operation: String, _ table: String, _ key: String, _ member: String, _ item: [String: Any] = [:],
      change: String? = nil, condition: String? = nil
    ) -> Request {
      func json(_ values: [String: Any]) -> String {
        "{" + values.map { #""\#($0)":{"\#($1 is Int ? "N" : "S")":"\#($1)"}"# }.joined(separator: ",") + "}"
      }
      var values: [String: Any] = [:]
      var body = #"{"TableName":"\#(table)","\#(member)":\#(json(item.merging(["pk": key]) { $1 }))"#
      for case (let name, let text?) in [("UpdateExpression", change), ("ConditionExpression", condition)] {
        let expression = text.split(separator: " ").map { word -> String in
          guard word.hasPrefix("<"), word.hasSuffix(">") else { return String(word) }
          let (placeholder, value) = (":v\(values.count)", String(word.dropFirst().dropLast()))
          values[placeholder] = Int(value).map { $0 as Any } ?? value
          return placeholder
        }.joined(separator: " ")
        body += #","\#(name)":"\#(expression)""#
      }
      if !values.isEmpty { body += #","ExpressionAttributeValues":\#(json(values))"# }
      return Request(operation: operation, body: body + "}")
    }
  }

  enum Reply { case done, refused, lost }

  private static let startClock = 1_800_000_000
  private static let known = KnownTable(JSONValue(body: Array(CallScript.table.utf8)))

  var log = InstanceLog()
  var now = 0.0
  /// By instance.
  var clockOffsets: [Int: Int] = [:]

  var history: LeaseHistory { LeaseHistory(log) }
  var all: [ApplicationFinding] { LeaseJudge(history).findings }
  var kinds: [FindingKind] { all.filter { !$0.isDoubtful }.map(\.kind) }
  var doubts: [FindingKind] { all.filter(\.isDoubtful).map(\.kind) }

  func clock(of instance: Int) -> Int { Self.startClock + Int(now) + (clockOffsets[instance] ?? 0) }

  /// - Parameter from: when it was sent. It is answered 10 ms from now.
  mutating func call(_ instance: Int, _ sent: Request, _ reply: Reply = .done, from: Double? = nil) {
    var request = ProxiedRequest.own(.POST, "/", body: Array(sent.body.utf8))
    let signed = clock(of: instance) - Int(now) + Int(from ?? now)
    request.head.headers = [
      "x-amz-target": "DynamoDB_20120810.\(sent.operation)",
      "x-amz-date": SigningTime(secondsSince1970: signed).description,
    ]
    guard var seen = SeenCall(request, region: "here", at: from ?? now), let known = Self.known, !seen.parts.isEmpty
    else { fatalError("The script has a malformed call.") }
    let body = reply == .done ? "{}" : #"{"__type":"x#ConditionalCheckFailedException"}"#
    let head = HTTPResponseHead(version: .http1_1, status: reply == .done ? .ok : .badRequest)
    let answer = ProxiedAnswer(head: head, body: Array(body.utf8))
    seen.end(reply == .lost ? .broken : .answered(answer), coordinators: [], wasGivenUp: false)
    seen.instance = instance
    seen.toSeconds = now + 0.01
    now += 0.02
    let tables = ["Locks": known, "Orders": known]
    log.add(seen, RecordedCall(seen, tables, showsKeys: false), tables)
  }

  /// Takes or renews a lease of 10 s.
  func lease(_ instance: Int, key: String = "a", isConditional: Bool = true) -> Request {
    let condition = "attribute_not_exists(pk) OR holder = <host-\(instance)> OR expires < <\(clock(of: instance))>"
    return .put(
      ["holder": "host-\(instance)", "expires": clock(of: instance) + 10], key: key, if: isConditional ? condition : nil
    )
  }

  /// Instance 1 takes the lease, and instance 2 waits for it.
  mutating func compete(key: String = "a") {
    call(1, lease(1, key: key))
    for _ in 1...2 { call(2, lease(2, key: key), .refused) }
  }

  /// Instance 2 takes the lease once it has expired.
  mutating func takeOver(key: String = "a") {
    now += 11
    call(2, lease(2, key: key))
  }
}
