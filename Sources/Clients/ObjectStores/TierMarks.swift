internal import Environment
internal import Glibc
package import Settings
internal import System

/// Tells the folder of a tier of documents from another one at the same path, such as the mount point of its disk.
///
/// A sealed folder has the empty object `keys/archive-ID.mark`. A service that writes there keeps an empty file of that name
/// in its `marksFolder`. A key ring cannot serve as the mark, because a running service copies it into an empty folder.
package enum TierMarks {
  private static let suffix = ".mark"

  /// The paths of the marks in these folders that none of the stores has.
  package static func missing(from stores: [ArchiveSettings], notedIn directories: [String]) throws -> [String] {
    let present = try stores.flatMap { try names(in: openPlace(of: $0)) }
    return try directories.filter(RealDisk().exists).flatMap { directory in
      try RealDisk().list(directory).filter { $0.hasSuffix(suffix) && !present.contains($0) }.map {
        "\(directory)/\($0)"
      }
    }
  }

  /// Gives the store a mark if it has none, and notes its marks in a folder.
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
