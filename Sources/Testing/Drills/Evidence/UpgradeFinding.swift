internal import History
internal import Load
internal import ReportKit

/// What became of the transactions that were tried during an upgrade.
struct UpgradeFinding: Sendable, CustomStringConvertible {
  /// Which processes run this release.
  enum Stage: Sendable, Comparable {
    case noNode
    case someNodes
    case allNodes
    case allProcesses
  }

  struct Attempt: Sendable {
    var number: Int
    /// From the beginning of the watch.
    var sentSeconds: Double
    var stageWhenSent: Stage
    var stageWhenAnswered: Stage
    var outcome: RecordedTransaction.Outcome
    /// How many of its items were there at the end; nil if they could not be read.
    var itemsFound: Int?
  }

  /// Enough to lie in several shards nearly always.
  static let itemsOfAttempt: Int = 4
  /// How long the last process may take to start, and the cluster to notice it.
  static let settlingSeconds: Double = 5
  /// Fewer attempts at a stage prove nothing about it.
  static let attemptsMin: Int = 5

  /// In the order of sending.
  var attempts: [Attempt]

  private var upgradedAt: Double? { attempts.first { $0.stageWhenSent == .allProcesses }?.sentSeconds }
  private var committed: [Attempt] { attempts.filter { $0.outcome == .committed } }
  private var settled: [Attempt] {
    let start: Double = (upgradedAt ?? .infinity) + Self.settlingSeconds
    return attempts.filter { $0.sentSeconds >= start }
  }

  /// Attempts that committed while old and new nodes ran side by side.
  private var mixed: Int { committed.count { $0.stageWhenSent == .someNodes && $0.stageWhenAnswered == .someNodes } }

  var violation: String? {
    guard upgradedAt != nil else {
      return "the upgrade was never complete; \(committed.count) of \(attempts.count) transactions committed"
    }
    if let late: Attempt = settled.first(where: { $0.outcome != .committed }) {
      return "\(late.name) failed after the upgrade"
    }
    guard let wrong: Attempt = attempts.first(where: { !$0.isAtomic }) else { return nil }
    guard let found: Int = wrong.itemsFound else { return "the items of \(wrong.name) cannot be read in a transaction" }
    return "\(wrong.name) (\(wrong.outcome.rawValue)) left \(found) of its \(Self.itemsOfAttempt) items"
  }

  /// What a proof lacks.
  var gap: String? {
    if mixed < Self.attemptsMin { return "only \(mixed) transactions committed while old and new nodes ran" }
    return settled.count < Self.attemptsMin ? "only \(settled.count) transactions were tried after the upgrade" : nil
  }

  var description: String {
    "\(mixed) committed while old and new nodes ran; the upgrade was complete at "
      + "\(Decimals.fixed(upgradedAt ?? 0, 1)) s; \(committed.count) committed in all"
  }
}

extension UpgradeFinding.Attempt {
  fileprivate var name: String { "the transaction sent at \(Decimals.fixed(sentSeconds, 1)) s" }

  fileprivate var isAtomic: Bool {
    (itemsFound == 0 && outcome != .committed) || (itemsFound == UpgradeFinding.itemsOfAttempt && outcome != .aborted)
  }
}
