package import CallAnalysis
package import Environment
package import Topology

/// What the user asked to explore.
package struct ExplorePlan: Sendable {
  /// The program and its arguments.
  package var command: [String]
  /// Nil unless the command keeps running.
  package var service: ServicePlan?
  /// Each case starts with these.
  package var tables = StartingTables()
  /// Lines for the shell.
  package var before: String?
  package var afterwards: String?
  /// No case begins after this time.
  package var budget: Span?
  /// Each failure is tried at all similar calls, and no case stands for another.
  package var requiresAll = false
  /// How many cases run side by side.
  package var jobs = 1
  /// Of the endpoint. Nil takes a free one.
  package var port: Int?
  package var lease = LeaseTime()
  /// How long a late answer takes.
  package var lateness = Span.seconds(2)
  package var triesPairs = true
  package var kinds = FailureKind.allCases
  package var stopsAtFirst = false
  /// The socket of the pytest plugin's worker. It does the work, and `command` only names it in reports.
  package var worker: String?
  /// The work makes its own data, so a case never starts it a second time.
  package var startsOnce = false
  /// The only case to run.
  package var replay: FailureCase?
  package var accepted = AcceptedFindings()
  /// The attributes, and the words of answers, that are not compared.
  package var ignored: Set<String> = []
  package var showsKeys = false
  package var showsValues = false
  package var mocks = Mocks()
  package var separatesAccessKeys = false
  /// The options that a replay needs, besides its case and the command.
  package var replayOptions: [String] = []

  package init(command: [String]) { self.command = command }

  /// Whether two pieces of work that run at once call the same address.
  var sharesEndpoint: Bool { port != nil || service != nil }
  var isTrigger: Bool { command[0].split(separator: "/").last == "gantry" && command.dropFirst().first == "trigger" }
  var works: [WorkChoice] { service?.works ?? [WorkChoice()] }
  package var hasWorkOfReplay: Bool { replay.map { works.contains($0.work) } ?? true }
  /// For a command whose usual time is not known.
  var firstTimeout: Span { max(budget ?? .zero, .seconds(120)) }
  var pairsMax: Int { budget == nil ? ExploreLimits.pairsWithoutBudgetMax : ExploreLimits.pairsMax }

  /// False for a request that others follow.
  func isLast(_ work: WorkChoice) -> Bool { work.isMixed || work.requests.first == service?.requests.count }
}

enum ExploreLimits {
  /// Of one case. Each keeps the versions of the items that it wrote.
  static let attemptsMax = 20_000
  static let versionBytesMax = 64 << 20
  /// For each call of an SDK. By default boto3 takes 25 s to give up.
  static let askedAttempts = 2
  /// A client that does not mark its attempts gets through after so many.
  static let failedAttemptsMax = 12
  /// One more than the usual three retries get over. Growing pauses make further ones slow.
  static let slowBatchesMax = 4
  /// A case whose only flaw is another value must show it so many further times.
  static let repeatsForProof = 3
  static let pairsMax = 2_000
  /// A number and not a time, so that a slow machine comes to the same verdict.
  static let pairsWithoutBudgetMax = 100
  /// Runs that have ended, and wait for an earlier case to be judged.
  static let waitingRunsMax = 32
  /// A run with failures may take this long, and ten times as long as one without.
  static let graceSeconds = 10.0
}
