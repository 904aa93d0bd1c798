import Testing

@testable import Records

@Suite struct DoubtTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")
  private let twin = Department.Visitor(number: "1", given: "Eva")
  private let bo = Department.Visitor(number: "2", family: "Birch")

  init() async throws { try await department.send("ADT^A28", ada) }

  private func order(
    _ procedure: String, _ control: String = "NW", for visitor: Department.Visitor? = nil,
    with more: [Int: String] = [:]
  ) async throws {
    try await department.send(
      "ORM^O01", visitor ?? ada, "ORC|\(control)||1", Department.request("1", procedure, with: more))
  }

  @Test(arguments: [("Alder", "Eva", "F"), ("Rowan", "Sam", "M"), ("Alder", "Given1", "M")])
  func anOrderForAnotherPersonIsMarkedUpToItsReport(family: String, given: String, sex: String) async throws {
    try await department.order("1", for: .init(number: "1", family: family, given: given, sex: sex))
    #expect(department.order("1")?.doubtKinds == [.otherPerson] && department.patient("1")?.firstName == "Given1")
    let doubt = try #require(department.all(Doubt.self).first)
    #expect(doubt.doubtDetail?.contains(given) == true && doubt.sender == "RIS@WARD")
    try await department.report("1", for: ada, "Tear.")
    #expect(department.notices("1") == ["Check the patient"])
  }

  @Test func aSettledDoubtHasAnAuditEntryAndStaysSettled() async throws {
    try await department.report("1", for: twin, "Tear.")
    try await department.settle(.otherPerson)
    try await department.report("1", for: twin, "Small tear.", as: "C")
    #expect(department.doubts == [] && department.notices("1") == [])
    #expect(department.all(Doubt.self).map(\.settledBy) == ["clerk"])
    let decisions = try await department.table.page(of: Decision.partition).items.map { Decision($0) }
    #expect(decisions.map { [$0.decidedBy, $0.subjectKind, $0.action] } == [["clerk", "OTHER_PERSON", "dismiss"]])
  }

  @Test func aMoveToTheRightPatientSettlesItAndLeavesNoNameBehind() async throws {
    try await department.order("1", for: twin)
    try await department.move("1", from: ada, to: .init(number: "3", given: "Eva"))
    #expect(department.doubts == [] && department.all(Doubt.self).isEmpty)
  }

  @Test func doubtsFollowAMergeAndGoWithAnErasure() async throws {
    try await department.order("1", for: twin)
    try await department.send("ADT^A08", ada, "OBX|1|NM|^Weight||70|stone")
    let keys = department.all(Doubt.self).map(\.key)
    try await department.send("ADT^A40", bo, "MRG|1^^^WARD^MR")
    let survivor = try #require(department.patient("2"))
    #expect(department.doubts == [.otherPerson, .unreadableMeasure] && survivor.doubtKinds == [.unreadableMeasure])
    for key in keys { try await DoubtSettlement(department.table, by: "clerk").settle(key, .dismiss) }
    #expect(department.doubts == [])
    try await PatientErasure(of: survivor.patientID, in: department.table).run()
    #expect(department.all(Doubt.self).isEmpty)
  }

  @Test func aNameWithoutItsUmlautIsNoDoubt() async throws {
    try await department.send("ADT^A08", .init(number: "1", given: "Jürgen"))
    try await department.order("1", for: .init(number: "1", given: "JUERGEN"))
    #expect(department.doubts == [])
  }

  @Test(arguments: [true, false])
  func contrastForAnAllergicPatientIsADoubtWhicheverComesFirst(isAllergyFirst: Bool) async throws {
    if !isAllergyFirst { try await order("C1^CT chest with contrast") }
    try await department.send("ADT^A08", ada, "AL1|1||^Penicillin", "AL1|2||^Omnipaque")
    if isAllergyFirst { try await order("C1^CT chest with contrast") }
    #expect(department.order("1")?.doubtKinds == [.contrastAllergy])
    #expect(department.all(Doubt.self).map(\.doubtDetail) == ["Omnipaque"])
    try await order("C2^CT chest without contrast", "XO")
    #expect(department.doubts == [])
    try await order("C1^CT chest with contrast", "XO")
    #expect(department.doubts == [.contrastAllergy])
    try await department.send("ADT^A60", ada, "IAM|1||^Omnipaque|||D")
    #expect(department.doubts == [])
  }

  @Test(arguments: ["ADT^A40", "ADT^A45"])
  func soIsAnOrderThatComesToSuchAPatient(event: String) async throws {
    try await order("C1^CTA chest", for: bo)
    try await department.send("ADT^A08", ada, "AL1|1||^Iodinated contrast media")
    try await department.send(event, ada, "MRG|2^^^WARD^MR", "ORC|XO||1")
    #expect(department.order("1")?.doubtKinds == [.contrastAllergy] && department.doubts == [.contrastAllergy])
  }

  @Test(arguments: [
    "CT ABD W/ CONTRAST", "MRI brain w/wo", "CT head w/o and w/ contrast", "CT CHEST W", "MR liver +C",
    "CT angiography", "CT Thorax mit KM", "CT w/contrast",
  ])
  func theseProceduresAreWithContrast(name: String) { #expect(ContrastAllergy.isWithContrast(name)) }

  @Test(arguments: [
    "CT head w/o contrast", "Non-contrast CT", "Noncontrast CT", "CT CHEST WO CON", "Chest with ribs", "CT ohne KM",
  ])
  func theseAreNot(name: String) { #expect(!ContrastAllergy.isWithContrast(name)) }

  @Test func aSideThatIsUnclearOrLostIsADoubtUntilOneIsSent() async throws {
    try await order("K1^Knee left", with: [46: "R"])
    #expect(department.doubts == [.severalSides])
    try await order("K2^Knee", "XO")
    #expect(department.doubts == [.lostSide])
    try await order("K2^Knee", "XO", with: [46: "L"])
    #expect(department.doubts == [])
  }

  @Test func anUnknownPriorityIsADoubtUntilAKnownOneComes() async throws {
    try await order("K1^Knee", with: [5: "CITO"])
    #expect(department.doubts == [.unknownPriority])
    try await order("K1^Knee", "XO", with: [5: "S"])
    #expect(department.doubts == [] && department.order("1")?.priority == "STAT")
  }

  @Test(arguments: [
    (Department.segment("PV1", [15: "B6"]), DoubtKind.disputedPregnancy), ("AL1|1|DA", .incompleteList),
    ("OBX|1|NM|^Weight||7000|kg", .unreadableMeasure), ("FT1|1|7||||CG|X||||80", .unbilledCharge),
  ])
  func whatCannotBeStoredIsOneDoubtOfThePatient(segment: String, kind: DoubtKind) async throws {
    for _ in 1...2 { try await department.send("ADT^A31", ada, segment) }
    #expect(department.doubts == [kind] && department.patient("1")?.doubtKinds == [kind])
    await #expect(throws: (any Error).self) { try await department.settle(kind, .apply(amount: nil, code: nil)) }
  }

  @Test func aSignedReportWithoutTextIsADoubtUntilItHasOne() async throws {
    try await department.report("1", for: ada, "")
    #expect(department.doubts == [.unreadableReport])
    try await department.report("1", for: ada, "Tear.", as: "C")
    #expect(department.doubts == [])
  }
}
