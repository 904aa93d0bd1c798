import HL7
import Items
import Synchronization

@testable import Records

/// A gateway and an image archive's recorder on a table in memory.
final class Department {
  struct Visitor {
    let number: String
    var family = "Alder"

    var segment: String { "PID|||\(number)^^^WARD^MR||\(family)^Given\(number)||19700102|F" }
  }

  let store = MemoryRecords()
  let table: RecordTable
  /// The next message was written so much earlier.
  var delayMs = 0
  var rules = SenderRules()
  var markupReader: MarkupReader = { _ in .unread(reason: "it is broken") }
  private var count = 0
  private var last: [UInt8] = []

  init() { table = RecordTable(store) }

  /// Each message is a minute later than the one before. Returns the warnings, or the fault after `refused: `.
  @discardableResult
  func send(_ event: String, _ visitor: Visitor, _ segments: String...) async throws -> [String] {
    count += 1
    let time = HL7Time(ms: 1_700_000_000_000 + count * 60_000 - delayMs).stamp
    delayMs = 0
    let header = "MSH|^~\\&|RIS|WARD|GANTRY|X|\(time)||\(event)|\(count)|P|2.5"
    last = Array(([header, visitor.segment] + segments).joined(separator: "\r").utf8)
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
  static func request(_ number: String, _ procedure: String = "KNEEL^Knee left", result: String = "") -> String {
    var fields = Array(repeating: "", count: 26)
    fields[0] = "OBR"
    fields[3] = number
    fields[4] = procedure
    fields[18] = "A\(number)"
    fields[23] = "120.50"
    fields[25] = result
    return fields.joined(separator: "|")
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

  /// - Parameter type: `CG` or `CD`.
  @discardableResult
  func post(_ id: String, _ type: String, _ amount: String, code: String, to number: String, of visitor: Visitor)
    async throws -> [String]
  {
    let filler = String(repeating: "|", count: 12) + number
    return try await send("DFT^P03", visitor, "FT1|1|\(id)||20231114||\(type)|\(code)||||\(amount)\(filler)")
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
