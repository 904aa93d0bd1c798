import Environment
import Glibc
import Items
import Synchronization
import Testing

@testable import Records

/// Mixes orders, images, reports, corrections, renamings, merges and payments, with lost answers and repeats.
/// `GANTRY_CHART_SEEDS=3000` runs more sequences.
@Suite struct ChartModelTests {
  @Test func theChartsAgreeWithASimpleModel() async throws {
    let count = getenv("GANTRY_CHART_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 30
    for seed in 1...count {
      var model = ChartModel(seed: seed)
      for _ in 0..<30 { try await model.step() }
      try model.check("seed \(seed)")
    }
  }
}

private struct ChartModel {
  struct Examination {
    let number: String
    /// Its place among the visitors.
    var owner: Int
    var text: String?
    var isCorrected = false
    var hasImages = false
    var isPaid = false
  }

  private let department = Department()
  private var random: SeededRandom
  private var visitors = (1...4).map { Department.Visitor(number: "10\($0)") }
  /// Those that no merge has retired.
  private var living = Array(0..<4)
  private var examinations: [Examination] = []

  init(seed: UInt64) { random = SeededRandom(seed: seed) }

  mutating func step() async throws {
    let choice = examinations.isEmpty ? 0 : random.index(8)
    let place = examinations.isEmpty ? 0 : random.index(examinations.count)
    if choice == 6 { return try await scan(place) }
    if choice == 7 { return pay(place) }
    if random.chance(1, in: 5) {
      department.store.faults.withLock { $0 = [random.chance(1, in: 2) ? .lostAnswer : .refusal] }
    }
    let warnings =
      switch choice {
      case 0, 1: try await order()
      case 2, 3: try await report(place)
      case 4: try await rename()
      default: try await merge()
      }
    #expect(!warnings.contains { $0.hasPrefix("refused") }, "\(warnings)")
    department.store.faults.withLock { $0 = [] }
    if random.chance(1, in: 4) { try await department.repeatLast() }
  }

  private mutating func order() async throws -> [String] {
    let examination = Examination(number: "\(examinations.count + 1)", owner: living[random.index(living.count)])
    examinations.append(examination)
    return try await department.order(examination.number, for: visitors[examination.owner])
  }

  private mutating func report(_ place: Int) async throws -> [String] {
    let text = "Finding \(random.below(1_000_000))."
    examinations[place].isCorrected = examinations[place].text != nil
    examinations[place].text = text
    let examination = examinations[place]
    return try await department.report(
      examination.number, for: visitors[examination.owner], text, as: examination.isCorrected ? "C" : "F")
  }

  private mutating func rename() async throws -> [String] {
    let owner = living[random.index(living.count)]
    visitors[owner].family = ["Birch", "Cedar", "Hazel"][random.index(3)]
    return try await department.send("ADT^A08", visitors[owner])
  }

  private mutating func merge() async throws -> [String] {
    guard living.count > 1 else { return try await rename() }
    let old = living.remove(at: random.index(living.count))
    let survivor = living[random.index(living.count)]
    for place in examinations.indices where examinations[place].owner == old { examinations[place].owner = survivor }
    return try await department.send("ADT^A40", visitors[survivor], "MRG|\(visitors[old].number)^^^WARD^MR")
  }

  private mutating func scan(_ place: Int) async throws {
    guard !examinations[place].hasImages else { return }
    examinations[place].hasImages = true
    try await department.scan(examinations[place].number, of: visitors[examinations[place].owner])
  }

  private mutating func pay(_ place: Int) {
    let id = department.order(examinations[place].number)?.id
    guard let charge = department.all(Charge.self).first(where: { $0.orderId == id }) else { return }
    department.write(charge.key, "paymentStatus", .text("PAID"))
    department.write(charge.key, "cashier", .text("desk 2"))
    examinations[place].isPaid = true
  }

  func check(_ run: Comment) throws {
    #expect(department.all(Order.self).count == examinations.count, run)
    for examination in examinations {
      let visitor = visitors[examination.owner]
      let patient = try #require(department.patient(visitor.number), run)
      let order = try #require(department.order(examination.number), run)
      let reports = department.all(Report.self).filter { $0.orderId == order.id }
      let charges = department.all(Charge.self).filter { $0.orderId == order.id }
      let images = department.all(StudyImages.self).filter { $0.orderId == order.id }
      let isReported = examination.text != nil
      let owners = [order.patientID] + reports.map(\.patientID) + charges.map(\.patientID) + images.map(\.patientID)
      #expect(Set(owners) == [patient.patientID] && patient.mergedInto == nil, run)
      #expect(patient.lastName == visitor.family, run)
      #expect(order.orderStatus == (isReported ? .completed : examination.hasImages ? .inProgress : .pending), run)
      #expect(reports.map(\.findingsText) == (isReported ? [examination.text] : []), run)
      #expect(reports.allSatisfy { $0.reportStatus == (examination.isCorrected ? .amended : .final) }, run)
      #expect(charges.map(\.paymentStatus) == (isReported ? [examination.isPaid ? "PAID" : "PENDING"] : []), run)
      #expect(charges.allSatisfy { ($0.item.text(named: "cashier") != nil) == examination.isPaid }, run)
      #expect(images.count == (examination.hasImages ? 1 : 0), run)
    }
  }
}
