internal import Items

/// What `gantry cluster restore` has brought back.
package struct RecoveryReport: BackupReport {
  enum Outcome: Equatable, Sendable {
    case restored(items: Int)
    case refilled(from: String)
    case exists
    case failed(String)
  }

  struct Table: Sendable {
    var copy: ArchivedCopy
    var outcome: Outcome
  }

  private static let note: String =
    "A table that had neither point-in-time recovery nor a backup of its own is NOT restored. "
    + "A table made by a restore or an import starts with neither."

  var tables: [Table] = []
  var omitted: [OmittedTable] = []
  /// Users and roles, as `user/NAME` and `role/NAME`.
  var users: [String] = []
  var keptUsers: [String] = []
  /// A sentence for each thing that did not come back as it was.
  var missing: [String] = []
  var silentRegions: [String] = []
  var backups: Int = 0
  var damagedBackups: [String] = []
  /// Nil unless the cluster is local.
  package var endpoint: String?
  /// What has not started, such as the sink.
  package var warning: String?
  /// Why the documents are not all back.
  package var documentFailure: String?

  package func has(_ table: String) -> Bool { tables.contains { $0.copy.table == table } }

  mutating func miss(_ names: [String], in region: String? = nil, _ what: String) {
    if !names.isEmpty { missing.append("\(names.joined(separator: ", "))\(region.map { " in \($0)" } ?? ""): \(what)") }
  }

  /// Why the command fails; nil if it does not.
  package var failure: String? {
    if let documentFailure { return documentFailure }
    if !silentRegions.isEmpty {
      return "global tables may be missing; repeat the command when the tables of these regions can be listed: "
        + silentRegions.joined(separator: ", ")
    }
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
    if !users.isEmpty { lines.append("Restored with their keys and policies: \(users.joined(separator: ", ")).") }
    if !keptUsers.isEmpty {
      lines.append("These exist, and keep their present policies: \(keptUsers.joined(separator: ", ")).")
    }
    lines += missing
    if tables.contains(where: { $0.isRestored && !$0.copy.isBackup }) {
      lines.append("Times before the loss stay restorable: gantry backup restore --table NAME --time TIME --to NEW")
    }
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
      "documentFailure": .text(documentFailure),
      "note": .text(Self.note), "users": .array(users.map { .text($0) }), "missing": .array(missing.map { .text($0) }),
    ]).indented
  }
}

extension RecoveryReport.Table {
  var isRestored: Bool { if case .restored = outcome { true } else { false } }
  var refillSource: String? { if case .refilled(let region) = outcome { region } else { nil } }
  fileprivate var failure: String? { if case .failed(let reason) = outcome { reason } else { nil } }

  fileprivate var line: String {
    let name: String = "\(copy.table) in \(copy.region)"
    switch outcome {
    case .refilled(let source): return "\(name): refilled from \(source)"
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
      case .refilled: ("restored", nil)
      case .exists: ("exists", nil)
      case .failed: ("failed", nil)
      }
    return .members([
      "table": .text(copy.table), "region": .text(copy.region), "status": .text(status), "items": .integer(items),
      "time": .text(copy.latest.description),
      "source": .text(refillSource != nil ? "replica" : copy.isBackup ? "backup" : "recovery"),
      "masked": .bool(copy.isMasked), "failure": .text(failure),
    ])
  }
}
