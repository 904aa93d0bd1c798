import Environment
import Glibc
import Items
import Synchronization
import Testing

@testable import Records

/// Mixes all that can happen to a chart, with lost answers and repeats. `GANTRY_CHART_SEEDS=3000` runs more sequences.
@Suite struct ChartModelTests {
  @Test func theChartsAgreeWithASimpleModel() async throws {
    let count = getenv("GANTRY_CHART_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 20
    for seed in 1...count {
      var model = ChartModel(seed: seed)
      for _ in 0..<30 { try await model.step() }
      try model.check()
    }
  }
}

private struct ChartModel {
  enum Step: CaseIterable {
    case order, scan, report, correctProcedure, cancelResult, rename, merge, move, pay, erase
  }

  enum Naming: CaseIterable {
    case accession, uid, requests
  }

  struct Examination {
    let number: String
    /// Its place among the visitors.
    var owner: Int
    var state = OrderState.pending
    var side = "left"
    var text: String?
    /// The UID of its images.
    var study: String?

    var hasImages: Bool { study != nil }
    var visit: String { Department.visit("V\(number)") }
    var procedure: String { "\(side)^Knee \(side)" }
  }

  private let department = Department()
  private var random: SeededRandom
  private var steps: [String]
  private var visitors = (1...5).map { Department.Visitor(number: "10\($0)") }
  /// Those that no merge has retired.
  private var living = Array(0..<5)
  /// For each visitor, the one whose chart has it now.
  private var survivors = Array(0..<5)
  private var examinations: [Examination] = []
  private var orderCount = 0
  /// The code of each paid entry, by its id.
  private var payments: [String: String?] = [:]

  private var run: Comment { "\(steps.joined(separator: ", "))" }

  init(seed: UInt64) {
    random = SeededRandom(seed: seed)
    steps = ["seed \(seed)"]
  }

  mutating func step() async throws {
    let step = examinations.isEmpty ? .order : pick(Step.allCases + [.order, .report, .report])
    let place = examinations.isEmpty ? 0 : pick(Array(examinations.indices))
    steps.append("\(step) \(place)")
    if step == .scan { return try await scan(place) }
    if step == .pay { return pay(place) }
    if step == .erase { return try await erase() }
    if random.chance(1, in: 5) {
      let fault = pick([MemoryRecords.Fault.lostAnswer, .refusal])
      department.store.faults.withLock { $0 = [fault] }
    }
    let warnings = try await send(step, about: place)
    #expect(!warnings.contains { $0.hasPrefix("refused") }, "\(warnings) \(run)")
    department.store.faults.withLock { $0 = [] }
    if random.chance(1, in: 4) { try await department.repeatLast() }
  }

  private mutating func send(_ step: Step, about place: Int) async throws -> [String] {
    switch step {
    case .report: try await report(place)
    case .correctProcedure where examinations[place].text != nil: try await report(place, changesSide: true)
    case .cancelResult where examinations[place].text != nil: try await cancelResult(place)
    case .merge where living.count > 2: try await merge()
    case .move where living.count > 1: try await move(place)
    case .order: try await order()
    default: try await rename()
    }
  }

  private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
    choices[Int(random.below(UInt64(choices.count)))]
  }

  private mutating func order() async throws -> [String] {
    orderCount += 1
    let examination = Examination(number: "\(orderCount)", owner: pick(living))
    examinations.append(examination)
    return try await department.send(
      "ORM^O01", visitors[examination.owner], examination.visit, "ORC|NW||\(orderCount)",
      Department.request(examination.number, examination.procedure))
  }

  /// A withdrawn report may come again under another patient.
  private mutating func report(_ place: Int, changesSide: Bool = false) async throws -> [String] {
    var examination = examinations[place]
    let status = examination.text == nil ? "F" : "C"
    let text = "Finding \(random.below(1_000_000))."
    if changesSide { examination.side = examination.side == "left" ? "right" : "left" }
    if examination.state == .cancelled, !examination.hasImages { examination.owner = pick(living) }
    examination.text = text
    examination.state = .completed
    examinations[place] = examination
    return try await department.send(
      "ORU^R01", visitors[examination.owner], examination.visit,
      Department.request(examination.number, examination.procedure, result: status), "OBX|1|TX|REPORT||\(text)")
  }

  private mutating func cancelResult(_ place: Int) async throws -> [String] {
    examinations[place].text = nil
    examinations[place].state = .cancelled
    return try await department.cancelResult(examinations[place].number, for: visitors[examinations[place].owner])
  }

  private mutating func rename() async throws -> [String] {
    let owner = pick(living)
    visitors[owner].family = pick(["Birch", "Cedar", "Hazel"])
    return try await department.send("ADT^A08", visitors[owner])
  }

  private mutating func merge() async throws -> [String] {
    let old = pick(living)
    living.removeAll { $0 == old }
    let survivor = pick(living)
    survivors = survivors.map { $0 == old ? survivor : $0 }
    for place in examinations.indices where examinations[place].owner == old { examinations[place].owner = survivor }
    return try await department.send("ADT^A40", visitors[survivor], "MRG|\(visitors[old].number)^^^WARD^MR")
  }

  private mutating func move(_ place: Int) async throws -> [String] {
    let examination = examinations[place]
    let wrong = visitors[examination.owner]
    examinations[place].owner = pick(living.filter { $0 != examination.owner })
    let right = visitors[examinations[place].owner]
    if examinations.count(where: { $0.study == examination.study }) > 1 { examinations[place].study = nil }
    if random.chance(1, in: 2) {
      return try await department.move(examination.number, from: wrong, to: right)
    }
    return try await department.send(
      "ADT^A45", right, "MRG|\(wrong.number)^^^WARD^MR", examination.visit, "ORC|XO||\(examination.number)")
  }

