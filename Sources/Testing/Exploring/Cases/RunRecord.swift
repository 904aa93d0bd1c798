internal import CallAnalysis
internal import Items
internal import OS

struct ItemName: Hashable, Sendable {
  var table: String
  var key: JSONValue
  /// Empty unless access keys have separate tables.
  var accessKey = ""
}

/// Two versions of an item, as the API writes them. Nil: there is no such item.
struct VersionChange: Sendable {
  var item: ItemName
  var old: JSONValue?
  var new: JSONValue?

  var attributes: [String] {
    let differing = Set(old?.fields ?? []).symmetricDifference(new?.fields ?? [])
    return Set(differing.map { String(decoding: $0.name, as: UTF8.self) }).sorted()
  }
}

/// One request of the application, and what came of it.
struct Attempt: Sendable {
  var call: CallName
  /// Equal for similar calls.
  var group = ""
  /// Which start of the command sent it, from 0.
  var process = 0
  var kind: CallKind
  var tables: [String]
  /// Empty for a range.
  var items: [ItemName] = []
  var isRetry = false
  var isEventual = false
  /// The failures that its sender wants no case for, as at a read with which a test checks the data.
  var spared: [FailureKind] = []
  /// The text of its conditions, and the names that its placeholders stand for. Empty without a condition.
  var condition = ""
  /// The attributes that its conditions ask to equal a value.
  var pinned: Set<String> = []
  var hasRequestToken = false
  /// Of each part, without values.
  var expressions: [String] = []
  /// The file and line that made the call, if the client tells.
  var source: String?
  /// Nil for a call of DynamoDB.
  var mocked: MockedCall?
  var failure: FailureKind?
  /// The name of the cluster's error.
  var error: String?
  /// The names and the message of that error, by which it is known in the command's output.
  var errorTexts: [String] = []
  /// The hashes of the words that tell the items of a page or a batch apart.
  var itemMarks: [Int] = []
  /// A write's answer held the item.
  var showsItem = false
  /// The cluster answered with stream records.
  var hasRecords = false
  /// It is no request, but a batch for a stream handler.
  var delivery: HandlerCall?
  var changes: [VersionChange] = []
  /// When it was answered, in seconds since 1970.
  var time = 0.0
  /// Equal for equal requests.
  var digest = 0
  var page: ResultPage?
  /// Only at the first call of a start that meets such an item in its table.
  var expiry: ItemExpiry?
  /// It came while another call was unanswered.
  var isConcurrent = false
  /// How many attempts took effect while it was held back.
  var overtakenBy = 0

  static let failedCondition = "ConditionalCheckFailed"

  var isConditional: Bool { !condition.isEmpty }
  var hasFailedCondition: Bool { error == Self.failedCondition }
  var hasWritten: Bool { kind == .write && error == nil }
  /// Of items and of objects.
  var allChanges: [VersionChange] { changes + (mocked?.changes ?? []) }
  var allItems: [ItemName] { items + (mocked?.objects ?? []) }

  func covers(_ item: ItemName) -> Bool { items.isEmpty ? tables.contains(item.table) : items.contains(item) }
  func hasSeen(_ item: ItemName) -> Bool { (showsItem || kind == .read && error == nil) && covers(item) }
  func competes(with other: Attempt) -> Bool {
    !changes.isEmpty && call != other.call && (group == other.group || other.items.contains(where: covers))
  }
  func change(of item: ItemName) -> VersionChange? { changes.first { $0.item == item } }
}

struct CommandResult: Sendable {
  var end: CommandEnd
  /// The end of what it printed.
  var output = ""
  var seconds = 0.0
  /// What its calls show by themselves.
  var findings: [ApplicationFinding] = []
  /// Its standard output or its response, without logs. Nil if it has none to compare.
  var answer: String?
  /// Of a response.
  var status: Int?
  /// The time that was let pass before it started.
  var secondsPassed = 0.0
  /// That time was all of `--lease`, and not just a short wait.
  var hasWaitedOutLease = false
  /// Gantry has removed a lock before it started.
  var followsUnlocking = false
}

/// Everything that happened in one case.
struct RunRecord: Sendable {
  var failures = FailureCase()
  /// In the order in which they took effect.
  var attempts: [Attempt] = []
  var processes: [CommandResult] = []
  /// The starts without failures that show whether the work still succeeds, and their calls.
  var followUps: [CommandResult] = []
  var followUpAttempts: [Attempt] = []
  /// What was stored after each start or pair of copies, follow-ups included. Empty unless S3 is used.
  var remains: [Remains] = []
  /// Time had to pass for its failure, and could not.
  var hasLackedTime = false
  /// The runs of `afterwards`.
  var checks: [CommandResult] = []
  /// How many starts exited with 0 while the child of a closed shard was unread.
  var startsWithoutChild = 0
  /// The services whose calls were refused, because they have no mock.
  var unmocked: Set<String> = []
  var counterparts: [RunRecord] = []
  /// The time of the case, without that of the user's commands.
  var ownSeconds = 0.0
  /// By how many seconds the program's clock was ahead during the whole run.
  var clockShift = 0.0

  var longestSeconds: Double { processes.map(\.seconds).max() ?? 0 }
  var hasSucceeded: Bool { processes.allSatisfy(\.end.isSuccess) }
  /// An earlier start may have waited for a lease that has ended since.
  var hasTimedOut: Bool { processes.suffix(failures.hasTwoCopies ? 2 : 1).contains { $0.end == .timedOut } }
  var hasMetFailures: Bool { failures.steps.allSatisfy { step in struck.contains { $0.call == step.call } } }
  var lastDelivery: HandlerCall? { attempts.last { $0.delivery != nil }?.delivery }
  var hasDeliveries: Bool { lastDelivery != nil }
  var struck: [Attempt] { attempts.filter { $0.failure != nil && !$0.isRetry } }
  var changes: [VersionChange] { attempts.flatMap(\.changes) }
  var hasReadOldData: Bool { struck.contains { $0.failure == .staleRead } }
  /// A worker that polls may leave what it has not seen to its next run.
  var hasReadOldRange: Bool { struck.contains { $0.failure == .staleRead && $0.items.isEmpty } }
  /// Negative if it has deleted more than it has created.
  var addedItems: Int { changes.count { $0.old == nil } - changes.count { $0.new == nil } }

  func attempts(of process: Int) -> [Attempt] { attempts.filter { $0.process == process } }

  /// The part before the command started a second time.
  var firstProcess: RunRecord { starts(1) }

  func starts(_ count: Int) -> RunRecord {
    RunRecord(
      failures: failures, attempts: attempts.filter { $0.process < count }, processes: Array(processes.prefix(count)))
  }

  /// With the follow-ups as further starts.
  var continued: RunRecord {
    var whole = self
    whole.attempts += exchange(&whole.followUpAttempts, with: [])
    whole.processes += exchange(&whole.followUps, with: [])
    return whole
  }
}
