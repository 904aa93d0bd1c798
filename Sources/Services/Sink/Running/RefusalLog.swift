internal import Logging
internal import Synchronization

/// Tells a sink's log why records became dead letters: each reason at once when it is new, and later how many more
/// records had it. So a mapping that fits no item of a large table does not fill the disk.
final class RefusalLog: Sendable {
  /// Beyond it new reasons are counted as one.
  static let reasonsMax = 100
  private static let others = DeadLetterReason(table: nil, reason: "other reasons")

  private let logger: Logger
  /// The reasons that were told, and how many records had each since.
  private let told = Mutex<[DeadLetterReason: Int]>([:])

  init(_ logger: Logger) { self.logger = logger }

  func note(_ refusals: [DeadLetterReason: Int]) {
    guard !refusals.isEmpty else { return }
    let new = told.withLock { told -> [DeadLetterReason: Int] in
      var new: [DeadLetterReason: Int] = [:]
      for (refusal, count) in refusals {
        let key = told[refusal] == nil && told.count >= Self.reasonsMax ? Self.others : refusal
        if let before = told[key], new[key] == nil {
          told[key] = before + count
        } else {
          told[key] = 0
          new[key, default: 0] += count
        }
      }
      return new
    }
    tell(new)
  }

  /// Tells what was only counted. A reason that did not come back since the last time is forgotten, and new when it does.
  func tellRest() {
    let rest = told.withLock { told -> [DeadLetterReason: Int] in
      let rest = told.filter { $0.value > 0 }
      told = rest.mapValues { _ in 0 }
      return rest
    }
    tell(rest)
  }

  private func tell(_ refusals: [DeadLetterReason: Int]) {
    for (refusal, count) in refusals.sorted(by: { $0.key.reason < $1.key.reason }) {
      var metadata: Logger.Metadata = ["records": "\(count)", "reason": "\(refusal.reason)"]
      metadata["table"] = refusal.table.map { "\($0)" }
      let isAudit: Bool = refusal.table == AuditTable.name
      logger.warning(
        isAudit ? "status changes are missing in the audit table" : "records were set aside in gantry_dead_letters",
        metadata: metadata)
    }
  }
}