  /// A scan names its order by accession number or UID, or serves all of its patient's orders that lack images.
  private mutating func scan(_ place: Int) async throws {
    let owner = examinations[place].owner
    let open = examinations.indices.filter {
      examinations[$0].owner == owner && !examinations[$0].hasImages && examinations[$0].state != .cancelled
    }
    guard open.contains(place) else { return }
    let number = examinations[place].number
    let naming = pick(Naming.allCases)
    let served = naming == .requests ? Array(open.prefix(RecordLimits.studyOrdersMax)) : [place]
    let uid = naming == .uid ? try #require(department.order(number)).worklistUID : "1.2.\(steps.count)"
    for each in served {
      examinations[each].study = uid
      if examinations[each].state == .pending { examinations[each].state = .inProgress }
    }
    let requests = served.compactMap { StudyRequest(accession: "A\(examinations[$0].number)", studyUID: nil) }
    try await department.scan(naming == .accession ? number : nil, of: visitors[owner], uid: uid) {
      if naming == .requests { $0.series[0].requests = requests }
    }
  }

  private mutating func pay(_ place: Int) {
    let id = department.order(examinations[place].number)?.id
    for charge in department.all(Charge.self) where charge.orderId == id {
      department.write(charge.key, "paymentStatus", .text("PAID"))
      department.write(charge.key, "cashier", .text("desk 2"))
      payments[charge.id] = charge.procedureCode
    }
  }

  /// The numbers then begin new patients.
  private mutating func erase() async throws {
    let erased = pick(living)
    guard let id = department.patient(visitors[erased].number)?.patientID else { return }
    let own = charts(of: erased)
    let others = department.store.items.withLock { $0 }.filter { $0.key.patient.map(own.contains) == false }
    for charge in department.all(Charge.self) where charge.patientID == id { payments[charge.id] = nil }
    let erasure = PatientErasure(of: id, in: department.table)
    let fault = pick([MemoryRecords.Fault.lostAnswer, .refusal])
    department.store.faults.withLock { $0 = [fault] }
    do { try await erasure.run() } catch { try await erasure.run() }
    let left = department.store.items.withLock { $0 }
    #expect(left.filter { $0.key.patient != nil } == others, run)
    examinations.removeAll { $0.owner == erased }
    for visitor in visitors.indices where survivors[visitor] == erased {
      survivors[visitor] = visitor
      if visitor != erased { living.append(visitor) }
    }
  }

  private func charts(of owner: Int) -> [String] {
    visitors.indices.filter { survivors[$0] == owner }.compactMap { department.patient(visitors[$0].number)?.patientID }
  }

  func check() throws {
    #expect(department.all(Order.self).count { $0.closedCopyOf == nil } == examinations.count, run)
    #expect(department.doubts.allSatisfy { $0 == .withoutImages }, run)
    for examination in examinations { try check(examination) }
    let charges = department.all(Charge.self)
    #expect(Set(charges.map(\.id)).count == charges.count, run)
    let paid = charges.filter { $0.paymentStatus == "PAID" && $0.item.text(named: "cashier") != nil }
    #expect(Dictionary(paid.map { ($0.id, $0.procedureCode) }) { first, _ in first } == payments, run)
  }

  private func check(_ examination: Examination) throws {
    let visitor = visitors[examination.owner]
    let patient = try #require(department.patient(visitor.number), run)
    let order = try #require(department.order(examination.number), run)
    let reports = department.all(Report.self).filter { $0.orderId == order.id }
    let versions = department.all(VersionItem.self).filter { $0.versionOf == Order.reportID(for: order.id) }
    let images = department.all(StudyImages.self).filter { $0.orderIDs.contains(order.id) }
    let owners = [order.patientID] + reports.map(\.patientID) + versions.map(\.patientID) + images.map(\.patientID)
    #expect(Set(owners) == [patient.patientID] && patient.mergedInto == nil, run)
    #expect(patient.lastName == visitor.family, run)
    #expect(order.orderStatus == examination.state && order.procedureCode == examination.side, run)
    #expect(reports.first?.findingsText == examination.text, run)
    #expect(reports.allSatisfy { $0.reportedCode == examination.side }, run)
    #expect(images.map { $0.dicomStudyUid } == (examination.hasImages ? [examination.study] : []), run)
    #expect(order.dicomStudyUid == examination.study && order.studies.count == images.count, run)
    checkBill(of: order, examination)
  }

  /// Only the owner owes something, and that once, under the right code. Each entry's order is its own patient's.
  private func checkBill(of order: Order, _ examination: Examination) {
    let orders = department.all(Order.self).filter { $0.id == order.id || $0.closedCopyOf == order.id }
    var owed: [[String?]: Int] = [:]
    for charge in department.all(Charge.self) {
      guard let own = orders.first(where: { $0.id == charge.orderId }) else { continue }
      #expect(own.patientID == charge.patientID, run)
      owed[[charge.patientID, charge.procedureCode], default: 0] += charge.printed(\.chargeAmount) == "120.5" ? 1 : -1
    }
    let code = examination.side
    #expect(owed.filter { $0.value != 0 } == (examination.text == nil ? [:] : [[order.patientID, code]: 1]), run)
  }
}
