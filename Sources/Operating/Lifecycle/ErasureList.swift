internal import Bytes
internal import Digests
internal import Environment
internal import OS
internal import ObjectStores
package import Settings
package import Topology

/// The erasures of patients, which every restore repeats. The list never expires, and all calls block.
///
/// The first region's archive keeps it for a lost machine. The cluster's folder keeps a copy for a new archive. An entry is
/// the object `cluster/erasures/DIGEST`, named after its bytes, so two lists are joined by copying objects.
package enum ErasureList {
  private static let prefix = "cluster/erasures/"
  private static let digestBytes = 16

  /// Returns when the archive has the entry.
  package static func add(_ entry: [UInt8], in folder: DataFolder) throws {
    if let settings = folder.firstArchive { try openArchive(settings).keep(name(of: entry), entry) }
    try copy(in: folder).keep(name(of: entry), entry)
  }

  /// Gives the archive the entries that only the folder has.
  package static func archive(in folder: DataFolder) throws {
    guard let settings = folder.firstArchive, Files.exists(folder.erasuresPath) else { return }
    try fill(openArchive(settings), from: copy(in: folder))
  }

  /// Joins the archive's list and the folder's, and returns all entries.
  package static func joined(in folder: DataFolder) throws -> [[UInt8]] {
    if let store = folder.firstArchive.map({ openArchive($0) }), try !names(in: store).isEmpty {
      try fill(copy(in: folder), from: store)
    }
    guard Files.exists(folder.erasuresPath) else { return [] }
    try archive(in: folder)
    return try entries(in: copy(in: folder))
  }

  /// Changes nothing.
  package static func entries(in archive: ArchiveSettings) throws -> [[UInt8]] { try entries(in: openArchive(archive)) }

  private static func entries(in store: any ObjectStore) throws -> [[UInt8]] {
    try names(in: store).map { try entry($0, in: store) }
  }

  private static func copy(in folder: DataFolder) throws -> any ObjectStore {
    try Files.makeFolder(folder.erasuresPath)
    return FolderStore(folder.erasuresPath)
  }

  private static func fill(_ target: any ObjectStore, from source: any ObjectStore) throws {
    for name in try Set(names(in: source)).subtracting(names(in: target)).sorted() {
      try target.keep(name, entry(name, in: source))
    }
  }

  private static func names(in store: any ObjectStore) throws -> [String] {
    var names: [String] = []
    try store.forEach(prefix: prefix) { names.append($0.name) }
    return names
  }

  private static func entry(_ object: String, in store: any ObjectStore) throws -> [UInt8] {
    let bytes = try store.get(object)
    guard name(of: bytes) == object else {
      throw CommandError(
        "\(object) is damaged. The archive has one copy and the cluster's erasures.d another: delete the damaged one")
    }
    return bytes
  }

  private static func name(of entry: [UInt8]) -> String {
    prefix + Array(SHA256.hash(entry).prefix(digestBytes)).hexadecimal
  }
}
