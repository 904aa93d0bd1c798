internal import ArgumentParser
internal import Load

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

  /// Empties only files that an earlier run wrote.
  func emptyEarlierReports() {
    if let junit { OutputFile.empty(junit, ifItBeginsWith: JUnitSummary.opening) }
    if let markdown { OutputFile.empty(markdown, ifItBeginsWith: MarkdownSummary.opening) }
  }
}

struct SummaryFiles {
  let junit: OutputFile?
  let markdown: OutputFile?

  var usesStandardOutput: Bool { junit?.isStandardOutput == true || markdown?.isStandardOutput == true }

  /// Call it once. It opens the files anew, because a user's command may have written its own report there.
  func write(_ suites: [CheckSuite]) throws {
    if let junit { try OutputFile(junit.path).write(Array(JUnitSummary.text(suites).utf8)) }
    if let markdown { try OutputFile(markdown.path).write(Array(MarkdownSummary.text(suites).utf8)) }
  }
}
