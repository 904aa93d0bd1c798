internal import Items

/// What `gantry cluster restore` has brought back.
package struct RecoveryReport: BackupReport {
  enum Outcome: Equatable, Sendable {
    case restored(items: Int)
    case exists
    case failed(String)
  }

  struct Table: Sendable {
    var copy: ArchivedCopy
    var outcome: Outcome
  }

  private static let note: String =
    "A table that had neither point-in-time recovery nor a backup of its own is NOT restored, and the archive cannot "
    + "name it. A table made by a restore or an import starts with neither."

  var tables: [Table] = []
  var omitted: [OmittedTable] = []
  var backups: Int = 0
  var damagedBackups: [String] = []
  /// Nil unless the cluster is local.
  var endpoint: String?
  /// What has not started, such as the sink.
  var warning: String?

  /// Why the command fails; nil if it does not.
  package var failure: String? {
    let failed: [String] = tables.filter { $0.failure != nil }.map(\.copy.table)
    if !failed.isEmpty { return "not restored: \(failed.joined(separator: ", "))" }
    if tables.isEmpty, omitted.contains(where: { $0.reason == OmittedTable.onlyLater }) {
      return "no table can be restored to that time; repeat the command with a later --time, or without it"
    }
    guard tables.isEmpty, backups == 0 else { return nil }
    return omitted.isEmpty
      ? "the archive holds no table and no backup; check the setting `archive`" : "no table can be restored"
  }

  package var text: String {
    var lines: [String] = tables.map(\.line)
    lines += omitted.map { "\($0.table) in \($0.region): NOT restored: \($0.reason)" }
    lines.append("Backups listed: \(backups).")
    lines += damagedBackups.map { "The backup \($0) is damaged and is not listed." }
    lines.append(Self.note)
    if let warning { lines.append(warning) }
    if let endpoint { lines.append("The cluster is up at \(endpoint)") }
    return lines.joined(separator: "\n")
  }

  package var json: String {
    JSONValue.members([
      "endpoint": .text(endpoint), "tables": .array(tables.map(\.value)), "backups": .integer(backups),
      "damagedBackups": .array(damagedBackups.map { .text($0) }), "warning": .text(warning),
      "notRestored": .array(
        omitted.map { .members(["table": .text($0.table), "region": .text($0.region), "reason": .text($0.reason)]) }),
      "note": .text(Self.note),
    ]).indented
  }
}

extension RecoveryReport.Table {
  fileprivate var failure: String? { if case .failed(let reason) = outcome { reason } else { nil } }

  fileprivate var line: String {
    let name: String = "\(copy.table) in \(copy.region)"
    switch outcome {
    case .exists: return "\(name): exists, and is left as it is"
    case .failed(let reason): return "\(name): FAILED: \(reason)"
    case .restored(let items):
      return "\(name): \(items) items as of \(copy.latest)" + (copy.isBackup ? ", from its newest backup" : "")
        + (copy.isMasked ? "; it lacks what a residency rule withholds from this region" : "")
    }
  }

  fileprivate var value: JSONValue {
    let (status, items): (String, Int?) =
      switch outcome {
      case .restored(let items): ("restored", items)
      case .exists: ("exists", nil)
      case .failed: ("failed", nil)
      }
    return .members([
      "table": .text(copy.table), "region": .text(copy.region), "status": .text(status), "items": .integer(items),
      "time": .text(copy.latest.description), "source": .text(copy.isBackup ? "backup" : "recovery"),
      "masked": .bool(copy.isMasked), "failure": .text(failure),
    ])
  }
}
