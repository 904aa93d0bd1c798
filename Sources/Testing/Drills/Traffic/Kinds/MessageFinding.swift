internal import Admin
internal import Client
internal import Items
internal import PostgreSQL
internal import Senders
internal import Sink
internal import Synchronization
internal import Tables

/// Whether each message of a drill was applied exactly once. It reads the items as any other application does.
struct MessageFinding: Sendable {
  /// What messages have made of one patient.
  private struct Effects {
    var messages: Int = 0
    var statuses: [String] = []
    /// One value for each item that has the attribute.
    var attributes: [String: [String]] = [:]

    /// Amounts are equal with and without zeros at their end.
    func agrees(with found: [String: [String]]?, in compared: [String]) -> Bool {
      compared.allSatisfy { name in
        attributes[name, default: []].elementsEqual(found?[name] ?? []) { $0 == $1 || Double($0) ?? .nan == Double($1) }
      }
    }
  }

  private static let encounter: [String] = ["visitNumber", "encounterStatus", "location"]
  private static let report: [String] = ["reportStatus", "findingsText", "impressionText"]
  private static let bill: [String] = ["chargeAmount", "paymentStatus"]

  let counts: MessageTraffic.Counts
  var violations: [String] = []

  static func look(at traffic: MessageTraffic, _ client: DynamoClient, limit: Duration) async -> MessageFinding {
    let mirror: ClusterView.Mirror = traffic.mirror
    var finding: MessageFinding = MessageFinding(counts: traffic.counts.withLock { $0 })
    let missing: Int = traffic.messages.count - finding.counts.accepted
    if missing > 0 { finding.violations.append("\(missing) messages were not accepted") }
    if let refusal: String = finding.counts.refusal { finding.violations.append(refusal) }
    var expected: [String: Effects] = [:]
    // A merge moves the order to the last number of its visit.
    let owners: [Int: String] = Dictionary(traffic.messages.map { ($0.visit, $0.recordNumber) }) { $1 }
    for message: SyntheticMessage in traffic.messages {
      expected[message.recordNumber, default: Effects()].messages += 1
      let owner: String = owners[message.visit] ?? message.recordNumber
      expected[owner, default: Effects()].attributes.merge(message.attributes.mapValues { [$0] }) { $1 }
      if let status: String = message.orderStatus { expected[owner]?.statuses.append(status) }
    }
    do {
      let target: PostgresTarget = try PostgresTarget(mirror.postgres)
      // A mirror that does not catch up shows in the comparison.
      _ = try await MirrorWait.run(target, table: mirror.table, timeoutMs: Int(Clocks.seconds(limit) * 1_000))
      let items: [String: Effects] = try await effects(in: TableClient(mirror.table, client))
      finding.compare(expected, items, try await MirroredPatients.read(target))
    } catch {
      finding.violations.append("the results cannot be read: \(error)")
    }
    return finding
  }

  /// By record number.
  private static func effects(in table: TableClient) async throws -> [String: Effects] {
    var numbers: [String: String] = [:]
    var effects: [String: Effects] = [:]
    func add(_ item: AttributeMap) {
      let kind: String? = item.string(named: "entityType")
      guard let id = item.string(named: "patientId"), kind != "VERSION" else { return }
      if let number = item.string(named: "mrn") { numbers[number] = id }
      effects[id, default: Effects()].messages += item.number(named: "messageCount")?.integer ?? 0
      for name in encounter + report + bill {
        guard let value = item.number(named: name)?.description ?? item.string(named: name) else { continue }
        effects[id]?.attributes[name, default: []].append(value)
      }
      guard kind == "ORDER", case .list(let steps)? = item[named: "statusHistory"] else { return }
      for case .map(let step) in steps {
        if let status = step.string(named: "status") { effects[id]?.statuses.append(status) }
      }
    }
    try await table.forEachPage(.scan) { items in
      items.forEach(add)
      return true
    }
    return numbers.compactMapValues { effects[$0] }
  }

  private mutating func compare(
    _ expected: [String: Effects], _ items: [String: Effects], _ rows: [String: [String: [String]]]
  ) {
    let checks: [(String, (String, Effects) -> Bool)] = [
      ("the count of applied messages", { items[$0]?.messages == $1.messages }),
      ("the order's history", { items[$0]?.statuses == $1.statuses }),
      ("the order in PostgreSQL", { rows[$0]?["orderStatus"] ?? [] == Array($1.statuses.suffix(1)) }),
      ("the patient in PostgreSQL", { number, _ in rows[number] != nil }),
      ("the encounter", { $1.agrees(with: items[$0]?.attributes, in: Self.encounter) }),
      ("the report", { $1.agrees(with: items[$0]?.attributes, in: Self.report) }),
      ("the bill", { $1.agrees(with: items[$0]?.attributes, in: Self.bill) }),
      ("the report in PostgreSQL", { $1.agrees(with: rows[$0], in: Self.report) }),
      ("the bill in PostgreSQL", { $1.agrees(with: rows[$0], in: Self.bill) }),
      // The audit has changes of a status, not the first one.
      ("the audit", { rows[$0]?["audit"] ?? [] == Array($1.statuses.dropFirst()) }),
    ]
    for (subject, holds) in checks {
      let wrong: [String] = expected.filter { !holds($0.key, $0.value) }.map(\.key)
      guard let first: String = wrong.min() else { continue }
      violations.append("\(subject) is wrong for \(wrong.count) patients, such as \(first)")
    }
  }

  var summary: TrafficFinding {
    let evidence =
      "\(counts.accepted) messages are in the items, the audit and PostgreSQL once; \(counts.repeated) "
      + "were repeated after their answer, \(counts.interrupted) for lack of one"
    return TrafficFinding(
      measures: [.messagesAppliedOnce: .init(violations: violations, evidence: evidence)],
      gap: counts.repeated > 0 ? nil : "too few messages to repeat one",
      counts: ["accepted": counts.accepted, "repeated": counts.repeated, "interrupted": counts.interrupted])
  }
}
