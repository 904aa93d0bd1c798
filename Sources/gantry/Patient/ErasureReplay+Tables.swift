internal import Admin
internal import Client
internal import DocumentKit
internal import OS
internal import Records
internal import Restoring
internal import Topology

/// The restores that bring back single tables, or that have no cluster's folder.
extension ErasureReplay {
  /// Comes before `gantry backup restore`. Only its service can erase a patient from a catalogue, and none works on a copy.
  static func requireErasable(_ table: String, from source: RestoreSource, in folder: DataFolder?) async throws {
    if case .table(_, at: nil) = source { return }
    guard let folder, let topology = folder.lastTopology else { return }
    let catalogues = topology.bucketOwners.map(\.table) + [topology.documents?.table].compactMap(\.self)
    guard catalogues.contains(source.tableName), !catalogues.contains(table) else { return }
    guard try await !entries(in: folder).isEmpty else { return }
    throw CommandError(
      "an earlier state of \(source.tableName) may show erased patients, and they cannot be erased from a copy; "
        + "nothing was changed. To look at that time, run: gantry cluster restore --trial --time TIME --from "
        + "\(ShellWord.quoted(folder.path)) --data NEW_FOLDER")
  }

  /// Follows `gantry backup restore`.
  ///
  /// - Parameter folder: nil for a restore at an endpoint.
  static func run(in table: String, restoredFrom source: RestoreSource, _ region: BackupClient, folder: DataFolder?)
    async throws
  {
    func tell(_ outcome: StoreOutcome?) throws {
      guard let outcome else { return }
      guard outcome.status != .failed else { throw CommandError("\(table) is restored, but \(outcome.detail)") }
      Terminal.note(outcome.line)
    }
    let isInUse = folder.map { isUsedByServices(table, in: $0) } ?? false
    if !isInUse || source.tableName != table {
      try tell(await run(in: table, copyOf: source.tableName, region, folder: folder))
    }
    if let folder, isInUse { try tell(await run(in: folder)) }
  }

  /// Repeats the erasures of one table in its copy. Nil if it has none.
  static func run(in copy: String, copyOf table: String, _ region: BackupClient, folder: DataFolder?) async
    -> StoreOutcome?
  {
    do {
      // A caller at an endpoint may have the right to restore a table, but not to read it.
      guard (try? await RecordTable(copy, region.client).looksLikeDepartment()) ?? (folder != nil) else { return nil }
      let all = if let folder { try await entries(in: folder) } else { try await entries(at: region) }
      let erasures = TableErasures(all, of: table)
      guard !erasures.entries.isEmpty else { return nil }
      return outcome(of: erasures.entries, erasedAgain: try await erasures.erase(in: copy, region.client))
    } catch {
      let command = folder?.eraseCommand ?? "gantry patient erase --data FOLDER"
      return StoreOutcome(
        store, .failed,
        "erased patients may be back: \(error). Delete the table, or run: \(command) --again --copy \(copy)")
    }
  }

  /// Follows `gantry cluster restore --endpoint`. Only the tables can be reached from here. Nil if no erasure is listed.
  ///
  /// - Parameter hasDocuments: whether the restore has brought back the catalogue of documents and images.
  static func run(at regions: [BackupClient], hasDocuments: Bool) async -> StoreOutcome? {
    var listed: [ErasureEntry] = []
    var patients: [String] = []
    do {
      for region in regions {
        let all = try await entries(at: region)
        listed += all
        for name in Set(all.map(\.table)).sorted() {
          let erasures = TableErasures(all, of: name)
          if hasDocuments {
            patients += try await erasures.begin(in: name, region.client).map(\.patient)
          } else {
            patients += try await erasures.erase(in: name, region.client)
          }
        }
      }
    } catch {
      return StoreOutcome(store, .failed, "erased patients may be back: \(error). Repeat this command")
    }
    guard hasDocuments, !patients.isEmpty else {
      return listed.isEmpty ? nil : outcome(of: listed, erasedAgain: patients)
    }
    return StoreOutcome(
      store, .failed,
      "erased patients are back (\(patients.joined(separator: ", "))), and only a local cluster can erase their "
        + "documents and images. In its folder, run: gantry patient erase --again. On several hosts, restore into empty "
        + "nodes again, without --time")
  }

  private static func entries(at region: BackupClient) async throws -> [ErasureEntry] {
    try await region.erasures().map { try ErasureEntry(bytes: $0) }
  }

  private static func isUsedByServices(_ table: String, in folder: DataFolder) -> Bool {
    folder.lastTopology?.neededTables.contains(table) == true
  }
}

extension RestoreSource {
  fileprivate var tableName: String {
    switch self {
    case .table(let name, _): name
    // The ARN ends in `table/NAME/backup/ID`.
    case .backup(let backup): backup.arn.split(separator: "/").dropFirst().first.map(String.init) ?? ""
    }
  }
}
