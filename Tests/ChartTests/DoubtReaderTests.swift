import Items
import Testing

@testable import Records

/// What scanners and PDFs get of open doubts.
@Suite struct DoubtReaderTests {
  private let site = Department()
  private let ada = Department.Visitor(number: "1")

  private func list(_ kinds: [DoubtKind], in key: RecordKey?) throws {
    let links = kinds.map { DoubtLink([\.id: "q-\($0.rawValue)", \.kind: $0.rawValue]).value }
    site.write(try #require(key), Order.name(\.openDoubts), .list(links))
  }

  private func sheet(_ status: DocumentStatus) throws -> ReportSheet {
    let report = try #require(site.storedReport("1"))
    return ReportSheet(
      text: try #require(SignedReport(report)), number: 1, status: status, patient: try #require(site.patient("1")),
      report: report, order: site.order("1"), study: nil)
  }

  @Test func aScannerGetsTheDoubtsOfIdentityAndCareEachOnceAndTheGravestFirst() async throws {
    try await site.order("1", for: ada)
    let key = try #require(site.order("1")).key
    try list([.noPrice, .severalSides, .otherProcedure, .otherPerson], in: key)
    try list([.disputedDeath, .otherPerson], in: site.patient("1")?.key)
    let found = try await ScannerWorklist(site.table, zone: nil).present([key])
    let expected: [DoubtKind] = [.otherPerson, .severalSides, .disputedDeath]
    #expect(found.first?.step.doubts == expected.map(\.title))
  }

  @Test(arguments: DoubtKind.allCases) func aTitleIsOneValueOfDICOM(kind: DoubtKind) {
    #expect(kind.title.utf8.count <= 64 && !kind.title.contains("\\"))
  }

  @Test func onlyACurrentPDFFollowsThePatientsDoubtsOfIdentity() async throws {
    try await site.order("1", for: ada)
    try await site.report("1", for: ada, "Normal.")
    let current = try sheet(.current).digest
    let superseded = try sheet(.superseded).digest
    try list([.disputedIdentity], in: site.patient("1")?.key)
    #expect(try sheet(.current).notice == DoubtKind.disputedIdentity.explanation)
    #expect(try sheet(.current).digest != current)
    #expect(try sheet(.superseded).digest == superseded)
    try list([.incompleteList], in: site.patient("1")?.key)
    #expect(try sheet(.current).digest == current)
  }

  @Test func aPDFPrintsADoubtOfBothOrderAndPatientOnce() async throws {
    try await site.order("1", for: ada)
    try await site.report("1", for: ada, "Normal.")
    let explanation = DoubtKind.otherPerson.explanation
    site.write(try #require(site.storedReport("1")).key, Report.name(\.reportNotice), .text(explanation))
    try list([.otherPerson], in: site.patient("1")?.key)
    #expect(try sheet(.current).notice == explanation)
  }
}
