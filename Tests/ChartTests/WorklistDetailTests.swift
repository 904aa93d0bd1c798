import HL7
import Testing

@testable import Records

@Suite struct WorklistDetailTests {
  private let site = Department()
  private let ada = Department.Visitor(number: "1")
  private static let dayMs = 86_400_000

  private func segment(_ name: String, _ fields: [Int: String]) -> String {
    ([name] + (1...(fields.keys.max() ?? 1)).map { fields[$0] ?? "" }).joined(separator: "|")
  }

  @discardableResult
  private func order(_ number: String, _ control: String = "NW", _ fields: [Int: String] = [:], visit: String = "PV1")
    async throws -> [String]
  {
    try await site.send("ORM^O01", ada, visit, "ORC|\(control)||\(number)", segment("OBR", fields))
  }

  private func step(_ number: String) async throws -> ScheduledStep {
    let key = try #require(site.order(number)).key
    return try #require(try await ScannerWorklist(site.table, zone: nil).present([key]).first).step
  }

  @Test(arguments: [
    ([15: "^^^^L"], "Left"), ([15: "^^^KNEE^R&Right"], "Right"), ([46: "7771000", 15: "^^^^LT"], "Left"),
    ([46: "L^Lateral~R"], "Lateral, Right"), ([46: "L", 15: "^^^^R"], "Left, Right"),
  ])
  func theSideIsRead(fields: [Int: String], side: String) async throws {
    try await order("1", "NW", fields)
    #expect(try await step("1").side == side)
  }

  @Test func aSideDoesNotOutlastItsProcedure() async throws {
    try await order("1", "NW", [4: "KNEEL", 46: "L"])
    try await order("1", "XO", [4: "KNEEL"])
    #expect(try await step("1").side == "Left")
    #expect(try await order("1", "XO", [4: "KNEER"]).contains { $0.hasPrefix("OBR-46") })
    #expect(try await step("1").side == nil)
  }

  @Test func alertsStandBesideTheReason() async throws {
    try await order("1", "NW", [12: "^MRSA", 13: "Pacemaker", 31: "^Pain"])
    try await order("1", "XO", [13: "Pacemaker~Stent"])
    let step = try await step("1")
    #expect([step.indication, step.alerts, step.patientState] == ["Pain", "Pacemaker; Stent", "MRSA"])
  }

  @Test func aPregnancyHoldsOnlyForItsVisit() async throws {
    try await site.send("ADT^A04", ada, segment("PV1", [8: "7^Heron^Bo", 19: "V1"]))
    try await order("1", visit: segment("PV1", [19: "V1"]))
    try await site.send("ADT^A08", ada, segment("PV1", [15: "A2~B6", 19: "V1"]))
    try await order("2", visit: segment("PV1", [19: "V2"]))
    #expect(try await step("1").precautions.isPregnant)
    #expect(try await step("1").precautions.referrer == "Bo Heron")
    #expect(try await !step("2").precautions.isPregnant)
    try await site.send("ADT^A08", ada, segment("PV1", [15: "A0", 19: "V1"]))
    try await order("3", visit: segment("PV1", [15: "B6", 19: "V1"]))
    #expect(try await !step("1").precautions.isPregnant)
    #expect(try await step("3").precautions.isPregnant)
    try await site.send("ADT^A31", ada, segment("PV1", [15: "B6"]))
    #expect(site.patient("1")?.notStored == "pregnancy")
  }

  @Test func anOldPregnancyAndAnOldWeightDoNotReachANewOrder() async throws {
    site.delayMs = 400 * Self.dayMs
    try await site.send("ADT^A04", ada, segment("PV1", [15: "B6"]), "OBX|1|NM|29463-7||70|kg")
    try await order("1")
    let precautions = try await step("1").precautions
    #expect(site.order("1")?.encounterId != nil && !precautions.isPregnant && precautions.weightKg == nil)
  }

  @Test func weightAndHeightNeedAUnitAndComeFromNoReport() async throws {
    try await site.send("ADT^A31", ada, "OBX|1|NM|^Body Weight||154|[lb_av]", "OBX|2|NM|8302-2||172|cm")
    #expect(site.patient("1")?.notStored == nil)
    for wrong in ["80", "80|st", "8000|kg", "nan|kg"] {
      #expect(try await site.send("ADT^A31", ada, "OBX|1|NM|^Weight||\(wrong)").contains { $0.hasPrefix("OBX-5") })
    }
    try await site.send("ORU^R01", ada, Department.request("9", result: "F"), "OBX|1|NM|^Weight||900|g|||||F")
    try await order("1")
    let precautions = try await step("1").precautions
    #expect([precautions.weightKg, precautions.heightM] == ["69.853", "1.72"])
    try await site.send("ADT^A31", ada, "OBX|1|NM|8302-2||172|cm|||||W")
    #expect(try await step("1").precautions.heightM == nil)
  }

  @Test func aStationDoesNotOutlastItsModality() async throws {
    try await site.send("OMI^O23", ada, "ORC|NW||1", segment("IPC", [5: "MR", 9: "MR2~MR1"]))
    #expect(try await step("1").stations == ["MR1", "MR2"])
    try await site.send("OMI^O23", ada, "ORC|XO||1", segment("IPC", [5: "CT"]))
    #expect(try await step("1").stations == [])
    try await site.send("OMI^O23", ada, "ORC|XO||1", segment("IPC", [9: "The scanner in the basement"]))
    #expect(try await step("1").stations == [])
  }

  @Test(arguments: ["A18", "A34", "A40"])
  func aMergeBringsOrdersAndMeasures(event: String) async throws {
    try await site.send("ADT^A04", ada, segment("PV1", [15: "B6", 19: "V1"]), "OBX|1|NM|3141-9||70|kg")
    try await order("1")
    try await site.send("ADT^A31", .init(number: "2"))
    try await site.send("ADT^\(event)", .init(number: "2"), "MRG|1^^^WARD^MR", Department.visit("FILLER"))
    #expect(site.order("1")?.patientID == site.patient("2")?.patientID && site.all(Encounter.self).count == 1)
    let precautions = try await step("1").precautions
    #expect(precautions.isPregnant && precautions.weightKg == "70.0")
  }

  @Test(arguments: [("", "AA", "AE"), ("AL", "CA", "CE"), ("SU", "CA", "AE"), ("ER", "AA", "CE"), ("NE", "AA", "AE")])
  func anAnswerHasTheModeThatMSH15AsksFor(condition: String, accepted: String, refused: String) throws {
    let header = try HL7Segment(header: Array("MSH|^~\\&|||||||ADT^A08|1|P|2.5|||\(condition)|NE".utf8))
    let answer = HL7Acknowledgement(to: header, number: "2", at: .now)
    let answers = [answer.accepting(warnings: []), answer.refusing(header[7].fault(.dataType, "wrong"))]
    #expect(try answers.map { try HL7Message($0, characterSet: .utf8)["MSA"][1].text } == [accepted, refused])
  }
}
