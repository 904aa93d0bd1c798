import HL7
import Testing

@testable import Records

/// Sends messages from any sender and with any time.
private final class Hospital {
  let department = Department()
  private var count = 0

  /// Returns the warnings.
  ///
  /// - Parameter death: PID-29 and PID-30.
  @discardableResult
  func send(
    _ segments: String..., as event: String = "ADT^A08", at minute: Int? = nil, from sender: String = "HIS|WARD",
    of number: String = "1", death: String = ""
  ) async throws -> [String] {
    count += 1
    let time = HL7Time(ms: 1_700_000_000_000 + (minute ?? count) * 60_000).stamp
    let header = "MSH|^~\\&|\(sender)|GANTRY|X|\(time)||\(event)|\(count)|P|2.5"
    let person = Department.Visitor(number: number).segment + String(repeating: "|", count: 21) + death
    let envelope = MessageEnvelope(Array(([header, person] + segments).joined(separator: "\r").utf8))
    let recorder = MessageRecorder(department.table, waiting: { _ in }, doubting: { _, _ in })
    let outcome = try await recorder.record(envelope, by: SenderRules(), fault: nil)
    guard case .applied(let warnings, _) = outcome else {
      Issue.record("\(outcome)")
      return []
    }
    return warnings
  }

  @discardableResult
  func merge(_ old: String, death: String = "") async throws -> [String] {
    try await send("MRG|\(old)^^^WARD^MR", as: "ADT^A40", death: death)
  }

  var patient: Patient? { department.patient("1") }
  var allergies: [ClinicalFact] { patient?.allergies.filter { $0.status == .active } ?? [] }
  var allergens: [String] { allergies.map(\.label) }
  var diagnoses: [String] { department.all(Encounter.self).flatMap(\.diagnoses).map(\.label).sorted() }
  var isDeceased: Bool { patient?.deathEntry?.state == .deceased }
}

private func visit(_ number: String) -> String { "PV1||I" + String(repeating: "|", count: 17) + number }

@Suite struct AllergyTests {
  private let hospital = Hospital()

  @Test func noOmissionOrDenialErasesAnAllergy() async throws {
    #expect(try await hospital.send("AL1|1|DA|5956^Iohexol^RXNORM|SV|Anaphylaxis|2019").isEmpty)
    try await hospital.send()
    try await hospital.send("AL1|1||^Latex")
    #expect(try await hospital.send("AL1|1||\"\"").count == 1)
    try await hospital.send("AL1|1||^IOHEXOL|MI|Rash", from: "RIS|WARD")
    #expect(try await hospital.send("AL1|1||NKDA") == ["AL1: the known allergies stay; delete one with an action code"])
    #expect(hospital.allergens == ["Iohexol", "Latex"] && hospital.patient?.notStored == nil)
    #expect(hospital.allergies[0].severity == .severe && hospital.allergies[0].reactions == ["Anaphylaxis", "Rash"])
  }

  @Test(arguments: [
    "NKA", "N.K.D.A.", "^No known allergies", "NKDA^No Known Drug Allergies (NKDA)", "716186003^^SCT", "^None",
    "^No known latex allergy", "716186003^No known allergy (situation)^SCT",
  ])
  func aDenialIsNoAllergy(_ allergen: String) async throws {
    try await hospital.send("AL1|1||\(allergen)")
    #expect(hospital.patient?.allergies.map(\.status) == [.noneKnown])
  }

  @Test(arguments: ["NKA^NKDA except contrast", "^NKDA, latex", "^No iodine", "^Unknown", "^?", "^造影剤"])
  func inDoubtItIsAnAllergy(_ allergen: String) async throws {
    try await hospital.send("AL1|1||\(allergen)")
    #expect(hospital.allergens.count == 1)
  }

  @Test func aSharedCodeJoinsNoAllergens() async throws {
    try await hospital.send("AL1|1||FA^Peanut", "AL1|2||FA^Shellfish~^Egg")
    try await hospital.send("IAM|1||FA^Milk|||D", as: "ADT^A60")
    #expect(hospital.allergens == ["Peanut", "Shellfish", "Egg"])
  }

  @Test func aSenderDeletesOnlyItsOwnEntry() async throws {
    try await hospital.send("AL1|1||^Iohexol")
    let warnings = try await hospital.send("IAM|1||^Iohexol|||D", as: "ADT^A60", from: "RIS|WARD")
    #expect(warnings == ["IAM: the entry stays, because another sender or entry reports it"])
    #expect(hospital.allergens == ["Iohexol"])
    #expect(try await hospital.send("IAM|1||^Iohexol|||D", as: "ADT^A60").isEmpty)
    #expect(hospital.allergens.isEmpty && hospital.department.all(Encounter.self).isEmpty)
  }

