import Testing

@testable import OS
@testable import Topology

@Suite struct CauseOfEndTests {
  private func cause(_ lines: String...) throws -> String? {
    let path: String = try temporaryFolder().path + "/log"
    try Files.replace(path, with: lines.joined(separator: "\n") + "\n")
    return ChildLog.causeOfEnd(path)
  }

  @Test func onlyTheFieldOfTheLastRunCounts() throws {
    let line: String = "2026-01-01T00:00:00.000Z critical sink: sink cannot go on cause=other-table"
    #expect(try cause(line, "gantry: any words") == "other-table")
    #expect(try cause(#"{"level":"critical","cause":"other-table"}"#, "gantry: any words") == "other-table")
    #expect(try cause(line, "gantry: any words", "gantry: the table rebind has no stream") == nil)
  }
}
