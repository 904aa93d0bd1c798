internal import Client
internal import Digests
internal import Items
internal import NIOHTTP1

/// Asks the cluster about each table when the application first uses it: a test may delete it soon after.
final class TableLookup {
  private enum Entry {
    case asked([(KnownTable?) -> Void])
    case known(KnownTable)
    case unknown(untilSeconds: Double)
  }

  private let router: CallRouter
  private var entries: [UsedTable: Entry] = [:]

  init(_ router: CallRouter) { self.router = router }

  /// The table was created, changed or deleted.
  func forget(_ table: UsedTable) {
    if case .asked = entries[table] { return }
    entries[table] = nil
  }

  /// Those of the call's tables that have been described already.
  func known(for call: SeenCall) -> [String: KnownTable] {
    call.parts.reduce(into: [:]) { found, part in
      if case .known(let facts) = entries[call.table(part.table)] { found[part.table] = facts }
    }
  }

  /// - Parameter completion: gets the tables that could be described, by their names.
  func find(
    _ names: Set<String>, for call: SeenCall, mayWait: Bool, _ completion: @escaping ([String: KnownTable]) -> Void
  ) {
    var found: [String: KnownTable] = [:]
    var open: Int = names.count
    if names.isEmpty { completion(found) }
    for name in names {
      find(call.table(name), call, mayWait) { facts in
        found[name] = facts
        open -= 1
        if open == 0 { completion(found) }
      }
    }
  }

  private func find(
    _ table: UsedTable, _ call: SeenCall, _ mayWait: Bool, _ completion: @escaping (KnownTable?) -> Void
  ) {
    switch entries[table] {
    case .known(let facts): completion(facts)
    case _ where !mayWait: completion(nil)
    case .asked(let waiting): entries[table] = .asked(waiting + [completion])
    case .unknown(let until) where call.toSeconds < until: completion(nil)
    case .unknown, nil:
      if entries.count >= ApplicationLimits.tablesMax { Array(entries.keys).forEach(forget) }
      entries[table] = .asked([completion])
      describe(table, call) { [self] facts in
        let entry: Entry = facts.map { .known($0) } ?? .unknown(untilSeconds: call.toSeconds + 1)
        guard case .asked(let waiting) = entries.updateValue(entry, forKey: table) else { return }
        for waiter in waiting { waiter(facts) }
      }
    }
  }

  private func describe(_ table: UsedTable, _ call: SeenCall, _ completion: @escaping (KnownTable?) -> Void) {
    var request: ProxiedRequest = .own(.POST, "/", body: JSONValue.members(["TableName": .text(table.name)]).serialized)
    request.head.headers.add(name: "x-amz-target", value: "DynamoDB_20120810.DescribeTable")
    // The access key may decide which tables exist.
    for name in ["authorization", "x-amz-date", "content-type"] {
      if let value = call.headers.first(name: name) { request.head.headers.add(name: name, value: value) }
    }
    router.signing?.sign(&request, for: table.region)
    let ticket: UpstreamTicket = router.pool.ticket(timeoutMs: ApplicationLimits.lookupTimeoutMs)
    router.send(request, in: table.region, ticket) { [self] result, _ in
      guard var facts = JSONValue(body: result.answer?.body)["Table"].flatMap(KnownTable.init) else {
        return completion(nil)
      }
      identify([Self.separateName(table.name, call.accessKey), table.name], in: table.region) { id in
        facts.id = id
        completion(facts)
      }
    }
  }

  /// The name that nodes know under `accessKeys: separate` (docs/testing/access-keys.md).
  private static func separateName(_ table: String, _ accessKey: String) -> String {
    let digits: [String] = SHA256.hash(Array(accessKey.utf8)).prefix(8).map {
      String($0 >> 4, radix: 16) + String($0 & 15, radix: 16)
    }
    return "key-\(digits.joined()).\(table)"
  }

  /// The number of the first of these tables that exists. Asks all nodes at once, since a fault may have struck any.
  private func identify(_ names: ArraySlice<String>, in region: String, _ completion: @escaping (UInt32?) -> Void) {
    let nodes: [Endpoint] = router.nodeAdmins(of: region)
    guard let name = names.first, !nodes.isEmpty else { return completion(nil) }
    // This key is a valid string, number and binary.
    let question: JSONValue = .members(["table": .text(name), "key": .text("1000")])
    var open: Int = nodes.count
    var refusals: Int = 0
    for node in nodes {
      let ticket: UpstreamTicket = router.pool.ticket(timeoutMs: ApplicationLimits.lookupTimeoutMs)
      router.pool.send(.own(.POST, "/locate", body: question.serialized), to: node, ticket) { [self] result in
        guard open > 0 else { return }
        let answer: JSONValue = JSONValue(body: result.answer?.body)
        let id: UInt32? = answer["tableId"]?.integer.flatMap { UInt32(exactly: $0) }
        // One node alone may not have heard of a new table.
        if answer["result"]?.text == "refused" { refusals += 1 }
        open = id != nil || refusals == 2 ? 0 : open - 1
        guard open == 0 else { return }
        if let id { completion(id) } else { identify(names.dropFirst(), in: region, completion) }
      }
    }
  }
}
