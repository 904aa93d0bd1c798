internal import Environment
internal import Load
internal import ReportKit
internal import Settings

/// What must be true after a drill; the raw values of ``Kind`` are the keys of its file.
public struct Expectation: Sendable, Equatable {
  public enum Kind: String, Sendable, CaseIterable {
    case lostAcknowledgedWrites = "lost_acknowledged_writes"
    case linearizable
    case serializable
    case lockedMsMax = "locked_ms_max"
    case transactionsAfterUpgrade = "transactions_after_upgrade"
    case messagesAppliedOnce = "messages_applied_once"
    case documentsIntact = "documents_intact"
    case lostInstances = "lost_instances"
    case studiesCountedOnce = "studies_counted_once"
    case chargedOnce = "charged_once"
    case journeysComplete = "journeys_complete"
    case bundlesAtomic = "bundles_atomic"
    case lostCommits = "lost_commits"
    case commitGapMsMax = "commit_gap_ms_max"
    case lookupsCorrect = "lookups_correct"
    case restoredEqual = "restored_equal"
    case lostMsMax = "lost_ms_max"
    case recoveryMsMax = "recovery_ms_max"
    case unavailableMsMax = "unavailable_ms_max"
    case errorsMax = "errors_max"
    case p99MsMax = "p99_ms_max"
    case convergedWithinSeconds = "converged_within_s"
    case sinkEqual = "sink_equal"
    case regionsEqual = "regions_equal"
    case replicatedMsMax = "replicated_ms_max"
    case streamComplete = "stream_complete"
    case streamOrdered = "stream_ordered"
    case electionsMax = "elections_max"
    case failedRequests = "failed_requests"
    case writeSlowdown = "write_slowdown"
    case leaderChanges = "leader_changes"
    case rebuiltWithinSeconds = "rebuilt_within_s"
    case assert

    /// It is asked for or it is not; there is no bound.
    var isFlag: Bool {
      [
        .linearizable, .sinkEqual, .regionsEqual, .streamComplete, .serializable, .transactionsAfterUpgrade,
        .messagesAppliedOnce, .restoredEqual, .documentsIntact, .lookupsCorrect, .studiesCountedOnce, .chargedOnce,
        .journeysComplete, .bundlesAtomic, .streamOrdered,
      ].contains(self)
    }
  }

  public var kind: Kind
  /// The bound; of a yes-or-no expectation 1 for yes.
  public var bound: Double
  /// The bound is a share of the operations, of 1.
  public var isShare: Bool
  /// Of the kind `assert`.
  var assertion: Assertion?
  /// The bound applies from this time after the first fault began. Nil for kinds that take no such time.
  var after: Span?

  public init(_ kind: Kind, _ bound: Double, isShare: Bool = false) {
    self.kind = kind
    self.bound = bound
    self.isShare = isShare
  }

  /// As in the file.
  public var text: String {
    if let assertion { return "\(kind.rawValue): \(assertion.text)" }
    if let after { return "\(kind.rawValue): {max: \(Decimals.shortest(bound, 3)), after: \(after.seconds)s}" }
    if kind.isFlag { return "\(kind.rawValue): true" }
    return "\(kind.rawValue): " + (isShare ? Decimals.shortest(bound * 100, 3) + "%" : Decimals.shortest(bound, 3))
  }

  /// What it asks for, in a sentence.
  var meaning: String { Self.keys.first { $0.name == kind.rawValue }?.meaning ?? "" }

