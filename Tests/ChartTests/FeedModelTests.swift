import Environment
import Glibc
import HL7
import Items
import Synchronization
import Testing

@testable import Records

/// Senders with wrong clocks change and bill orders. Their messages wait, overtake each other and come again.
/// `GANTRY_CHART_SEEDS=3000` runs more sequences.
@Suite struct FeedModelTests {
  @Test func nothingVanishesAndNoEntryChanges() async throws {
    let count = getenv("GANTRY_CHART_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 30
    for seed in 1...count {
      var model = FeedModel(seed: seed)
      for _ in 0..<40 { try await model.step() }
      try await model.finish()
    }
  }
}

private struct FeedModel {
  enum Step: CaseIterable {
    case change, twin, complete, charge, credit, payment, adjustment, payBySQL, deliver, sendAgain
  }

  /// What a message says of an order.
  struct Details: Equatable {
    let code: String?
    let side: String?
    let alerts: String?
  }

  struct Message {
    let bytes: [UInt8]
    let order: String
    let sender: String
    /// The count of messages that were written before it.
    let turn: Int
    var details: Details?
    var isOfTwin = false
    /// The code of its FT1, which no other has.
    var service: String?
  }

  private static let orders = ["1", "2"]
  private let department = Department()
  private let ada = Department.Visitor(number: "1")
  private var random: SeededRandom
  private var steps: [String]
  private var clockErrorsMs: [String: Int] = [:]
  private var written = 0
  private var waiting: [Message] = []
  private var accepted: [Message] = []
  /// Each entry as it first was, by its id.
  private var entries: [String: [String: AttributeValue]] = [:]
  /// The mirror writes a status again only if the item's changes. So these stay paid unless that becomes another one.
  private var paidBySQL: Set<String> = []

  private var run: Comment { "\(steps.joined(separator: ", "))" }

  init(seed: UInt64) {
    random = SeededRandom(seed: seed)
    steps = ["seed \(seed)"]
    for sender in ["HIS", "RIS", "DESK"] { clockErrorsMs[sender] = pick([-3_600_000, -90_000, 0, 90_000, 3_600_000]) }
  }

  private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
    choices[Int(random.below(UInt64(choices.count)))]
  }

  mutating func step() async throws {
    if written == 0 {
      try await department.send("ADT^A28", ada)
      for order in Self.orders { try await deliver(orderMessage("ORC|NW||\(order)", order)) }
    }
    let step = pick(Step.allCases + [.change, .deliver, .deliver, .deliver, .deliver])
    let order = pick(Self.orders)
    steps.append("\(step) \(order)")
    switch step {
    case .change, .twin: hold(orderMessage("ORC|XO||\(order)", order, isOfTwin: step == .twin))
    case .complete: hold(write("ORM^O01", ["ORC|SC||\(order)||CM"], order))
    case .charge: hold(transaction("CG", order))
    case .credit: hold(transaction("CD", order))
    case .payment: hold(transaction("PY", order))
    case .adjustment: hold(transaction("AJ", order))
    case .payBySQL: paidBySQL.formUnion(entries.keys)
    case .deliver where !waiting.isEmpty: try await deliverAny()
    case .deliver, .sendAgain:
      let before = department.store.items.withLock { $0 }
      try await department.deliver(pick(accepted).bytes)
      #expect(department.store.items.withLock { $0 } == before, run)
    }
  }

  private mutating func hold(_ message: Message) { waiting.append(message) }

  private mutating func deliverAny() async throws {
    let place = pick(Array(waiting.indices))
    try await deliver(waiting.remove(at: place))
  }

  private mutating func write(_ event: String, _ segments: [String], _ order: String, isOfTwin: Bool = false) -> Message
  {
    department.sender = pick(clockErrorsMs.keys.sorted())
    department.delayMs = clockErrorsMs[department.sender, default: 0]
    written += 1
    let bytes = department.write(event, isOfTwin ? .init(number: "1", given: "Eva") : ada, segments)
    return Message(bytes: bytes, order: order, sender: department.sender, turn: written, isOfTwin: isOfTwin)
  }

