package import CallAnalysis
package import Environment

/// What the user asked to explore.
package struct ExplorePlan: Sendable {
  /// The program and its arguments.
  package var command: [String]
  /// Lines for the shell.
  package var before: String?
  package var afterwards: String?
  /// No case begins after this time.
  package var budget = Span.seconds(120)
  /// How long a late answer takes.
  package var lateness = Span.seconds(2)
  package var triesPairs = true
  package var kinds = FailureKind.allCases
  package var stopsAtFirst = false
  /// The only case to run.
  package var replay: FailureCase?
  package var accepted = AcceptedFindings()
  package var showsKeys = false
  package var separatesAccessKeys = false
  /// The options that a replay needs, besides its case and the command.
  package var replayOptions: [String] = []

  package init(command: [String]) { self.command = command }
}

enum ExploreLimits {
  /// Of one case. Each keeps the versions of the items that it wrote.
  static let attemptsMax = 20_000
  static let versionBytesMax = 64 << 20
  /// A client that does not mark its attempts gets through after so many.
  static let failedAttemptsMax = 12
  static let pairsMax = 2_000
  /// A run with failures may take this long, and ten times as long as one without.
  static let graceSeconds = 10.0
}