  @Test(arguments: [
    "|||D|7", "^Renamed|||D|7", "I^Iodine^L|||D", "IOH^Iohexol|||U|7||||||||||E", "^Iohexol|||U|||||||||||I",
  ])
  func anAllergyEndsByItsNumberCodeOrStatus(_ ending: String) async throws {
    try await hospital.send("IAM|1||I^Iohexol^L|||A|7", "IAM|2||^Latex|||A|8", as: "ADT^A60")
    #expect(try await hospital.send("IAM|1||\(ending)", as: "ADT^A60").isEmpty)
    #expect(hospital.allergens == ["Latex"])
  }

  @Test func anUpdateMayCorrectTheAllergen() async throws {
    try await hospital.send("IAM|1||^Iodine|||A|7", "IAM|2||^Latex|||A|8", "IAM|3||^Latex|||A|9", as: "ADT^A60")
    try await hospital.send("IAM|1||^Iohexol|||U|7", "IAM|2||^Latex|||D|8", as: "ADT^A60")
    #expect(hospital.allergens == ["Latex", "Iohexol"])
  }

  @Test(arguments: [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]])
  func theOrderOfArrivalDoesNotMatter(_ arrival: [Int]) async throws {
    let iohexol = ["MI|Rash|A", "||D", "SV||A"]
    let latex = ["||A", "MO||U", "||D"]
    for minute in arrival {
      try await hospital.send("IAM|1||^Iohexol|\(iohexol[minute])", "IAM|2||^Latex|\(latex[minute])", at: minute)
    }
    #expect(hospital.allergens == ["Iohexol"] && hospital.allergies.first?.severity == .severe)
    #expect(hospital.allergies.first?.reactions == ["Rash"])
  }

  @Test func repeatsInOneMessageAddUp() async throws {
    try await hospital.send(
      "IAM|1||^Iohexol|SV|Shock", "IAR|^Hives|MI", "AL1|1||^Iohexol|MO|Rash", "IAM|2||^Iohexol|||D")
    #expect(hospital.allergies.map(\.reactions) == [["Shock", "Hives", "Rash"]])
    #expect(hospital.allergies.first?.severity == .severe)
  }

  @Test func whatDoesNotFitIsFlaggedAndTheMessageIsAccepted() async throws {
    #expect(try await hospital.send("AL1|1||^Iohexol|||yesterday") == ["AL1-6: the date is invalid and was left out"])
    let many = (1...400).map { "AL1|1||^\($0) " + String(repeating: "ü", count: 2_000) }
    let warnings = try await hospital.send(many.joined(separator: "\r"))
    #expect(warnings == ["AL1: some allergies are not stored in full; the chart says so"])
    #expect(hospital.allergens.first == "Iohexol" && hospital.allergens.count > 20)
    try await hospital.send("IAM|1||^Iohexol|||D")
    #expect(!hospital.allergens.contains("Iohexol") && hospital.patient?.notStored == "allergies")
  }

  @Test func aSegmentWithoutAnAllergenIsFlaggedForGood() async throws {
    try await hospital.send("AL1|1|DA||SV|Anaphylaxis")
    try await hospital.send("AL1|1||^Latex")
    #expect(hospital.patient?.notStored == "allergies")
  }

  @Test func aSurvivorHasEachAllergyOnce() async throws {
    try await hospital.send("AL1|1||^Iohexol|SV", "AL1|2||^Latex", "AL1|3||^Egg", of: "2")
    try await hospital.send("AL1|1||^Latex", "IAM|1||^Iohexol|||D", "AL1|2||NKDA")
    try await hospital.merge("2")
    #expect(hospital.allergens == ["Iohexol", "Latex", "Egg"])
    try await hospital.send("IAM|1||^Latex|||D")
    #expect(hospital.allergens == ["Iohexol", "Egg"])
  }
}

@Suite struct DiagnosisTests {
  private let hospital = Hospital()

  @Test(arguments: [[0, 1, 2], [2, 1, 0], [1, 2, 0]])
  func aLaterListReplacesThatOfItsKind(_ arrival: [Int]) async throws {
    let lists = ["R07^Chest pain^I10|||A", "S72^Left fracture^I10|||F", "S72^Right fracture^I10|||F"]
    for minute in arrival { try await hospital.send(visit("V"), "DG1|1||\(lists[minute])", at: minute) }
    try await hospital.send(visit("V"), "DG1|1||^Asthma|||F", from: "LAB|WARD")
    try await hospital.send(visit("V"), at: 9)
    #expect(hospital.diagnoses == ["Asthma", "Chest pain", "Right fracture"])
  }

  @Test func actionCodesChangeSingleDiagnoses() async throws {
    let gap = String(repeating: "|", count: 17)
    try await hospital.send(visit("V"), "DG1|1||^Asthma\(gap)1|A")
    try await hospital.send(visit("V"), "DG1|1||^Gout\(gap)2|A")
    #expect(hospital.diagnoses == ["Asthma", "Gout"])
    try await hospital.send(visit("V"), "DG1|1||\(gap)1|D")
    #expect(hospital.diagnoses == ["Gout"])
  }

