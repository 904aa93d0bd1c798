internal import Glibc
internal import Items
internal import OS
internal import System
internal import Topology

/// What a process keeps on its disk, and how full that disk is.
struct DiskUse: Equatable, Sendable {
  /// In the process's own folder.
  var dataBytes: UInt64
  var space: DiskSpace
  /// Because a node says that its log cannot grow, because a fault makes it so, or because so little is free that `up`
  /// would refuse to start there.
  var isFull: Bool

  init(dataBytes: UInt64, space: DiskSpace, isFull: Bool = false) {
    self.dataBytes = dataBytes
    self.space = space
    self.isFull = isFull || space.freeBytes < DataFolder.freeBytesMin
  }

  /// Nil where there is no such folder.
  init?(of folder: String, isFull: Bool) {
    guard let space = DiskSpace(of: folder) else { return nil }
    self.init(dataBytes: Self.bytes(in: folder), space: space, isFull: isFull)
  }

  /// Allocated, of all files. Those that go meanwhile do not count.
  private static func bytes(in path: String) -> UInt64 {
    var status = stat()
    guard lstat(path, &status) == 0 else { return 0 }
    let own = UInt64(clamping: status.st_blocks) * 512
    guard status.st_mode & S_IFMT == S_IFDIR else { return own }
    return Files.names(in: path).reduce(own) { $0 + bytes(in: "\(path)/\($1)") }
  }

  /// Of what can be used, rounded up as `df` does; 0…100.
  var percentFull: Int {
    let (used, free) = (Double(space.usedBytes), Double(space.freeBytes))
    return used + free > 0 ? Int((used / (used + free) * 100).rounded(.up)) : 0
  }

  var json: JSONValue {
    .members([
      "dataBytes": .integer(dataBytes), "freeBytes": .integer(space.freeBytes), "sizeBytes": .integer(space.sizeBytes),
      "full": .bool(isFull),
    ])
  }

  /// `1.2 GB`: three digits at most.
  static func text(_ bytes: UInt64) -> String {
    var (value, unit) = (Double(bytes), 0)
    let units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"]
    while value >= 999.5, unit < units.count - 1 { (value, unit) = (value / 1_000, unit + 1) }
    let hasFraction = unit > 0 && value < 9.95
    return hasFraction ? "\((value * 10).rounded() / 10) \(units[unit])" : "\(Int(value.rounded())) \(units[unit])"
  }
}
