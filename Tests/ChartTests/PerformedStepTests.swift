import HL7
import Items
import Synchronization
import Testing

@testable import Records

private let ada = Department.Visitor(number: "1")
private let bo = Department.Visitor(number: "2", family: "Birch")

extension Department {
  fileprivate var steps: StepRecorder { StepRecorder(table, zone: nil) }

  /// Begins a step for the orders with these numbers.
  @discardableResult
  fileprivate func begin(_ uid: String = "1.1", _ numbers: [String] = ["7"], for visitor: Visitor = ada) async throws
    -> String?
  {
    try await begin(uid, numbers.map { .init(stepID: nil, accession: "A\($0)", studyUID: "9.9") }, for: visitor)
  }

  fileprivate func begin(_ uid: String, _ requests: [StepBeginning.Request], for visitor: Visitor) async throws
    -> String?
  {
    let label = ImageLabel(
      patientID: visitor.number, name: "\(visitor.family)^Given\(visitor.number)", birthDate: "19700102", accession: nil
    )
    let step = StepBeginning(patient: label, modality: "MR", requests: requests, content: Array("\(requests)".utf8))
    return try await steps.begin(uid, step, at: nil).doubt
  }

  fileprivate func end(_ uid: String = "1.1", as state: StepState = .completed) async throws {
    _ = try await steps.update(uid, to: state, at: nil)
  }

  fileprivate func listed(_ field: ReviewEntry.TextField? = nil) async throws -> [String] {
    try await StudyReview(table).list([field.map(ReviewEntry.name) ?? ReviewEntry.name(\.reviewReason)]).map { $0[0] }
  }

  fileprivate func assignStep(to number: String) async throws {
    let id = try #require(try await listed(\.studyId).first)
    _ = try await StudyReview(table).assign(id, toOrders: [number], ofPatient: "1", isForced: false)
  }

  fileprivate var waits: Int {
    store.items.withLock { $0.count { $0.key.partition.hasPrefix("WAITING#") || $0.value["waitingStudies"] != nil } }
  }

  fileprivate func tell(_ control: String, _ status: String = "", charge: String = "120.50") async throws {
    let request = Self.request("7").replacing("120.50", with: charge)
    let warnings = try await send("ORM^O01", ada, "ORC|\(control)||7||\(status)", request)
    #expect(!warnings.contains { $0.hasPrefix("refused") })
  }

  fileprivate func worklist() async throws -> [String] {
    try await ScannerWorklist(table, zone: nil).present(all(Order.self).map(\.key))
      .map { "\($0.step.accession ?? "") \($0.patient.family)" }.sorted()
  }

  /// When the only order is listed.
  fileprivate func start(at now: String) async throws -> String? {
    let now = try #require(HL7Time(now, in: .utc))
    let step = try await ScannerWorklist(table, zone: nil).present(all(Order.self).map(\.key), at: now).first?.step
    return step.map { $0.day + ($0.time ?? "") }
  }

  fileprivate static func ordered(_ numbers: [String] = ["7"]) async throws -> Department {
    let department = Department()
    for number in numbers { try await department.order(number, for: ada) }
    return department
  }
}

struct PerformedStepTests {
  @Test(arguments: ["1", "2"])
  func anOrderWhoseImagesWereAnothersReturnsToTheWorklist(owner: String) async throws {
    let department = try await Department.ordered()
    try await department.order("8", for: owner == "1" ? ada : bo)
    try await department.begin()
    try await department.scan("7", of: ada)
    try await department.end()
    let review = StudyReview(department.table)
    _ = try await review.undo("1.2.3.7")
    #expect(department.doubts == [.withoutImages] && department.order("7")?.orderStatus == .completed)
    _ = try await review.assign("1.2.3.7", toOrders: ["8"], ofPatient: owner, isForced: true)
    #expect(department.order("7")?.orderStatus == .pending && department.doubts == [])
    #expect(try await department.worklist().contains("A7 Alder"))
    #expect(department.bill(of: ada) == ["KNEEL -120.5", "KNEEL 120.5"])
    try await department.begin("1.2")
    try await department.end("1.2")
    #expect(department.bill(of: ada) == ["KNEEL -120.5", "KNEEL 120.5", "KNEEL 120.5"])
  }