  @Test func aDiagnosisOfAnOrderIsOnlyItsReason() async throws {
    try await hospital.send(
      visit("V"), "AL1|1||^Latex", "ORC|NW||1", Department.request("1"), "DG1|1||I26^Embolism^I10|||F", "ORC|NW||2",
      Department.request("2"), as: "ORM^O01")
    #expect(hospital.department.order("1")?.diagnoses.map(\.label) == ["Embolism"])
    #expect(hospital.department.order("2")?.diagnoses.isEmpty == true)
    #expect(
      hospital.diagnoses.isEmpty && hospital.patient?.diagnoses.isEmpty == true && hospital.allergens == ["Latex"])
  }

  @Test func aMovedVisitTakesItsDiagnosesAlong() async throws {
    try await hospital.send(visit("V"), "DG1|1||^Asthma", "AL1|1||^Latex", of: "2")
    let warnings = try await hospital.send("MRG|2^^^WARD^MR||||V", as: "ADT^A45")
    #expect(warnings == ["PID-3: allergies and a death do not move; check those of the other patient"])
    #expect(hospital.department.all(Encounter.self).map(\.patientID) == [hospital.patient?.patientID])
    #expect(hospital.diagnoses == ["Asthma"] && hospital.allergens.isEmpty)
  }

  @Test func aMergeJoinsThoseOfProfilesAndOfSharedVisits() async throws {
    try await hospital.send(visit("V"), "DG1|1||^Asthma", "DG1|2||^Gout")
    try await hospital.send(visit("V"), "DG1|1||^Gout", "DG1|2||^Sepsis", of: "2")
    try await hospital.send("DG1|1|I9|250|Diabetes", as: "ADT^A31", of: "2")
    try await hospital.merge("2")
    #expect(hospital.diagnoses == ["Asthma", "Gout", "Sepsis"])
    #expect(hospital.patient?.diagnoses.map(\.label) == ["Diabetes"])
  }
}

@Suite struct DeathTests {
  private let hospital = Hospital()

  @Test(arguments: [
    ("202311011230-0500|Y", "2023-11-01T17:30:00Z"), ("20231101", "2023-11-01"), ("2023|Y", "2023"), ("|Y", ""),
    ("soon|Y", ""), ("19000101|Y", ""),
  ])
  func aDeathKeepsThePrecisionOfItsTime(_ fields: String, _ time: String) async throws {
    try await hospital.send(death: fields)
    try await hospital.send()
    #expect(hospital.isDeceased && hospital.patient?.deathEntry?.diedAt ?? "" == time)
  }

  @Test(arguments: ["19000101", "29991231", "soon", "20231101|N"])
  func aDoubtfulDeathIsOnlyFlagged(_ fields: String) async throws {
    #expect(try await hospital.send(death: fields).count == 1)
    #expect(!hospital.isDeceased && hospital.patient?.notStored == "death")
  }

  @Test(arguments: ["|N", "\"\"|\"\"", "\"\""])
  func onlyItsSenderTakesADeathBack(_ fields: String) async throws {
    let order = "ORC|NW||1\r\(Department.request("1"))"
    try await hospital.send(at: 5, death: "20231101|Y")
    try await hospital.send(at: 4, death: fields)
    try await hospital.send(at: 6, from: "LAB|WARD", death: fields)
    try await hospital.send(order, as: "ORM^O01", at: 7, death: fields)
    #expect(hospital.isDeceased)
    #expect(try await hospital.send(at: 9, death: fields) == ["PID-30: the patient's death is taken back"])
    try await hospital.send(at: 8, death: "|Y")
    try await hospital.send(order, as: "ORM^O01", at: 10, death: "|Y")
    #expect(!hospital.isDeceased && hospital.patient?.deathEntry?.diedAt == nil)
  }

  @Test func theRegistrarTakesBackADeathFromElsewhere() async throws {
    try await hospital.send(death: "|N")
    try await hospital.send(from: "PAS|NORTH", death: "|Y")
    #expect(hospital.isDeceased)
    try await hospital.send(death: "|N")
    #expect(!hospital.isDeceased)
  }

  @Test func aDeathOutlastsAMerge() async throws {
    try await hospital.send(of: "2", death: "20231101|Y")
    try await hospital.send(of: "3", death: "|N")
    try await hospital.send(death: "|N")
    try await hospital.merge("2", death: "|N")
    try await hospital.merge("3")
    try await hospital.send(of: "3", death: "|N")
    #expect(hospital.isDeceased && hospital.patient?.deathEntry?.diedAt == "2023-11-01")
    try await hospital.send(death: "|N")
    #expect(!hospital.isDeceased)
  }
}
