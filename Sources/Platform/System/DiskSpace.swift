internal import Glibc

/// How full the file system is on which a path lies.
public struct DiskSpace: Equatable, Sendable {
  public var sizeBytes: UInt64
  public var usedBytes: UInt64
  /// What processes without privileges may still use: less than the rest where some is reserved.
  public var freeBytes: UInt64

  public init(sizeBytes: UInt64, usedBytes: UInt64, freeBytes: UInt64) {
    self.sizeBytes = sizeBytes
    self.usedBytes = usedBytes
    self.freeBytes = freeBytes
  }

  /// Nil where there is no such path.
  public init?(of path: String) {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else { return nil }
    let (blocks, free, available) = (UInt64(status.f_blocks), UInt64(status.f_bfree), UInt64(status.f_bavail))
    let unit = UInt64(status.f_frsize)
    sizeBytes = blocks &* unit
    usedBytes = (blocks - min(blocks, free)) &* unit
    freeBytes = available &* unit
  }
}
