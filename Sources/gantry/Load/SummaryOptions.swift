internal import ArgumentParser
internal import Load
internal import ReportKit

/// The reports for a CI system.
struct SummaryOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Write each check as a test case in JUnit XML.", valueName: "file")) var junit: String?
  @Option(help: ArgumentHelp("Write a summary in Markdown, as for $GITHUB_STEP_SUMMARY.", valueName: "file"))
  var markdown: String?

  var paths: [(String, String?)] { [("--junit", junit), ("--markdown", markdown)] }
  var isGiven: Bool { junit != nil || markdown != nil }

  /// Makes the files, or empties them.
  func open() throws -> SummaryFiles {
    SummaryFiles(junit: try junit.map { try OutputFile($0) }, markdown: try markdown.map { try OutputFile($0) })
  }

  /// Comes before the inputs are read. If that fails, an earlier verdict must not pass for a new one. Other files stay as
  /// they are, because the user may have named a wrong one.
  ///
  /// - Parameter firstMember: of the command's JSON report.
  func emptyEarlierReports(json: String?, firstMember: String, pages: [String]) {
    if let json { OutputFile.empty(json, ifItBeginsWith: "{\"\(firstMember)\":") }
    for page in pages { OutputFile.empty(page, ifItBeginsWith: PageFrame.opening) }
    if let junit { OutputFile.empty(junit, ifItBeginsWith: JUnitSummary.opening) }
    if let markdown { OutputFile.empty(markdown, ifItBeginsWith: MarkdownSummary.opening) }
  }
}

struct SummaryFiles {
  let junit: OutputFile?
  let markdown: OutputFile?

  var usesStandardOutput: Bool { junit?.isStandardOutput == true || markdown?.isStandardOutput == true }

  /// Writes the suites that the work collects, however it ends. An error that no suite shows becomes one of this name.
  func collect(_ name: String, _ work: (inout [CheckSuite]) async throws -> Void) async throws {
    var suites: [CheckSuite] = []
    do {
      try await work(&suites)
    } catch {
      let status = (error as? ExitCode)?.rawValue
      let failure = status.map { "it ended with status \($0)" } ?? "\(error)"
      try write(status == 99 ? suites : suites + [CheckSuite(name: name, failure: failure)])
      throw error
    }
    try write(suites)
  }

  /// Call it once. It opens the files anew, because a user's command may have written its own report there.
  func write(_ suites: [CheckSuite]) throws {
    if let junit { try OutputFile(junit.path).write(Array(JUnitSummary.text(suites).utf8)) }
    if let markdown { try OutputFile(markdown.path).write(Array(MarkdownSummary.text(suites).utf8)) }
  }
}
