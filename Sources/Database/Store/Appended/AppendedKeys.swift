/// Which rows are only ever appended: each is put once, behind all others of its strand, and they go from the strand's
/// front.
///
/// They lie in files of their own that are written from start to end and dropped whole (``AppendedWriter``), not in the
/// database: there each would be written twice, in pages that its neighbours share.
public struct AppendedKeys: Sendable {
  /// All keys that begin so.
  public let prefix: [UInt8]
  /// Keys that agree in so many first bytes belong to one strand.
  public let strandBytes: Int
  /// A file that has come to this size is followed by another.
  public var fileBytes: UInt64 = Self.fileSizes.upperBound
  /// While the files hold more than this, they grow to the largest size. So a backlog needs few open files.
  var smallFilesBytesMax = UInt64.max
  /// The numbers of new files lie this far apart. Packed files take the numbers in between (``AppendedPacking``).
  var numberStep: UInt64 = 1_000

  private static let fileSizes: ClosedRange<UInt64> = (4 << 20)...(64 << 20)
  private static let filesPerBound: UInt64 = 8

  public init(prefix: [UInt8], strandBytes: Int) {
    precondition(strandBytes >= prefix.count, "A strand lies among the keys that are appended.")
    self.prefix = prefix
    self.strandBytes = strandBytes
  }

  /// Sizes the files for strands that usually keep no more than `bytes` together. Space is freed a file at a time.
  public mutating func fitFiles(toBound bytes: UInt64) {
    fileBytes = min(max(bytes / Self.filesPerBound, Self.fileSizes.lowerBound), Self.fileSizes.upperBound)
    smallFilesBytesMax = 2 * Self.filesPerBound * fileBytes
  }

  /// The size at which the last of these files is followed by another.
  func fullBytes(ofLast files: [AppendedManifest.File]) -> UInt64 {
    files.reduce(0) { $0 + $1.end } > smallFilesBytesMax ? Self.fileSizes.upperBound : fileBytes
  }

  @inline(__always) func hold(_ key: [UInt8]) -> Bool {
    guard key.count >= strandBytes else { return false }
    return key.withUnsafeBytes { hold($0) }
  }

  @inline(__always) func hold(_ key: UnsafeRawBufferPointer) -> Bool {
    guard key.count >= strandBytes else { return false }
    for index in prefix.indices where key[index] != prefix[index] { return false }
    return true
  }

  func strand(of key: [UInt8]) -> [UInt8] { Array(key[..<strandBytes]) }

  /// Whether a range may hold some of these keys.
  func meet(from: [UInt8], to: [UInt8]?) -> Bool {
    if let to, compareBytes(to, prefix) <= 0 { return false }
    return from.starts(with: prefix) || compareBytes(from, prefix) < 0
  }

  /// Whether a range holds no other keys.
  func include(from: [UInt8], to: [UInt8]?) -> Bool {
    guard let to else { return false }
    return from.starts(with: prefix) && to.starts(with: prefix)
  }
}
