import HL7
import Items
import Synchronization
import Testing

@testable import Records

/// A gateway and an image archive's recorder on a table in memory.
final class Department {
  struct Visitor {
    let number: String
    var family = "Alder"
    var given: String?
    var born = "19700102"
    var sex = "F"

    var segment: String { "PID|||\(number)^^^WARD^MR||\(family)^\(given ?? "Given\(number)")||\(born)|\(sex)" }
  }

  let store = MemoryRecords()
  let table: RecordTable
  /// The next message was written so much earlier.
  var delayMs = 0
  /// MSH-3 of the next messages.
  var sender = "RIS"
  var rules = SenderRules()
  var markupReader: MarkupReader = { _ in .unread(reason: "it is broken") }
  private var count = 0
  private var last: [UInt8] = []

  init() { table = RecordTable(store) }

  /// Each message is a minute later than the one before. Returns the warnings, or the fault after `refused: `.
  @discardableResult
  func send(_ event: String, _ visitor: Visitor, _ segments: String...) async throws -> [String] {
    try await deliver(write(event, visitor, segments))
  }

  /// The next message, which may arrive later.
  func write(_ event: String, _ visitor: Visitor, _ segments: [String]) -> [UInt8] {
    count += 1
    let time = HL7Time(ms: 1_700_000_000_000 + count * 60_000 - delayMs).stamp
    delayMs = 0
    let header = "MSH|^~\\&|\(sender)|WARD|GANTRY|X|\(time)||\(event)|\(count)|P|2.5"
    return Array(([header, visitor.segment] + segments).joined(separator: "\r").utf8)
  }

  @discardableResult
  func deliver(_ message: [UInt8]) async throws -> [String] {
    last = message
    return try await repeatLast()
  }

  @discardableResult
  func repeatLast() async throws -> [String] {
    var recorder = MessageRecorder(table, waiting: { _ in }, doubting: { _, _ in })
    recorder.markupReader = markupReader
    let outcome = try await recorder.record(MessageEnvelope(last), by: rules, fault: nil)
    await recorder.continueWork()
    return switch outcome {
    case .applied(let warnings, _): warnings
    case .kept(let fault): ["refused: \(fault)"]
    case .repeated, .skipped, .deferred: []
    }
  }

  /// An OBR for the order with this number, whose accession number is `A` and that number.
  static func request(
    _ number: String, _ procedure: String = "KNEEL^Knee left", result: String = "", with more: [Int: String] = [:]
  ) -> String {
    segment("OBR", [3: number, 4: procedure, 18: "A\(number)", 23: "120.50", 25: result].merging(more) { $1 })
  }

  static func segment(_ name: String, _ fields: [Int: String]) -> String {
    ([name] + (1...(fields.keys.max() ?? 1)).map { fields[$0] ?? "" }).joined(separator: "|")
  }

  @discardableResult
  func order(_ number: String, for visitor: Visitor) async throws -> [String] {
    try await send("ORM^O01", visitor, Self.visit("V\(number)"), "ORC|NW||\(number)", Self.request(number))
  }

  static func visit(_ number: String) -> String { "PV1||O\(String(repeating: "|", count: 17))\(number)" }

  @discardableResult
  func cancelResult(_ number: String, for visitor: Visitor) async throws -> [String] {
    try await send("ORU^R01", visitor, Self.request(number, "", result: "X"))
  }

  /// Moves the order's visit.
  @discardableResult
  func move(_ number: String, from wrong: Visitor, to right: Visitor) async throws -> [String] {
    try await send("ADT^A45", right, "MRG|\(wrong.number)^^^WARD^MR||||V\(number)", Self.visit("V\(number)"))
  }

  /// - Parameter type: FT1-6, such as `CG` or `CD`.
  @discardableResult
  func post(
    _ id: String, _ type: String, _ amount: String, code: String, to number: String, of visitor: Visitor,
    with more: [Int: String] = [:]
  )
    async throws -> [String]
  {
    let fields = [2: id, 4: "20231114", 6: type, 7: code, 11: amount, 23: number].merging(more) { $1 }
    return try await send("DFT^P03", visitor, Self.segment("FT1", fields))
  }