  private mutating func orderMessage(_ control: String, _ order: String, isOfTwin: Bool = false) -> Message {
    let details = Details(code: pick(["K1", "K2", "K3"]), side: pick(["Left", "Right"]), alerts: "Alert \(written)")
    let fields = [13: details.alerts ?? "", 23: pick(["", "100", "250"]), 46: details.side ?? ""]
    let request = Department.request(order, details.code ?? "", with: fields)
    var message = write("ORM^O01", [control, request], order, isOfTwin: isOfTwin)
    message.details = details
    return message
  }

  private mutating func transaction(_ type: String, _ order: String) -> Message {
    let service = "S\(written)"
    let code = type == "CG" && random.chance(1, in: 2) ? pick(["K1", "K2", "K3"]) : service
    let fields = [2: service, 4: "20231114", 6: type, 7: code, 11: pick(["30", "100", "250"]), 23: order]
    var message = write("DFT^P03", [Department.segment("FT1", fields)], order)
    message.service = code == service && type != "CD" ? service : nil
    return message
  }

  private mutating func deliver(_ message: Message) async throws {
    if random.chance(1, in: 8) { department.store.faults.withLock { $0 = [.refusal] } }
    let replaced = accepted.last {
      $0.details != nil && $0.details?.alerts == department.order(message.order)?.medicalAlerts
    }
    let warnings = try await department.deliver(message.bytes)
    #expect(!warnings.contains { $0.hasPrefix("refused") }, "\(warnings) \(run)")
    let order = try #require(department.order(message.order), run)
    if let details = message.details { check(details, of: message, in: order, replacing: replaced, warnings: warnings) }
    if message.isOfTwin { #expect(order.doubtKinds.contains(.otherPerson), run) }
    if let service = message.service {
      #expect(department.all(Charge.self).count { $0.procedureCode == service } == 1, run)
    }
    accepted.append(message)
    checkEntries()
  }

  /// The details count, unless their sender has written later ones. Then it gets a warning.
  private func check(
    _ details: Details, of message: Message, in order: Order, replacing replaced: Message?, warnings: [String]
  ) {
    let earlier = accepted.filter { $0.order == message.order && $0.details != nil }
    let stored = Details(code: order.procedureCode, side: order.laterality, alerts: order.medicalAlerts)
    guard !earlier.contains(where: { $0.sender == message.sender && $0.turn > message.turn }) else {
      #expect(stored.alerts != details.alerts && warnings.contains { $0.contains("is late") }, run)
      return
    }
    #expect(stored == details, run)
    // A change that replaces one with a later time asks a person.
    guard let replaced, replaced.turn > Self.orders.count, clockMs(of: replaced) > clockMs(of: message) else { return }
    #expect(
      department.all(Doubt.self).contains {
        $0.isOpen && $0.doubtDetail?.contains("is \(details.alerts ?? "")") == true
      }, run)
  }

  private func clockMs(of message: Message) -> Int { message.turn * 60_000 - clockErrorsMs[message.sender, default: 0] }

  private mutating func checkEntries() {
    let all = department.all(Charge.self)
    let mayChange = ["paymentStatus", "updatedAt", "revision"]
    for entry in all {
      let content = entry.item.attributes.filter { !mayChange.contains($0.key) }
      #expect(entries[entry.id, default: content] == content, run)
      #expect(!paidBySQL.contains(entry.id) || !entry.wasEverChanged || entry.paymentStatus == "PAID", run)
      entries[entry.id] = content
    }
    #expect(all.count == entries.count, run)
  }

  /// A completed order is billed for its present procedure and price, by Gantry or by a sender, or it is in doubt.
  mutating func finish() async throws {
    while !waiting.isEmpty { try await deliverAny() }
    let doubts = department.doubts
    for order in department.all(Order.self) {
      let open = try await OrderBill(order: order, set: WorkingSet(department.table), time: .now).openEntries()
      let posted = order.postings.map(\.transactionId)
      let own = open.filter { !posted.contains($0.id) }.map { [$0.procedureCode, $0.printed(\.chargeAmount)] }
      #expect(own.isEmpty || own == [[order.procedureCode, order.charge]], run)
      guard order.orderStatus == .completed, order.charge != nil, own.isEmpty else { continue }
      let isPosted = department.all(Charge.self).contains {
        posted.contains($0.id) && $0.procedureCode == order.procedureCode
      }
      #expect(isPosted || doubts.contains(.billedOtherwise), run)
    }
  }
}

extension Charge {
  fileprivate var wasEverChanged: Bool { self.revision > 1 }
}