  /// Every expectation with its unit and meaning, for the drill's file.
  static let keys = [
    SettingKey(
      Kind.lostAcknowledgedWrites.rawValue, .integer(unit: "writes", 0...Int.max), default: "not asked",
      "Maximum number of the ledger's acknowledged writes that are missing at the end."),
    SettingKey(
      Kind.linearizable.rawValue, .flag, default: "not asked",
      "The load's history is linearizable; for the workload registers."),
    SettingKey(
      Kind.serializable.rawValue, .flag, default: "not asked",
      "The load's history is serialisable, and all balances add up; for the workload transfer."),
    SettingKey(
      Kind.lockedMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "The longest time from a conflict on an account until a transaction finds it free; for the workload transfer."),
    SettingKey(
      Kind.transactionsAfterUpgrade.rawValue, .flag, default: "not asked",
      "Transactions are refused until every node runs a release that has them, and work afterwards."),
    SettingKey(
      Kind.messagesAppliedOnce.rawValue, .flag, default: "not asked",
      "Each of the load's HL7 messages is accepted, and counts once in the items, the audit and PostgreSQL."),
    SettingKey(
      Kind.documentsIntact.rawValue, .flag, default: "not asked",
      "Documents are written and moved beside the load. Each acknowledged one reads back byte for byte."),
    SettingKey(
      Kind.lostInstances.rawValue, .integer(unit: "instances", 0...Int.max), default: "not asked",
      "Studies are sent beside the load. At most so many acknowledged instances are missing or have other pixels."),
    SettingKey(
      Kind.studiesCountedOnce.rawValue, .flag, default: "not asked",
      "Each of these instances is listed once. PostgreSQL has each study with its order, and each dose event once."),
    SettingKey(
      Kind.chargedOnce.rawValue, .flag, default: "not asked",
      "Each of these exams has one row in billing_ledger, and one proposed charge if it had contrast."),
    SettingKey(
      Kind.journeysComplete.rawValue, .flag, default: "not asked",
      "These exams get reports, some corrected. FHIR has each patient, order, study, report, PDF and finding once."),
    SettingKey(
      Kind.bundlesAtomic.rawValue, .flag, default: "not asked",
      "FHIR transactions run beside the load. An acknowledged one is found whole, and any other whole or not at all."),
    SettingKey(
      Kind.lostCommits.rawValue, .integer(unit: "commits", 0...Int.max), default: "not asked",
      "Rows are committed by SQL beside the load. At most so many acknowledged ones are missing after failovers."),
    SettingKey(
      Kind.commitGapMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "The longest time in which PostgreSQL acknowledged none of these commits."),
    SettingKey(
      Kind.lookupsCorrect.rawValue, .flag, default: "not asked",
      "Patients are looked up on the board while Redis fails. Each answer is right, and comes within answer_within."),
    SettingKey(
      Kind.restoredEqual.rawValue, .flag, default: "not asked",
      "After mass-delete, lose-disks or lose-machine, the restored table equals one moment of a known history."),
    SettingKey(
      Kind.lostMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "Every store gets writes beside the load. The age of the oldest one that is gone after lose-machine."),
    SettingKey(
      Kind.recoveryMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "From that loss until the last of these stores acknowledges a write again."),
    SettingKey(
      Kind.unavailableMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "The longest time without a response for one key, for all reads or for all writes; for the workload "
        + "registers. Around a command: its longest wait for a good answer."),
    SettingKey(
      Kind.errorsMax.rawValue, .text("a number of operations such as 0, or a share of them such as 0.5%"),
      default: "not asked",
      "Operations that failed after all retries. Includes "
        + "those never sent or answered later than answer_within. Around a command: those that its SDK gave up."),
    SettingKey(
      Kind.p99MsMax.rawValue, .decimal(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "The 99th percentile latency of all scheduled operations, over the whole load. Around a command: of its calls."),
    SettingKey(
      Kind.convergedWithinSeconds.rawValue, .decimal(unit: "seconds", 0...3_600), default: "not asked",
      "From the last step of the timeline until every process is up, every shard led, and all replicas equal."),
    SettingKey(
      Kind.sinkEqual.rawValue, .flag, default: "not asked",
      "The mirror in PostgreSQL has caught up and equals its table; for topologies with a sink."),
    SettingKey(
      Kind.regionsEqual.rawValue, .flag, default: "not asked",
      "The load's tables and the ledger, which all regions write to, have a replica in each region and are equal."),
    SettingKey(
      Kind.replicatedMsMax.rawValue, .integer(unit: "milliseconds", 0...3_600_000), default: "not asked",
      "The longest time until a write was readable in another region, while the load runs."),
    SettingKey(
      Kind.streamComplete.rawValue, .flag, default: "not asked",
      "The ledger's stream, first read at the end, contains every acknowledged write."),
    SettingKey(
      Kind.streamOrdered.rawValue, .flag, default: "not asked",
      "Counters are raised beside the load. Their stream shows each step once and in order, from parent to child."),
    SettingKey(
      Kind.electionsMax.rawValue, .integer(unit: "elections", 0...Int.max), default: "not asked",
      "The number of leader elections, re-elections included; for topologies that do not balance leaders."),
    SettingKey(
      Kind.failedRequests.rawValue, .any("a limit such as {max: 0, after: 5s}"), default: "not asked",
      "Requests that fail, even if a retry succeeds. A slow success is no failure; for the workload registers."),
    SettingKey(
      Kind.writeSlowdown.rawValue, .any("a limit such as {max: 2, after: 10s}"), default: "not asked",
      "The slowest key's median write during the first fault, as a multiple of the median write before it; for the "
        + "workload registers."),
    SettingKey(
      Kind.leaderChanges.rawValue, .any("a limit such as {max: 0, after: 10s}"), default: "not asked",
      "Elections and handovers during the first fault, re-elections included."),
    SettingKey(
      Kind.rebuiltWithinSeconds.rawValue, .decimal(unit: "seconds", 0...86_400), default: "not asked",
      "From the first fault until every shard has all its replicas again, while the node is still down."),
    SettingKey(
      Kind.assert.rawValue, .texts("thresholds such as checkout.p99<50ms"), default: "not asked",
      "The load keeps these thresholds. They are written as for gantry load --assert."),
  ]
}
