import Synchronization
import Testing

@testable import Records

@Suite struct MarkupTextTests {
  private final class Reader: Sendable {
    let sources = Mutex<[String]>([])
  }

  private let department = Department()
  private let ada = Department.Visitor(number: "1")
  private let reader = Reader()

  init() async throws {
    for number in ["1", "2"] { try await department.order(number, for: ada) }
    department.markupReader = { [reader] bytes in
      let source = String(decoding: bytes, as: UTF8.self)
      reader.sources.withLock { $0.append(source) }
      return .text(source.replacing(#/</?p>/#, with: ""))
    }
  }

  private var sources: [String] { reader.sources.withLock { $0 } }
  private var report: Report? { department.storedReport("1") }

  private func line(_ text: String, code: String = "GDT", type: String = "TX") -> String {
    "OBX||\(type)|\(code)||\(text)||||||F"
  }

  @discardableResult
  private func send(_ lines: [String]) async throws -> [String] {
    try await department.send("ORU^R01", ada, Department.request("1", result: "F"), lines.joined(separator: "\r"))
  }

  @Test func eachSectionGetsItsText() async throws {
    #expect(try await send([line("<p>A tear."), line("No mass.</p>"), line("<p>Tear.</p>", code: "IMP")]) == [])
    #expect(report?.findingsText == "A tear.\nNo mass." && report?.impressionText == "Tear.")
    #expect(report?.reportNotice == nil)
  }

  @Test func aTextForTwoExaminationsIsReadOnce() async throws {
    let requests = ["1", "2"].map { Department.request($0, result: "F") }
    try await department.send("ORU^R01", ada, requests[0], line("<p>Normal.</p>"), requests[1], line("<p>Normal.</p>"))
    #expect(["1", "2"].map { department.storedReport($0)?.findingsText } == ["Normal.", "Normal."])
    #expect(sources.count == 1)
  }

  @Test func aDocumentIsReadOnlyInThePlaceOfAText() async throws {
    let document = line("^TEXT^HTML^A^<p>A tear.</p>", type: "ED")
    #expect(try await send([document]) == [])
    #expect(report?.findingsText == "A tear." && report?.reportNotice == nil)
    try await send([line("Plain."), document])
    #expect(report?.findingsText == "Plain." && report?.reportNotice?.hasPrefix("Document not stored") == true)
  }

  @Test func blanksBesideTheLineEndsOfRTFStay() async throws {
    try await send([line(#"{\rtf1 No "#), line(#"mass.\par"#), line("normal}")])
    #expect(sources == ["{\\rtf1 No \nmass.\\par\nnormal}"])
  }

  @Test(arguments: [[#"\u88"#, "05?"], [#"\stri"#, "ke x"], [#"\'e"#, "4"], [#"\E\"#, "par"]])
  func aCutControlWordIsNotRead(pieces: [String]) async throws {
    let warnings = try await send([line(#"{\rtf1 "# + pieces[0]), line(pieces[1] + "}")])
    #expect(sources.isEmpty && warnings.count == 1 && warnings[0].hasSuffix("a line ends within a control word"))
  }
}
