internal import Environment
internal import OS
internal import ObjectStores
internal import Restoring
internal import Settings
internal import Topology

/// A restore that has begun to change the cluster, and has not ended. Calls block.
///
/// The archive remembers it, because the half-restored tables are the newest there.
struct UnfinishedRestore: Codable, Sendable {
  /// Each is an object under `cluster/restore/`.
  enum Step: String, Codable, CaseIterable {
    /// The nodes are being emptied. A repeated restore begins anew.
    case emptying
    /// The new nodes serve. A repeated restore keeps them, because clients may have written.
    case filling

    fileprivate var name: String { "cluster/restore/\(rawValue)" }
  }

  var format = 1
  var step: Step
  /// Of `--time`.
  var timeMs: Int?
  /// Whether it restores PostgreSQL. A repeated restore finds that database, and must still bind its mirror.
  var hasPostgres: Bool

  static func find(in store: any ObjectStore) throws -> UnfinishedRestore? {
    let names = try store.list(prefix: "cluster/restore/", after: nil, limit: Step.allCases.count).map(\.name)
    guard let step = Step.allCases.first(where: { names.contains($0.name) }) else { return nil }
    guard let found = try? JSONCoding.decode(Self.self, from: try store.get(step.name)), found.format == 1 else {
      throw CommandError("\(step.name) cannot be read with this master key and release")
    }
    return found
  }

  /// The object of this step replaces that of the other one.
  func note(for regions: [String], _ topology: Topology, in folder: DataFolder) throws {
    try Files.replace(folder.restoreMarkPath, with: "")
    for store in Self.stores(of: regions, topology, in: folder) {
      try store.delete(step.name)
      try store.put(step.name, Array(JSONCoding.encode(self).utf8))
      for other in Step.allCases where other != step { try store.delete(other.name) }
    }
  }

  static func end(for regions: [String], _ topology: Topology, in folder: DataFolder) throws {
    for store in stores(of: regions, topology, in: folder) {
      for step in Step.allCases where try !store.list(prefix: step.name, after: nil, limit: 1).isEmpty {
        try store.delete(step.name)
      }
    }
    try Files.removeTree(folder.restoreMarkPath)
  }

  /// The flag that names its time. Empty without one.
  var timeFlag: String { timeMs.map { " --time \(BackupTime(milliseconds: $0).exact)" } ?? "" }

  /// They are not fenced, because the archive has no owner while a restore gives the cluster its new id.
  private static func stores(of regions: [String], _ topology: Topology, in folder: DataFolder) -> [any ObjectStore] {
    regions.compactMap { topology.archive(of: $0, in: folder) }.map { openArchive($0.claimed(by: nil)) }
  }
}
