import Testing

@testable import Records

@Suite struct CorrectedProcedureTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")

  init() async throws { try await department.order("1", for: ada) }

  private var ordered: [String?] {
    [department.order("1")?.procedureCode, department.order("1")?.procedureDescription]
  }

  @Test(arguments: [["KNEER", "Knee right"], ["KNEEL", "Knee right"], ["", "Knee right"]])
  func orderAndBillFollowACorrection(procedure: [String]) async throws {
    try await department.report("1", for: ada, "Tear.")
    try await department.report("1", for: ada, "Tear.", as: "C", on: procedure.joined(separator: "^"))
    let code = procedure[0].isEmpty ? "KNEEL" : procedure[0]
    #expect(ordered == [code, "Knee right"] && department.storedReport("1")?.reportedProcedure == "Knee right")
    #expect(department.owed(by: ada) == ["\(code) 120.5"])
    #expect(department.notices("1") == ["Procedure corrected"])
  }

  @Test func theFirstPDFKeepsItsProcedure() async throws {
    try await department.report("1", for: ada, "Left.", on: "")
    try await department.report("1", for: ada, "Right.", as: "C", on: "KNEER^Knee right")
    let versions = department.all(VersionItem.self).sorted { $0.id < $1.id }
    let texts = SignedReport.history(of: try #require(department.storedReport("1")), versions: versions)
    #expect(texts.map { $0.procedure?.name } == ["Knee left", nil])
  }

  @Test func theReportThatWasCorrectedMayComeLast() async throws {
    try await department.report("1", for: ada, "Right.", as: "C", on: "KNEER^Knee right")
    department.delayMs = 90_000
    try await department.report("1", for: ada, "Left.")
    #expect(ordered == ["KNEER", "Knee right"] && department.storedReport("1")?.findingsText == "Right.")
    #expect(department.bill(of: ada) == ["KNEER 120.5"])
  }

  @Test func aPaidChargeIsCreditedOnceAlsoIfTheSenderCorrectsItToo() async throws {
    try await department.report("1", for: ada, "Tear.")
    department.payAll()
    try await department.report("1", for: ada, "Tear.", as: "C", on: "KNEER^Knee right")
    #expect(department.bill(of: ada) == ["KNEEL -120.5", "KNEEL 120.5", "KNEER 120.5"])
    #expect(department.all(Charge.self).filter { $0.paymentStatus == "PAID" }.map(\.procedureCode) == ["KNEEL"])
    try await department.post("7", "CD", "120.50", code: "KNEEL", to: "1", of: ada)
    try await department.post("8", "CG", "120.50", code: "KNEER", to: "1", of: ada)
    #expect(department.bill(of: ada) == ["KNEEL -120.5", "KNEEL 120.5", "KNEER 120.5"])
    #expect(department.notices("1") == ["Procedure corrected"])
  }

  @Test func aSendersChargeIsFlaggedUntilTheSenderCorrectsIt() async throws {
    try await department.report("1", for: ada, "Tear.")
    try await department.post("6", "CG", "120.50", code: "KNEEL", to: "1", of: ada)
    try await department.report("1", for: ada, "Tear.", as: "C", on: "KNEER^Knee right")
    #expect(department.bill(of: ada) == ["KNEEL 120.5"] && department.doubts == [.billedOtherwise])
    #expect(department.notices("1") == ["Procedure corrected", "Check the bill"])
    try await department.post("7", "CD", "120.50", code: "KNEEL", to: "1", of: ada)
    try await department.post("8", "CG", "120.50", code: "KNEER", to: "1", of: ada)
    #expect(department.owed(by: ada) == ["KNEER 120.5"] && department.doubts == [])
    #expect(department.notices("1") == ["Procedure corrected"])
  }

  @Test func aChargeAfterACreditIsBilledAgain() async throws {
    try await department.report("1", for: ada, "Tear.")
    try await department.post("7", "CD", "120.50", code: "KNEEL", to: "1", of: ada)
    try await department.post("8", "CG", "120.50", code: "KNEEL", to: "1", of: ada)
    #expect(department.bill(of: ada) == ["KNEEL -120.5", "KNEEL 120.5", "KNEEL 120.5"])
  }

  @Test(arguments: ["KNEER^Knee right", "KNEEL^MR KNEE RT"])
  func aFirstReportOnAnotherProcedureIsFlaggedUntilTheOrderChanges(procedure: String) async throws {
    let warnings = try await department.report("1", for: ada, "Tear.", on: procedure)
    #expect(warnings.contains { $0.hasPrefix("OBR-4") } && department.notices("1") == ["Another procedure"])
    try await department.send("ORM^O01", ada, "ORC|XO||1", Department.request("1", procedure))
    #expect(department.notices("1") == ["Procedure corrected"])
    #expect(department.owed(by: ada) == ["\(procedure.prefix(5)) 120.5"])
  }

  @Test func theCodesOfAReportingSystemStayOutOfTheBill() async throws {
    try await department.report("1", for: ada, "Tear.", on: "R17^KNEE, LEFT")
    try await department.report("1", for: ada, "No tear.", as: "C", on: "R17^Left knee")
    #expect(ordered == ["KNEEL", "Knee left"] && department.bill(of: ada) == ["KNEEL 120.5"])
  }
}
