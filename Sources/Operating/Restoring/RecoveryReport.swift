package import Items
package import Topology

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
    + "A table made by a restore or an import starts with neither, unless the topology has 'backup: true'."

  private let recovery: TableRecovery
  var tables: [Table] = []
  var omitted: [OmittedTable] = []
  /// Users and roles, as `user/NAME` and `role/NAME`.
  var users: [String] = []
  var keptUsers: [String] = []
  /// A sentence for each thing that did not come back as it was.
  package var missing: [String] = []
  var silentRegions: [String] = []
  var backups: Int = 0
  var damagedBackups: [String] = []
  /// Nil unless the cluster is local.
  package var endpoint: String?
  /// A line for each service that clients connect to.
  package var addresses: [String] = []
  package var isTrial = false
  /// What has not started, such as the sink.
  package var warning: String?
  /// Why the documents are not all back.
  package var documentFailure: String?
  /// The JSON of the `gantry cluster check --repair` that ended the restore.
  package var check: JSONValue?
  /// A line for each store beside the tables.
  package var stores: [StoreOutcome] = []
  /// Users are missing for another reason than their key ring.
  var hasLostUsers = false
  private var lackedTables: String?

  init(of recovery: TableRecovery) { self.recovery = recovery }

  package func has(_ table: String) -> Bool { tables.contains { $0.copy.table == table } }

  package func restoredTimeMs(of table: String) -> Int? {
    tables.first { $0.copy.table == table && $0.isRestored }?.copy.latest.milliseconds
  }

  package var hasNewTables: Bool { tables.contains { $0.isRestored || $0.refillSource != nil } }

  /// The moment whose items the table's new stream follows. Nil if the table was kept.
  package func streamStartMs(of table: String) -> Int? {
    let isRefilled = tables.contains { $0.copy.table == table && $0.refillSource != nil }
    return restoredTimeMs(of: table) ?? (isRefilled ? BackupTime.now.milliseconds : nil)
  }

  /// The `TableId` that a restored table had in each region when it was archived.
  package func formerIDs(of table: String) -> [String] {
    guard let copy = tables.first(where: { $0.copy.table == table && $0.isRestored })?.copy else { return [] }
    return copy.replicaIDs + [copy.tableID].compactMap { $0 }
  }

  /// Makes a printed command reach this cluster.
  func addressed(_ command: String) -> String { command + recovery.dataFlag }

  private func reason(for table: OmittedTable) -> String {
    table.endsWithCommand ? addressed(table.reason) : table.reason
  }

  mutating func miss(_ names: [String], in region: String? = nil, _ what: String) {
    if !names.isEmpty { missing.append("\(names.joined(separator: ", "))\(region.map { " in \($0)" } ?? ""): \(what)") }
  }

  package mutating func warn(_ line: String) { warning = warning.map { "\($0)\n\(line)" } ?? line }

  /// - Parameter expectsUsers: whether the backup has promised them.
  package mutating func add(_ outcomes: [StoreOutcome], expectsUsers: Bool) {
    if expectsUsers, hasLostUsers, let index = stores.firstIndex(where: { $0.store == "users" }) {
      stores[index].status = .failed
    }
    stores = stores.filter { known in !outcomes.contains { $0.store == known.store } } + outcomes
  }

  /// Notes tables that the sink or a service needs.
  package mutating func lack(_ names: [String], advice: String, catalogue: String?) {
    lackedTables = advice
    guard let catalogue, names.contains(catalogue), !has(catalogue) else { return }
    documentFailure =
      "the documents are NOT restored: the archive lacks their catalogue \(catalogue). It needs 'backup: true'"
  }

  /// With the tables first. Their time is that of the oldest one.
  package var allStores: [StoreOutcome] {
    let timeMs = tables.filter(\.isRestored).map(\.copy.latest.milliseconds).min()
    let status: StoreOutcome.Status =
      tableFailure != nil ? .failed : tables.allSatisfy { $0.outcome == .exists } ? .kept : .restored
    return [StoreOutcome("tables", status, tableFailure ?? "", timeMs: status == .restored ? timeMs : nil)] + stores
  }

  /// Why the command fails; nil if it does not.
  package var failure: String? {
    let failed = stores.filter { $0.status == .failed }.map { "\($0.store): \($0.detail)" }
    return documentFailure ?? tableFailure ?? (failed.isEmpty ? nil : failed.joined(separator: "\n"))
  }

  package var tableFailure: String? {
    if !silentRegions.isEmpty {
      return "global tables may be missing; repeat the command when the tables of these regions can be listed: "
        + silentRegions.joined(separator: ", ")
    }
    let failed: [String] = tables.filter { $0.failure != nil }.map(\.copy.table)
    if !failed.isEmpty { return "not restored: \(failed.joined(separator: ", "))" }
    if tables.isEmpty, omitted.contains(where: { $0.reason == OmittedTable.onlyLater }) {
      return "no table can be restored to that time; repeat the command with a later --time, or without it"
    }
    if let lackedTables { return lackedTables }
    guard tables.isEmpty, backups == 0, !recovery.hadNoTables else { return nil }
    return omitted.isEmpty
      ? "the archive holds no table and no backup; check the setting `archive`" : "no table can be restored"
  }

  package var text: String {
    var lines: [String] = tables.map(\.line)
    lines += omitted.map { "\($0.table) in \($0.region): NOT restored: \(reason(for: $0))" }
    if !users.isEmpty { lines.append("Restored with their keys and policies: \(users.joined(separator: ", ")).") }
    if !keptUsers.isEmpty {
      lines.append("These exist, and keep their present policies: \(keptUsers.joined(separator: ", ")).")
    }
    lines += missing
    if tables.contains(where: { $0.isRestored && !$0.copy.isBackup }) {
      let command = addressed("gantry backup restore --table NAME --time TIME --to NEW")
      lines.append("Times before the loss stay restorable: \(command)")
    }
    lines.append("Backups listed: \(backups).")
    lines += damagedBackups.map { "The backup \($0) is damaged and is not listed." }
    if !recovery.wasBackedUp { lines.append(Self.note) }
    lines += allStores.map(\.line)
    lines += addresses
    if let warning { lines.append(warning) }
    if isTrial { lines.append("Note: \(DataFolder.trialNotice).") }
    if let endpoint { lines.append("The cluster is up at \(endpoint)") }
    return lines.joined(separator: "\n")
  }

  package var json: String {
    JSONValue.members([
      "endpoint": .text(endpoint), "tables": .array(tables.map(\.value)), "backups": .integer(backups),
      "damagedBackups": .array(damagedBackups.map { .text($0) }), "warning": .text(warning),
      "notRestored": .array(
        omitted.map {
          .members(["table": .text($0.table), "region": .text($0.region), "reason": .text(reason(for: $0))])
        }),
      "documentFailure": .text(documentFailure), "trial": .bool(isTrial), "stores": .array(allStores.map(\.json)),
      "check": check ?? .null,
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
