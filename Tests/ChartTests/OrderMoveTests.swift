import Synchronization
import Testing

@testable import Records

@Suite struct OrderMoveTests {
  private let department = Department()
  private let wrong = Department.Visitor(number: "1")
  private let right = Department.Visitor(number: "2", family: "Birch")

  init() async throws {
    try await department.order("1", for: wrong)
    try await department.order("2", for: wrong)
    try await department.scan("1", of: wrong)
    try await department.report("1", for: wrong, "Tear.")
  }

  private func kinds(of visitor: Department.Visitor) -> [ChartKind?] {
    let keys = department.store.items.withLock { $0 }.keys
    return keys.filter { $0.patient == department.patient(visitor.number)?.patientID }.sorted { $0.sort < $1.sort }
      .map(\.kind)
  }

  @Test func aVisitMovesWithAllThatBelongsToIt() async throws {
    #expect(try await department.move("1", from: wrong, to: right) == [])
    #expect(kinds(of: wrong) == [.charge, .charge, .encounter, .order, .order, .patient])
    #expect(department.all(Order.self).compactMap(\.closedCopyOf) == [department.order("1")?.id])
    #expect(kinds(of: right) == [.charge, .encounter, .images, .order, .patient, .report, .study, .version])
    #expect(department.notices("1") == ["Moved"])
    #expect(try await department.move("1", from: wrong, to: right).first?.contains("nothing is moved") == true)
  }

  @Test func laterMessagesAndImagesFindItOnlyUnderTheRightPatient() async throws {
    try await department.move("1", from: wrong, to: right)
    try await department.scan("1", of: wrong, series: 2)
    #expect(department.all(StudyImages.self).map(\.patientID) == [department.patient("2")?.patientID])
    #expect(try await department.report("1", for: wrong, "No.", as: "C").first?.hasPrefix("refused") == true)
    #expect(try await department.report("1", for: right, "Small tear.", as: "C") == [])
    #expect(department.storedReport("1")?.versionCount == 2 && department.bill(of: right) == ["KNEEL 120.5"])
  }

  @Test func aChargeIsCreditedAndBilledAnewAlsoOnTheWayBack() async throws {
    try await department.move("1", from: wrong, to: right)
    try await department.report("1", for: right, "Small tear.", as: "C")
    #expect(department.bill(of: wrong) == ["KNEEL -120.5", "KNEEL 120.5"])
    #expect(department.bill(of: right) == ["KNEEL 120.5"])
    try await department.move("1", from: right, to: wrong)
    #expect(department.bill(of: wrong) == ["KNEEL -120.5", "KNEEL 120.5", "KNEEL 120.5"])
    #expect(department.bill(of: right) == ["KNEEL -120.5", "KNEEL 120.5"])
    #expect(Set(department.all(Charge.self).map(\.id)).count == 5)
  }

  @Test func anErasureSparesImagesThatCameAfterTheirOrderHadMoved() async throws {
    try await department.move("2", from: wrong, to: right)
    try await department.scan("2", of: wrong)
    let id = try #require(department.patient("1")?.patientID)
    let survey = try await PatientErasure(of: id, in: department.table).survey()
    #expect(survey.studies.count == 1 && survey.doubtfulStudies.count == 1)
    #expect(department.all(Encounter.self).allSatisfy { $0.movedFrom == nil })
  }

  @Test func oneOrderMovesWithoutItsVisit() async throws {
    #expect(try await department.send("ADT^A45", right, "MRG|1^^^WARD^MR", "ORC|XO||2") == [])
    #expect(kinds(of: right) == [.order, .patient] && department.order("2")?.encounterId == nil)
    #expect(department.patient("2")?.notStored == nil)
    try await department.order("3", for: right)
    try await department.report("2", for: right, "Normal.")
    #expect(department.order("2")?.encounterId == nil)
  }

  @Test func aWithdrawnReportThatComesAgainUnderAnotherPatientMovesItsOrder() async throws {
    try await department.report("2", for: wrong, "Tear.")
    #expect(try await department.report("2", for: right, "Tear.").first?.hasPrefix("refused") == true)
    try await department.cancelResult("2", for: wrong)
    let warnings = try await department.report("2", for: right, "Tear.")
    #expect(warnings.count == 1 && warnings[0].contains("moved"))
    #expect(department.order("2")?.orderStatus == .completed && department.storedReport("2")?.findingsText == "Tear.")
    #expect(department.bill(of: right) == ["KNEEL 120.5"])
  }

  @Test func imagesAnUnsignedTextOrAnAccessionNumberAloneMoveNothing() async throws {
    try await department.report("2", for: wrong, "Tear.")
    for number in ["1", "2"] { try await department.cancelResult(number, for: wrong) }
    let accession = Department.request("2", result: "F").replacing("OBR|||2", with: "OBR|||")
    let answers = [
      try await department.report("1", for: right, "Tear."),
      try await department.report("2", for: right, "Tear.", as: "P"),
      try await department.send("ORU^R01", right, accession, "OBX|1|TX|REPORT||Tear."),
    ]
    #expect(answers.allSatisfy { $0.first?.contains("A45") == true } && department.patient("2") == nil)
  }

  @Test(arguments: [true, false])
  func theFirstTextCountsAgainAfterACorrectionAndAWithdrawal(isCancelled: Bool) async throws {
    try await department.report("2", for: wrong, "Tear.")
    try await department.report("2", for: wrong, "Small tear.", as: "C")
    if isCancelled {
      try await department.cancelResult("2", for: wrong)
    } else {
      try await department.send("ORU^R01", wrong, Department.request("2", result: "C"), "OBX|1|TX|REPORT||||||||W")
    }
    try await department.report("2", for: right, "Tear.")
    #expect(department.order("2")?.orderStatus == .completed && department.storedReport("2")?.findingsText == "Tear.")
  }

  @Test(arguments: ["MRG|9^^^WARD^MR||||V1", "MRG|1^^^WARD^MR||||V9", "MRG|1^^^WARD^MR", "MRG|1^^^WARD^MR\rORC|XO||9"])
  func whatIsUnknownIsRefused(segments: String) async throws {
    #expect(try await department.send("ADT^A45", right, segments).first?.hasPrefix("refused") == true)
    #expect(department.patient("2") == nil)
  }

  @Test func aSiteThatSkipsMovesByNameKeepsSkippingThem() async throws {
    department.rules.skipped = ["ADT^A45"]
    try await department.move("1", from: wrong, to: right)
    #expect(department.patient("2") == nil)
  }
}
