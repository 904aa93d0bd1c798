import Items
import Testing

@testable import Records

@Suite struct ClientAllergyTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")
  private let bo = Department.Visitor(number: "2")

  private var allergens: [String] {
    department.patient("1")?.allergies.filter { $0.status == .active }.map(\.label) ?? []
  }

  private func id(_ number: String) -> String { department.patient(number)?.patientID ?? number }

  /// Returns the patients whose allergies were asked for.
  @discardableResult
  private func copy(_ names: [String], to number: String = "1", from datastore: String = "A") async throws -> [String] {
    var asked: [String] = []
    try await ClientAllergies(of: datastore).copy(to: id(number), in: department.table) { patients in
      asked = patients
      return (names.map { ClinicalEntry([\.name: $0]) }, true)
    }
    return asked
  }

  @Test func anAllergyRaisesTheDoubtAboutContrastUntilItEnds() async throws {
    try await department.send("ORM^O01", ada, "ORC|NW||1", "OBR|1||1|C1^CT chest with contrast")
    try await copy(["Iohexol", "Iohexol", "No known food allergy"])
    #expect(allergens == ["Iohexol"] && department.patient("1")?.allergyEntries.count == 2)
    #expect(department.order("1")?.doubtKinds == [.contrastAllergy])
    let revision = department.patient("1")?.revision
    try await copy(["No known food allergy", "Iohexol"])
    #expect(department.patient("1")?.revision == revision)
    try await copy([])
    #expect(allergens == [] && department.doubts == [])
  }

  @Test func eachSourceChangesOnlyItsOwnEntries() async throws {
    try await department.send("ADT^A08", ada, "AL1|1||^Latex")
    let sent = department.patient("1")?.allergyEntries
    try await copy(["Latex", "Iohexol"])
    try await copy([], from: "B")
    #expect(allergens == ["Latex", "Iohexol"])
    try await copy([])
    #expect(department.patient("1")?.allergyEntries == sent)
    try await copy(["Latex"])
    try await department.send("ADT^A60", ada, "IAM|1||^Latex|||D")
    #expect(allergens == ["Latex"])
  }

  @Test func theSurvivorOfAMergeHasTheOnlyCopy() async throws {
    for visitor in [ada, bo] { try await department.send("ADT^A08", visitor) }
    let (survivor, old) = (id("1"), id("2"))
    try await copy(["Iohexol"], to: "2")
    try await department.send("ADT^A40", ada, "MRG|2^^^WARD^MR")
    #expect(allergens == ["Iohexol"])
    #expect(try await copy(["Iohexol"], to: old) == [survivor, old])
    #expect(department.all(Patient.self).filter { !$0.allergyEntries.isEmpty }.map(\.patientID) == [survivor])
  }

  @Test func noChartIsMadeOrRevived() async throws {
    try await copy(["Iohexol"], to: "nobody")
    #expect(department.all(Patient.self).isEmpty)
    try await department.send("ADT^A08", ada)
    department.write(Patient.key(id("1")), "isBeingErased", .text("true"))
    try await copy(["Iohexol"])
    #expect(allergens == [])
  }

  @Test(arguments: [(1...1_000).map { "Drug \($0)" }, [String(repeating: "x", count: 1_001)]])
  func whatDoesNotFitIsADoubt(_ names: [String]) async throws {
    try await department.send("ADT^A08", ada)
    try await copy(names)
    #expect(department.doubts == [.incompleteList] && department.patient("1")?.notStored == "allergies")
    try await department.settle(.incompleteList)
    try await copy(names)
    #expect(department.doubts == [])
    try await department.send("ADT^A08", ada, "AL1|1||^Latex")
    #expect(allergens.last == "Latex")
  }
}