  @Test func anOrderThatAMessageHasCompletedIsOnlyDoubtedWithoutItsImages() async throws {
    let department = try await Department.ordered()
    try await department.order("8", for: bo)
    try await department.scan("7", of: ada)
    try await department.tell("SC", "CM")
    let review = StudyReview(department.table)
    _ = try await review.undo("1.2.3.7")
    _ = try await review.assign("1.2.3.7", toOrders: ["8"], ofPatient: "2", isForced: true)
    #expect(department.doubts == [.withoutImages] && department.bill(of: ada) == ["KNEEL 120.5"])
    await #expect(throws: (any Error).self) {
      try await department.settle(.withoutImages, .apply(amount: nil, code: nil))
    }
    try await department.scan("7", of: ada, uid: "1.2.4")
    #expect(department.doubts == [])
  }

  @Test func aGroupIsCompletedAndBilledOnceDespiteLostAnswers() async throws {
    let site = try await Department.ordered(["7", "8"])
    site.store.faults.withLock { $0 = [.lostAnswer] }
    await #expect(throws: (any Error).self) { try await site.begin("1.1", ["7", "8"]) }
    try await site.begin("1.1", ["7", "8"])
    #expect(site.all(Order.self).map(\.orderStatus) == [.inProgress, .inProgress])
    site.store.faults.withLock { $0 = [.lostAnswer] }
    await #expect(throws: (any Error).self) { try await site.end() }
    try await site.end()
    try await site.begin("1.1", ["7", "8"])
    try await site.begin("1.2")
    try await site.end("1.2")
    #expect(site.bill(of: ada) == ["KNEEL 120.5", "KNEEL 120.5"])
    #expect(try await site.worklist() == [])
    await #expect(throws: StepRefusal.duplicate) { try await site.begin("1.1", ["7"]) }
    await #expect(throws: StepRefusal.ended) { try await site.end(as: .discontinued) }
    await #expect(throws: StepRefusal.unknown) { try await site.end("1.3") }
  }

  /// The scanner's three events take each place among the messages.
  @Test(arguments: [
    ["SC", "IP", "CM", "report"], ["IP", "XO", "CM"], ["SC", "CA"], ["IP", "DC"], ["report", "CM"],
  ])
  func theOrderOfArrivalDoesNotMatter(messages: [String]) async throws {
    let places = 0...messages.count
    for begin in places {
      for end in begin...messages.count {
        for images in places {
          let site = try await Department.ordered()
          for place in places {
            if place == begin { try await site.begin() }
            if place == end { try await site.end() }
            if place == images { try await site.scan("7", of: ada) }
            switch messages.dropFirst(place).first {
            case nil: break
            case "report": try await site.report("7", for: ada, "Normal.")
            case "XO": try await site.tell("XO", charge: "99")
            case let control? where ["CA", "DC"].contains(control): try await site.tell(control)
            case let status?: try await site.tell("SC", status)
            }
          }
          let isCancelled = ["CA", "DC"].contains(messages[1])
          #expect(site.order("7")?.orderStatus == (isCancelled ? .cancelled : .completed))
          #expect(site.owed(by: ada) == (isCancelled ? [] : ["KNEEL 120.5"]), "\(begin) \(end) \(images)")
          #expect(site.notices("7") == [] && site.doubts == [])
        }
      }
    }
  }

  @Test func aPostedChargeStandsForTheScannersOne() async throws {
    let site = try await Department.ordered()
    try await site.begin()
    try await site.end()
    try await site.post("T1", "CG", "120.50", code: "KNEEL", to: "7", of: ada)
    #expect(site.bill(of: ada) == ["KNEEL 120.5"])
  }

  @Test func aDiscontinuedOrderWaitsAgainUnlessSomethingElseHasBegunIt() async throws {
    let site = try await Department.ordered()
    try await site.begin("1.1")
    try await site.begin("1.2")
    try await site.end("1.1", as: .discontinued)
    #expect(site.order("7")?.orderStatus == .inProgress)
    try await site.end("1.2", as: .discontinued)
    #expect(site.order("7")?.orderStatus == .pending && site.all(Study.self).isEmpty)
    try await site.begin("1.3")
    try await site.scan("7", of: ada)
    try await site.end("1.3", as: .discontinued)
    #expect(site.order("7")?.orderStatus == .inProgress && site.bill(of: ada) == [])
    #expect(try await site.worklist() == ["A7 Alder"])
  }

  @Test func aContradictionChangesNoChart() async throws {
    let site = try await Department.ordered(["7", "8"])
    try await site.order("9", for: bo)
    let before = site.store.items.withLock { $0 }
    let other = try #require(site.order("8"))
    let requests: [StepBeginning.Request] = [
      .init(stepID: other.scheduledStepID, accession: "A7", studyUID: nil),
      .init(stepID: nil, accession: "A7", studyUID: other.worklistUID),
    ]
    for request in requests {
      await #expect(throws: StepRefusal.self) { try await site.begin("1.1", [request], for: ada) }
    }
    await #expect(throws: StepRefusal.self) { try await site.begin("1.1", ["7", "9"]) }
    for visitor in [bo, .init(number: "3"), .init(number: "1", family: "Birch")] {
      await #expect(throws: StepRefusal.self) { try await site.begin(for: visitor) }
    }
    #expect(site.store.items.withLock { $0 } == before)
    #expect(try await site.begin("1.1", ["unknown"]) != nil)
    try await site.end()
    #expect(site.all(Order.self).allSatisfy { $0.orderStatus == .pending })
    #expect(
      try await site.begin("1.2", [.init(stepID: nil, accession: nil, studyUID: other.worklistUID)], for: ada) == nil)
    #expect(site.order("8")?.orderStatus == .inProgress)
  }

  @Test(arguments: [true, false]) func aStepFollowsItsOrderToAnotherChart(isMerge: Bool) async throws {
    let site = try await Department.ordered()
    try await site.send("ADT^A04", bo)
    let listed = site.all(Order.self).map(\.key)
    try await site.begin()
    if isMerge {
      try await site.send("ADT^A40", bo, "MRG|1^^^WARD^MR")
    } else {
      try await site.move("7", from: ada, to: bo)
    }
    #expect(try await site.worklist() == ["A7 Birch"])
    // A lagging index still names the first chart.
    #expect(
      try await ScannerWorklist(site.table, zone: nil).present(listed).map(\.patient.id) == (isMerge ? ["2"] : []))
    try await site.end()
    #expect(site.bill(of: bo) == ["KNEEL 120.5"] && site.bill(of: ada) == [])
  }

  @Test func aStepOfAnotherModalityBillsNothing() async throws {
    let site = try await Department.ordered()
    site.write(try #require(site.order("7")).key, "modality", .text("CT"))
    #expect(try await site.begin() != nil)
    try await site.end()
    #expect(site.order("7")?.orderStatus == .pending && site.bill(of: ada) == [])
    #expect(try await site.listed() == ["STEP_OF_OTHER_MODALITY"])
    try await site.assignStep(to: "7")
    #expect(site.bill(of: ada) == ["KNEEL 120.5"])
  }

  @Test(arguments: [true, false]) func aLateOrderIsCompletedByItsStep(isAfterTheEnd: Bool) async throws {
    let site = try await Department.ordered(["8"])
    try await site.begin("1.1", ["7", "8"])
    if isAfterTheEnd { try await site.end() }
    #expect(try await site.listed() == ["STEP_WITHOUT_ORDER"])
    try await site.order("7", for: ada)
    try await StudyRecorder(site.table).matchWoken()
    #expect(site.order("7")?.orderStatus == (isAfterTheEnd ? .completed : .inProgress))
    try await site.end()
    try await site.tell("SC", "CM")
    #expect(site.bill(of: ada) == ["KNEEL 120.5", "KNEEL 120.5"])
    #expect(try await site.listed() == [] && site.waits == 0)
  }

  @Test func aLateOrderOfAnotherPatientIsLeftAlone() async throws {
    let site = Department()
    try await site.begin()
    try await site.end()
    try await site.order("7", for: bo)
    try await StudyRecorder(site.table).matchWoken()
    #expect(site.order("7")?.orderStatus == .pending)
    await #expect(throws: (any Error).self) {
      try await StudyReview(site.table).assign(
        site.listed(\.studyId)[0], toOrders: ["7"], ofPatient: "2", isForced: false)
    }
    #expect(try await site.listed() == ["STEP_WITHOUT_ORDER"])
  }

  @Test(arguments: ["discontinue", "dismiss", "erase"]) func aListedStepLeavesNothingBehind(end: String) async throws {
    let site = try await Department.ordered(["8"])
    try await site.begin()
    switch end {
    case "discontinue": try await site.end(as: .discontinued)
    case "dismiss": try await StudyReview(site.table).dismiss(site.listed(\.studyId)[0])
    default: try await ErasureLookup(site.table).find(number: "1", authority: nil).run()
    }
    #expect(try await site.listed() == [] && site.waits == 0)
  }

  @Test func aPersonGivesTheStepOfACancelledOrderToItsReplacement() async throws {
    let site = try await Department.ordered()
    try await site.begin()
    try await site.tell("CA")
    try await site.order("8", for: ada)
    try await site.end()
    #expect(try await site.listed() == ["STEP_OF_CANCELLED_ORDER"])
    await #expect(throws: (any Error).self) { try await site.assignStep(to: "7") }
    try await site.assignStep(to: "8")
    #expect(site.order("8")?.orderStatus == .completed && site.bill(of: ada) == ["KNEEL 120.5"])
    #expect(try await site.listed() == [])
  }

  @Test func stepsWithoutAPatientOrWithAnOldNumberAreListed() async throws {
    let site = try await Department.ordered()
    try await site.begin("1.1", for: .init(number: ""))
    try await site.end()
    try await site.tell("SC", "CM")
    try await site.begin("1.2")
    try await StudyRecorder(site.table).matchWoken()
    #expect(try await site.listed().sorted() == ["STEP_OF_COMPLETED_ORDER", "STEP_WITHOUT_ORDER"])
  }

  @Test(arguments: [true, false]) func theSeriesOfAWrongEntryLeaveTheChart(imagesComeFirst: Bool) async throws {
    let site = try await Department.ordered()
    try await site.begin()
    if imagesComeFirst { try await site.scan("7", of: ada) }
    _ = try await site.steps.update("1.1", to: .inProgress, series: ["1.0"], at: nil)
    _ = try await site.steps.update("1.1", to: .discontinued, isMistaken: true, at: nil)
    try await site.scan("7", of: ada)
    #expect(site.order("7")?.orderStatus == .pending && site.all(StudyImages.self).map(\.seriesCount) == [0])
    try await site.scan("7", of: ada, series: 2)
    #expect(site.order("7")?.orderStatus == .inProgress)
    #expect(site.all(StudyImages.self).flatMap(\.series).map(\.uid) == ["1.1"])
    #expect(try await site.listed(\.seriesUids) == ["1.0"])
    _ = try await StudyReview(site.table).accept(site.listed(\.studyId)[0])
    try await site.scan("7", of: ada, series: 2)
    #expect(site.all(StudyImages.self).map(\.seriesCount) == [2])
  }

  @Test func aWrongEntryWithUnnamedImagesIsListed() async throws {
    let site = try await Department.ordered()
    try await site.begin()
    try await site.scan("7", of: ada)
    _ = try await site.steps.update("1.1", to: .discontinued, isMistaken: true, at: nil)
    #expect(try await site.listed() == ["WRONG_ENTRY"])
  }

  @Test func anErasureTakesTheSteps() async throws {
    let site = try await Department.ordered()
    try await site.begin()
    try await ErasureLookup(site.table).find(number: "1", authority: nil).run()
    #expect(site.store.items.withLock { $0[PerformedStep.key(uid: "1.1")] } == nil)
  }

  @Test func anOrderOnHoldIsOnNoWorklist() async throws {
    let site = try await Department.ordered()
    try await site.tell("HD")
    #expect(try await site.worklist() == [])
    try await site.tell("RL")
    #expect(try await site.worklist() == ["A7 Alder"])
  }
}

