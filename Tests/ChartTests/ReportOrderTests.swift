import Testing

@testable import Records

/// Each correction here comes from a clock that is behind.
@Suite struct ReportOrderTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")

  init() async throws {
    department.delayMs = 3_600_000
    try await department.order("1", for: ada)
  }

  private var text: String? { department.storedReport("1")?.findingsText }

  private func document(_ event: String, _ number: String, _ text: String, parent: String = "") async throws {
    let header = "TXA|1\(String(repeating: "|", count: 11))\(number)|\(parent)||1||AU"
    let warnings = try await department.send("MDM^\(event)", ada, header, "OBX|1|TX|||\(text)")
    #expect(!warnings.contains { $0.hasPrefix("refused") })
  }

  @Test(arguments: [["F", "C"], ["C", "F"]])
  func aCorrectionFollowsTheFinalReport(arrival: [String]) async throws {
    for status in arrival {
      if status == "C" {
        department.delayMs = 120_000
        try await department.report("1", for: ada, "Right.", as: "C", on: "KNEER^Knee right")
      } else {
        let warnings = try await department.report("1", for: ada, "Left.")
        #expect(!warnings.contains { $0.hasPrefix("refused") })
      }
    }
    let report = try #require(department.storedReport("1"))
    #expect(text == "Right." && report.reportStatus == .amended && report.reportedCode == "KNEER")
    #expect(department.order("1")?.procedureCode == "KNEER")
    let versions = department.all(VersionItem.self).sorted { $0.id < $1.id }
    #expect(SignedReport.history(of: report, versions: versions).last?.findings == "Right.")
  }

  @Test func correctionsKeepTheirOwnOrder() async throws {
    try await department.report("1", for: ada, "First.")
    for (words, delayMs) in [("Third.", 120_000), ("Second.", 600_000)] {
      department.delayMs = delayMs
      try await department.report("1", for: ada, words, as: "C")
    }
    #expect(text == "Third." && department.notices("1") == [])
  }

  @Test func aCorrectionDoesNotPassAWithdrawal() async throws {
    try await department.report("1", for: ada, "Withdrawn.")
    try await department.cancelResult("1", for: ada)
    try await department.report("1", for: ada, "New.")
    department.delayMs = 150_000
    try await department.report("1", for: ada, "Withdrawn too.", as: "C")
    #expect(text == "New.")
  }

  @Test func aFurtherFinalTextAfterACorrectionIsFlagged() async throws {
    for status in ["F", "C"] { try await department.report("1", for: ada, "Text \(status).", as: status) }
    let warnings = try await department.report("1", for: ada, "Other.")
    #expect(text == "Other." && department.notices("1") == ["Compare the versions"] && warnings.count == 1)
  }

  @Test(arguments: [("T10", "B", "Right."), ("T08", "A", "Right."), ("T06", "B", "Left.\nRight.")], [false, true])
  func aDocumentFollowsItsParent(change: (String, String, String), overtakes: Bool) async throws {
    if !overtakes { try await document("T02", "A", "Left.") }
    department.delayMs = 120_000
    try await document(change.0, change.1, "Right.", parent: "A")
    if overtakes { try await document("T02", "A", "Left.") }
    #expect(text == change.2 && department.storedReport("1")?.reportStatus == .amended)
    #expect(department.storedReport("1")?.documentNumber == (change.0 == "T10" ? "B" : "A"))
  }

  @Test func aReplacementFollowsTheReplacementThatItNames() async throws {
    try await document("T02", "A", "First.")
    try await document("T10", "B", "Second.", parent: "A")
    department.delayMs = 90_000
    try await document("T10", "C", "Third.", parent: "B")
    #expect(text == "Third." && department.storedReport("1")?.documentNumber == "C")
  }
}
