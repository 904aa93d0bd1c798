import Node
import SimulatedDisk

extension SimulatedDisk {
  /// What a disk without a limit has free. It is little enough that nodes measure often, and so notice a limit soon.
  private static let unlimitedFreeBytes: UInt64 = 1 << 30

  /// What a node finds when it measures this disk.
  var space: FileSystemSpace {
    let used = bytesUsed
    let size = bytesLimit ?? used + Self.unlimitedFreeBytes
    return FileSystemSpace(sizeBytes: size, freeBytes: size - min(used, size))
  }
}
