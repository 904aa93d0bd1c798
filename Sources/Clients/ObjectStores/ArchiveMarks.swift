internal import Environment
internal import Glibc
package import Settings
internal import System

/// Tells an archive's folder from another one at the same path, such as the mount point of its disk.
///
/// A sealed folder has the empty object `keys/archive-ID.mark`. A node that writes there keeps an empty file of that name in
/// its data directory. A key ring cannot serve as the mark, because a running node copies it into an empty folder.
package enum ArchiveMarks {
  private static let suffix = ".mark"

  /// The paths of the marks in these data directories that none of the archives has.
  package static func missing(from archives: [ArchiveSettings], notedIn directories: [String]) throws -> [String] {
    let present = try archives.flatMap { try names(in: openPlace(of: $0)) }
    return try directories.filter(RealDisk().exists).flatMap { directory in
      try RealDisk().list(directory).filter { $0.hasSuffix(suffix) && !present.contains($0) }.map {
        "\(directory)/\($0)"
      }
    }
  }

  /// Gives the store a mark if it has none, and notes its marks in a data directory.
  static func note(_ store: any ObjectStore, in directory: String) throws(ObjectStoreError) {
    if try names(in: store).isEmpty {
      try store.put("\(ArchiveKeys.prefix)archive-\(String(UInt64.random(in: 0 ... .max), radix: 16))\(suffix)", [])
    }
    let folder = try OpenFolder(directory)
    for name in try names(in: store) where access("\(directory)/\(name)", F_OK) != 0 {
      close(try folder.openEntry(name, O_WRONLY | O_CREAT))
      try folder.sync()
    }
  }

  private static func names(in store: any ObjectStore) throws(ObjectStoreError) -> [String] {
    var names: [String] = []
    try store.forEach(prefix: ArchiveKeys.prefix) { names.append(String($0.name.dropFirst(ArchiveKeys.prefix.count))) }
    return names.filter { $0.hasSuffix(suffix) && !$0.contains("/") }
  }
}