struct ScannerWorklistTests {
  @Test(arguments: [
    ("MRI", "Knee", "MR"), ("CUS", "Heart", "US"), ("XRC", "Swallow", "RF"), ("CR", "Chest", "CR DX RG"),
    ("DX", "Screening mammogram", "CR DX MG RG"), ("NM", "PET/CT", "CT NM PT"), ("CT", "Head, after MRI", "CT"),
    ("RAD", "CT head", "CT"), ("", "Chest x-ray", "CR DX RG"), ("LAB", "Creatinine before CT", "LAB"),
    ("RAD", "Knee", "BMD CR CT DX IO IVUS MG MR NM OT PT PX RF RG US XA"),
  ])
  func anOrderIsListedForItsScanners(code: String, procedure: String, expected: String) {
    let modalities = Set(OrderModality.all(code: code, procedure: procedure))
    #expect(modalities.sorted().joined(separator: " ") == expected)
    #expect(modalities.allSatisfy { OrderModality.codes(for: $0).contains(code) })
  }

  @Test func anUnknownModalityGetsAWarning() async throws {
    let request = Department.request("7").replacing("120.50|", with: "120.50|ZZ")
    let warnings = try await Department().send("ORM^O01", ada, "ORC|NW||7", request)
    #expect(warnings.contains { $0.contains("the modality is unknown") })
  }

