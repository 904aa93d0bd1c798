public import Environment
internal import Glibc
internal import System

/// Objects as files. The folder is made at the first put.
///
/// A put writes and syncs a file without a name, and then links it to its own. A link never replaces a file.
/// Where the file system has no such files, a crash can leave one with a hidden name.
public final class FolderStore: Bucket {
  /// How the name of a file begins that is still being written.
  static let unfinishedMark: String = ".gantry-unfinished-"
  /// A delete removes folders that have become empty, also one that a put has just made.
  private static let putAttemptsMax: Int = 8

  /// `O_TMPFILE`.
  private static let withoutName = 0o20_000_000 | O_DIRECTORY

  private let path: String
  private let subfolder: [String]
  private let tidies: Bool
  private let mayCreate: @Sendable () -> Bool

  /// - Parameter under: a subfolder to keep to. Unlike `path`, it may not be a symbolic link.
  /// - Parameter tidies: whether a listing removes old unfinished files.
  /// - Parameter mayCreate: asked when a put finds no folder at `path`.
  public init(
    _ path: String, under: String? = nil, tidies: Bool = true, mayCreate: @escaping @Sendable () -> Bool = { true }
  ) {
    self.mayCreate = mayCreate
    self.tidies = tidies
    self.path = path
    subfolder = under.map { [$0] } ?? []
  }

  public func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    let parts: [String] = try ObjectName.parts(name)
    var attempts: Int = 0
    while true {
      do { return try put(bytes, as: parts.last!, in: try folder(parts.dropLast(), create: true)) } catch {
        attempts += 1
        guard error.kind == .notFound else { throw error }
        guard attempts < Self.putAttemptsMax else { throw ObjectStoreError(.refused, error.description) }
      }
    }
  }

  public func get(_ name: String) throws(ObjectStoreError) -> [UInt8] { try get(name, from: 0, count: Int.max) }

  public func get(_ name: String, tag: String? = nil, from offset: UInt64, count: Int) throws(ObjectStoreError)
    -> [UInt8]
  {
    let parts: [String] = try ObjectName.parts(name)
    let folder: OpenFolder = try folder(parts.dropLast(), create: false)
    let (file, place): (Int32, String) = (try folder.openEntry(parts.last!, O_RDONLY), "\(folder.path)/\(parts.last!)")
    defer { close(file) }
    var status: stat = stat()
    guard fstat(file, &status) == 0 else { throw .system("look at", place) }
    guard status.st_mode & S_IFMT == S_IFREG else { throw ObjectStoreError(.notFound, "\(place) is not a file") }
    let wanted: Int = min(count, max(0, Int(status.st_size) - Int(clamping: offset)))
    var bytes: [UInt8] = [UInt8](repeating: 0, count: wanted)
    var done: Int = 0
    while done < wanted {
      let read: Int = bytes.withUnsafeMutableBytes {
        pread(file, $0.baseAddress! + done, wanted - done, Int(offset) + done)
      }
      if read == 0 { break }
      guard read > 0 || errno == EINTR else { throw .system("read", place) }
      done += max(read, 0)
    }
    // The check comes last, because the file may be written during the read.
    guard fstat(file, &status) == 0 else { throw .system("look at", place) }
    guard tag == nil || tag == FolderListing.tag(of: status) else {
      throw ObjectStoreError(.notFound, "\(place) has changed")
    }
    bytes.removeLast(wanted - done)
    return bytes
  }

  public func list(prefix: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    var listing: FolderListing = FolderListing(prefix: prefix, after: after ?? "", limit: limit, tidies: tidies)
    let top: OpenFolder
    do { top = try folder([], create: false) } catch {
      guard error.kind == .notFound else { throw error }
      return []
    }
    try listing.add(top, named: "")
    return listing.objects
  }

  public func delete(_ name: String) throws(ObjectStoreError) {
    let parts: [String] = try ObjectName.parts(name)
    do throws(ObjectStoreError) {
      var folder: OpenFolder = try folder(parts.dropLast(), create: false)
      guard unlinkat(folder.descriptor, parts.last!, 0) == 0 else {
        throw .system("delete", "\(folder.path)/\(parts.last!)")
      }
      try folder.sync()
      for part: String in parts.dropLast().reversed() {
        guard let parent: OpenFolder = folder.parent, unlinkat(parent.descriptor, part, AT_REMOVEDIR) == 0 else {
          break
        }
        folder = parent
      }
    } catch {
      guard error.kind == .notFound else { throw error }
    }
  }

  private func folder(_ parts: ArraySlice<String>, create: Bool) throws(ObjectStoreError) -> OpenFolder {
    if create, access(path, F_OK) != 0 {
      guard mayCreate() else { throw ObjectStoreError(.unavailable, "\(path) is gone; is its disk mounted?") }
      do { try RealDisk().createDirectory(path) } catch { throw ObjectStoreError(.unavailable, error.description) }
    }
    var folder: OpenFolder = try OpenFolder(path)
    for part: String in subfolder + parts { folder = try OpenFolder(part, in: folder, create: create) }
    return folder
  }

  private func put(_ bytes: [UInt8], as name: String, in folder: OpenFolder) throws(ObjectStoreError) {
    let unfinished: String = Self.unfinishedMark + String(UInt64.random(in: .min ... .max), radix: 16)
    let place: String = "\(folder.path)/\(name)"
    let unnamed = try? folder.openEntry(".", O_WRONLY | Self.withoutName)
    let file = if let unnamed { unnamed } else { try folder.openEntry(unfinished, O_WRONLY | O_CREAT | O_EXCL) }
    defer {
      close(file)
      if unnamed == nil { unlinkat(folder.descriptor, unfinished, 0) }
    }
    var done: Int = 0
    while done < bytes.count {
      let written: Int = bytes.withUnsafeBytes { write(file, $0.baseAddress! + done, bytes.count - done) }
      guard written >= 0 || errno == EINTR else { throw .system("write", place) }
      done += max(written, 0)
    }
    guard fdatasync(file) == 0 else { throw .system("sync", place) }
    let (source, flags) = unnamed == nil ? (unfinished, 0) : ("/proc/self/fd/\(file)", AT_SYMLINK_FOLLOW)
    let isLinked = linkat(folder.descriptor, source, folder.descriptor, name, flags) == 0
    let failure: ObjectStoreError? = isLinked ? nil : .system("create", place)
    if let failure, failure.kind != .exists { throw failure }
    // The link has changed the file's own count of names.
    if unnamed != nil, fsync(file) != 0 { throw .system("sync", place) }
    // Another process may have made the name or a folder above it, and died before it synced them.
    for level: OpenFolder in sequence(first: folder, next: \.parent) { try level.sync() }
    if let failure { throw failure }
  }
}
