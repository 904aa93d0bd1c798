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
  /// The text of its conditions, and the names that its placeholders stand for. Empty without a condition.
  var condition = ""
  var failure: FailureKind?
  /// The name of the cluster's error.
  var error: String?
  /// A write's answer held the item.
  var showsItem = false
  /// The cluster answered with stream records.
  var hasRecords = false
  var changes: [VersionChange] = []
  /// When it was answered, in seconds since 1970.
  var time = 0.0

  static let failedCondition = "ConditionalCheckFailed"

  var isConditional: Bool { !condition.isEmpty }
  var hasFailedCondition: Bool { error == Self.failedCondition }
  var hasWritten: Bool { kind == .write && error == nil }

  func covers(_ item: ItemName) -> Bool { items.isEmpty ? tables.contains(item.table) : items.contains(item) }
  func hasSeen(_ item: ItemName) -> Bool { (showsItem || kind == .read && error == nil) && covers(item) }
  func change(of item: ItemName) -> VersionChange? { changes.first { $0.item == item } }
}

struct CommandResult: Sendable {
  var end: CommandEnd
  /// The end of what it printed.
  var output = ""
  var seconds = 0.0
  /// What its calls show by themselves.
  var findings: [ApplicationFinding] = []
}

/// Everything that happened in one case.
struct RunRecord: Sendable {
  var failures = FailureCase()
  /// In the order in which they took effect.
  var attempts: [Attempt] = []
  var processes: [CommandResult] = []
  /// The runs of `afterwards`.
  var checks: [CommandResult] = []
  /// How many starts exited with 0 while the child of a closed shard was unread.
  var startsWithoutChild = 0

  var hasSucceeded: Bool { processes.allSatisfy(\.end.isSuccess) }
  var hasTimedOut: Bool { processes.contains { $0.end == .timedOut } }
  var hasMetFailures: Bool { failures.steps.allSatisfy { step in struck.contains { $0.call == step.call } } }
  var struck: [Attempt] { attempts.filter { $0.failure != nil && !$0.isRetry } }
  var changes: [VersionChange] { attempts.flatMap(\.changes) }

  /// The part before the command started a second time.
  var firstProcess: RunRecord {
    RunRecord(failures: failures, attempts: attempts.filter { $0.process == 0 }, processes: Array(processes.prefix(1)))
  }
}