  /// The order is placed on 14 November at 22:14.
  @Test(arguments: [("", true), ("202311142215", true), ("202311142330", false)])
  func onlyAnOrderWithoutAnAppointmentMovesToTheNextDay(start: String, moves: Bool) async throws {
    let site = Department()
    try await site.send("ORM^O01", ada, "ORC|NW||7||||^^^\(start)", Department.request("7"))
    let own = try await site.start(at: "202311142300")
    #expect(own?.hasPrefix("202311142") == true)
    #expect(try await site.start(at: "202311150010") == (moves ? "20231115" : own))
    #expect(try await site.start(at: "202311230010") == own)
  }

  @Test func aRepeatedRequestLeavesTheAppointment() async throws {
    let site = Department()
    func ask(_ control: String, _ day: String) async throws -> String? {
      try await site.send("ORM^O01", ada, "ORC|\(control)||7||||^^^\(day)", Department.request("7"))
      return try await site.start(at: "20231114")
    }
    #expect(try await ask("NW", "20231120") == "20231120")
    try await site.send("SIU^S12", ada, "SCH||S1" + String(repeating: "|", count: 25) + "7", "AIS|1|||20231122")
    #expect(try await ask("XO", "20231120") == "20231122")
    #expect(try await ask("XO", "20231124") == "20231124")
  }

  @Test func imagesWithAPartOfALongAccessionNumberJoinByTheWorklistsUID() async throws {
    let number = "12345678901234567"
    let site = try await Department.ordered([number])
    let uid = try #require(site.order(number)).worklistUID
    try await site.scan(String(number.prefix(15)), of: ada, uid: uid)
    #expect(site.order(number)?.studies.count == 1)
  }
}
