internal import Client
internal import DocumentKit
internal import Items
internal import OS
internal import Records
internal import Restoring
internal import Settings
internal import Streams
internal import Topology

/// The places that an erasure does not change. It lists them without looking for the patient there.
struct LastingCopies {
  private static let dayMs = 86_400_000
  /// The longest period of recovery. Documents' bytes and PostgreSQL's backups stay no longer.
  private static let archiveDays = 35

  private let department: LocalDepartment

  private var folder: DataFolder { department.folder }

  init(_ department: LocalDepartment) { self.department = department }

  func list() async throws -> ErasureOutcome {
    var outcome = ErasureOutcome()
    try addNodes(to: &outcome)
    try await addBackups(to: &outcome)
    outcome.keep(
      "the ids of the charts, studies and files, in the list that restores repeat", in: "erasures",
      until: "you delete the archive and the cluster")
    outcome.keep(
      "the patient's id and keys, and record numbers in the entries for images", in: "audit",
      until: "gantry audit prune deletes them",
      names: department.processes("coordinator").map { folder.auditPath(of: $0.name) }.filter(Files.exists))
    let aside = department.cluster.processes.map { folder.folder(of: $0.name) }.flatMap { own in
      Files.names(in: own).filter { $0.hasPrefix("data.") }.map { "\(own)/\($0)" }
    }
    outcome.keep(
      "data that a restore or a failover has set aside", in: "discarded", until: "you delete it", names: aside)
    outcome.keep(
      "what you have made: exports, restored tables, uploads, SQL tables, and what triggers, Kinesis and other readers got",
      in: "elsewhere", until: "you delete it")
    return outcome
  }

  private func addNodes(to outcome: inout ErasureOutcome) throws {
    let nodes = department.cluster.regions.first?.nodes ?? []
    let retentionMs = nodes.compactMap {
      try? NodeSettings.load(path: folder.settingsPath(of: $0.name), insecureListen: true).tuning.streamRetentionMs
    }.max()
    let expiry = EpochTime.text(ms: EpochTime.nowMs + (retentionMs ?? NodeTuning().streamRetentionMs))
    outcome.keep("the chart's changes, in the stream of \(department.table.name)", in: "streams", until: expiry)
    outcome.keep(
      "deleted items and stream records, in the nodes' files", in: "nodes",
      until: "you run this after \(expiry): \(folder.command("compact"))",
      names: nodes.map { $0.dataDir.isEmpty ? $0.name : $0.dataDir })
  }

  private func addBackups(to outcome: inout ErasureOutcome) async throws {
    let places = folder.archives + folder.documents.compactMap(\.settings.archive)
    guard !places.isEmpty else { return }
    outcome.keep(
      "earlier states of tables, documents, images and PostgreSQL. Gantry's restores repeat the erasure", in: "archive",
      until:
        "about \(EpochTime.text(ms: EpochTime.nowMs + Self.archiveDays * Self.dayMs)), or while a backup needs them",
      names: Set(places.map(\.description)))
    let backups = try await BackupClient(department.service.client) { _ in }.backups(of: nil)
    outcome.keep(
      "backups, which may have the patient", in: "backups", until: "you delete them", names: backups.map(\.arn))
  }
}
