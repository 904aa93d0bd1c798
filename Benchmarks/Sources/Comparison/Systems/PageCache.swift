internal import Glibc

/// Some machines drop idle files from the page cache. A system that waited for its turn would then be measured at the disk.
enum PageCache {
  /// Reads every file below the folder. Returns how many bytes that were. Files may vanish meanwhile.
  @discardableResult static func fill(from folder: String) -> Int {
    var buffer: [UInt8] = [UInt8](repeating: 0, count: 256 << 10)
    return Files.paths(below: folder).reduce(0) { $0 + readAll($1, into: &buffer) }
  }

  private static func readAll(_ path: String, into buffer: inout [UInt8]) -> Int {
    let descriptor: Int32 = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return 0 }
    defer { close(descriptor) }
    var total: Int = 0
    while case let count = read(descriptor, &buffer, buffer.count), count > 0 { total += count }
    return total
  }
}
