import Testing

@testable import Records

@Suite struct DoubtListTests {
  private let department = Department()
  private let una = Department.Visitor(number: "1")
  private var list: DoubtList { DoubtList(department.table) }

  private func decisions() async throws -> [String] {
    try await Decision.list(about: nil, in: department.table).map { "\($0[1]) \($0[2]) \($0[4])" }.sorted()
  }

  @Test func oneListHasAllSourcesAndEachDismissalIsLogged() async throws {
    try await department.order("7", for: una)
    try await department.send("ORM^O01", una, "ORC|CA||7")
    try await department.post("T1", "CG", "10", code: "DYE", to: "7", of: una)
    try await department.send("ZZZ^Z01", una)
    try await department.scan("8", of: una)
    for number in ["2", "3"] {
      try await department.send("ADT^A04", .init(number: "\(number)^^^WARD^MR~71^^^INDEX^PI~9\(number)"))
    }
    let entries = try await list.all()
    let lines = entries.map { "\($0.kind) \($0.patient ?? "") \($0.order ?? "")" }
    #expect(lines.sorted() == ["HELD_CHARGE 1 A7", "IDENTITY_CONFLICT 3 ", "KEPT_MESSAGE 1 ", "NO_ORDER 1 A8"])
    #expect(entries.filter { $0.patient == "1" }.allSatisfy { $0.name == "Alder, Given1" })

    for entry in try await list.entries(named: entries.map(\.id) + entries.map(\.id)) {
      try await list.dismiss(entry, by: "bo")
      await #expect(throws: (any Error).self) { try await list.entries(named: [entry.id]) }
    }
    #expect(try await list.all().isEmpty)
    let kinds = ["HELD_CHARGE", "IDENTITY_CONFLICT", "KEPT_MESSAGE", "STUDY"]
    #expect(try await decisions() == kinds.map { "bo dismiss \($0)" })
  }

  @Test func onlyAReviewThatChangesSomethingIsLogged() async throws {
    try await department.order("7", for: una)
    try await department.scan("8", of: una)
    let review = StudyReview(department.table, by: "bo")
    await #expect(throws: (any Error).self) {
      try await review.assign("1.2.3.8", toOrders: ["A9"], ofPatient: "1", isForced: false)
    }
    for _ in 1...2 { _ = try await review.assign("1.2.3.8", toOrders: ["A7"], ofPatient: "1", isForced: false) }
    _ = try await review.undo("1.2.3.8")
    #expect(try await decisions() == ["bo assign STUDY", "bo undo STUDY"])
  }
}