  @discardableResult
  func report(
    _ number: String, for visitor: Visitor, _ text: String, as result: String = "F",
    on procedure: String = "KNEEL^Knee left"
  ) async throws -> [String] {
    try await send(
      "ORU^R01", visitor, Self.request(number, procedure, result: result), "OBX|1|TX|REPORT||\(text)||||||\(result)")
  }

  /// Reports a study with so many series.
  func scan(
    _ number: String?, of visitor: Visitor, uid: String? = nil, series: Int = 1,
    _ change: (inout StoredStudy) -> Void = { _ in }
  )
    async throws
  {
    var study = StoredStudy()
    let label = ImageLabel(
      patientID: visitor.number, name: "\(visitor.family)^Given\(visitor.number)", birthDate: "19700102",
      accession: number.map { "A\($0)" })
    for place in 0..<series {
      study.series.append(
        .init(
          label, uid: "1.\(place)", imageSet: "s\(place)", datastore: "d", modality: "MR", title: nil, count: 2,
          hasFrames: true))
      study.intactCounts["1.\(place)"] = 2
    }
    change(&study)
    try await StudyRecorder(table).record(uid ?? "1.2.3.\(number ?? "")") { _, _ in study }
  }

  /// Writes as another application would.
  func write(_ key: RecordKey, _ name: String, _ value: AttributeValue) {
    store.items.withLock { $0[key]?[name] = value }
  }

  func all<Schema: ChartSchema>(_ kind: Entity<Schema>.Type) -> [Entity<Schema>] {
    store.items.withLock { $0 }.filter { $0.key.patient != nil }.compactMap {
      Entity(ofKind: RecordItem($0.key, stored: $0.value))
    }
  }

  /// The billing entries of a patient, sorted, such as `KNEEL 120.5`.
  func bill(of visitor: Visitor) -> [String] {
    let charges = all(Charge.self).filter { $0.patientID == patient(visitor.number)?.patientID }
    return charges.map { "\($0.procedureCode ?? "") \($0.printed(\.chargeAmount) ?? "")" }.sorted()
  }

  /// The same, without the entries that a credit has undone.
  func owed(by visitor: Visitor) -> [String] {
    var open = bill(of: visitor)
    while let credit = open.firstIndex(where: { $0.contains(" -") }),
      let charge = open.firstIndex(of: open[credit].replacing(" -", with: " "))
    {
      open = open.indices.filter { $0 != credit && $0 != charge }.map { open[$0] }
    }
    return open
  }

  /// The kinds of all open doubts. It checks that orders and profiles list the same ones.
  var doubts: [DoubtKind] {
    let open = all(Doubt.self).filter(\.isOpen)
    let listed = all(Order.self).flatMap(\.openDoubts) + all(Patient.self).flatMap(\.openDoubts)
    #expect(Set(listed.map(\.id)) == Set(open.map(\.doubtId)) && open.allSatisfy { $0.listKey == Doubt.list })
    return DoubtKind.allCases.flatMap { kind in open.compactMap(\.doubtKind).filter { $0 == kind } }
  }

  func settle(_ kind: DoubtKind, _ action: DoubtSettlement.Action = .dismiss) async throws {
    let doubt = try #require(all(Doubt.self).first { $0.isOpen && $0.doubtKind == kind })
    try await DoubtSettlement(table, by: "clerk").settle(doubt.key, action)
  }

  func payAll() {
    for charge in all(Charge.self) { write(charge.key, "paymentStatus", .text("PAID")) }
  }

  /// The first sentence of each notice of the order's report.
  func notices(_ number: String) -> [String] {
    (storedReport(number)?.reportNotice ?? "").split(separator: "\n").map { String($0.prefix { $0 != "." }) }
  }

  func storedReport(_ number: String) -> Report? { all(Report.self).first { $0.orderId == order(number)?.id } }

  func patient(_ number: String) -> Patient? { all(Patient.self).first { $0.recordNumber == number } }

  func order(_ number: String) -> Order? { all(Order.self).first { $0.fillerNumber == number } }
}
