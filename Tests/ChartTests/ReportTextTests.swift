import Testing

@testable import Records

@Suite struct ReportTextTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")

  init() async throws {
    for number in ["1", "2"] { try await department.order(number, for: ada) }
  }

  private func line(_ code: String, _ text: String) -> String { "OBX||TX|\(code)||\(text)||||||F" }

  private func request(_ number: String, _ status: String = "F") -> String {
    Department.request(number, result: status)
  }

  /// What the PDF prints.
  private func sections(_ number: String = "1") -> [String]? {
    department.storedReport(number).flatMap { SignedReport($0) }?.sections.map { "\($0.title) = \($0.text)" }
  }

  @Test func headingsStayAndAnIndicationIsNoFinding() async throws {
    try await department.send(
      "ORU^R01", ada, request("1"), line("LEFT BREAST", "A mass."), line("INDICATION", "Cancer."),
      line("18834-2", "None."), line("RIGHT BREAST", "Normal."))
    #expect(
      sections() == [
        "Background = INDICATION: Cancer.\nComparison: None.", "Findings = LEFT BREAST: A mass.\nRIGHT BREAST: Normal.",
      ])
  }

  @Test func aWholeReportIsNoBackground() async throws {
    try await department.send("ORU^R01", ada, request("1"), line("HISTORY", "Pain.~FINDINGS: A tear."))
    #expect(sections() == ["Findings = HISTORY: Pain.\nFINDINGS: A tear."])
  }

  @Test(arguments: [("ADT", "A tear.", "A tear."), ("RAD", "Addendum: A tear.", "RAD:\nAddendum: A tear.")])
  func anAddendumComesFirst(code: String, text: String, shown: String) async throws {
    try await department.send("ORU^R01", ada, request("1"), line("HISTORY", "Pain."), line("IMP", "Normal."))
    try await department.send("ORU^R01", ada, request("1", "C"), line(code, text))
    #expect(
      sections() == ["Addendum = \(shown)", "Impression (see the addendum) = Normal.", "Background = HISTORY: Pain."])
  }

  @Test func oneTextReachesEachExaminationAndSoDoesItsCorrection() async throws {
    for (status, text) in [("F", "Embolism."), ("C", "No embolism.")] {
      let warnings = try await department.send(
        "ORU^R01", ada, request("1", status), "OBX||CE|P^PROCEDURE||1^CT chest", request("2", status),
        "OBX||CE|P^PROCEDURE||2^CT abdomen", "OBX||ST|113014||2.25.77", line("I^IMPRESSION", text))
      #expect(warnings == [] && department.notices("1") == ["Shared text"])
      #expect(sections("1") == ["Impression = \(text)", "Background = PROCEDURE: CT chest"])
      #expect(sections("2") == ["Impression = \(text)", "Background = PROCEDURE: CT abdomen"])
    }
    #expect(department.order("1")?.dicomStudyUid == nil)
  }

  @Test func anotherTextDoesNotReplaceAnExaminationsOwn() async throws {
    try await department.report("1", for: ada, "Own.", as: "P")
    let warnings = try await department.send("ORU^R01", ada, request("1"), request("2"), line("GDT", "Other."))
    #expect(sections() == ["Findings = Own."] && department.notices("1") == ["See the other reports"])
    #expect(warnings.count == 1)
  }

  @Test func noChoiceIsMadeBetweenTwoTexts() async throws {
    try await department.send(
      "ORU^R01", ada, request("1"), line("GDT", "One."), request("2"), request("3"), line("GDT", "Three."))
    #expect(department.notices("2") == ["No text", "See the other reports"])
  }

  @Test(arguments: [
    ("7&Ray&Xena", "Xena Ray (7)"), ("7^Ray^Xena", "Xena Ray (7)"), ("&Ray&Xena", "Xena Ray"), ("7^202407150930", "7"),
  ])
  func theSignerIsNamed(field: String, shown: String) async throws {
    for (status, signer) in [("P", "8&Finch&Al"), ("F", field)] {
      try await department.send("ORU^R01", ada, request("1", status) + "|||||||\(signer)", line("GDT", "A tear."))
    }
    #expect(department.storedReport("1")?.radiologist == shown)
    #expect(department.all(VersionItem.self).compactMap(\.signedBy) == [shown])
  }

  @Test(arguments: [
    ["<html><body>", "A tear."], ["<p>A tear.", "</p>"], [#"{\E\rtf1 A tear.}"#], [#"{\rtf1\ansi A tear.}"#],
  ])
  func markupIsNotLostWithoutADocumentStore(lines: [String]) async throws {
    let text = lines.map { line("GDT", $0) }.joined(separator: "\r")
    let warnings = try await department.send("ORU^R01", ada, request("1"), text)
    #expect(department.storedReport("1")?.findingsText?.contains("A tear.") == true)
    #expect(warnings.count == 1 && warnings[0].hasSuffix("not turned into text: it is broken"))
    #expect(department.storedReport("1")?.reportNotice?.hasPrefix("Markup shown.") == true)
  }

  @Test(arguments: ["<5 mm nodule.", "<p value> unknown", "{left} A tear."])
  func otherBracketsAreText(text: String) async throws {
    #expect(try await department.report("1", for: ada, text) == [])
    #expect(department.storedReport("1")?.findingsText == text)
  }
}
