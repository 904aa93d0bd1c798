internal import Bytes

/// How far a restore has come.
///
/// ```
/// hash (u64) | count (varint) | digest (u64) | is loaded (bool) | written (varint) | expected (varint) | setback
/// ```
struct RestoreProgress: Equatable {
  /// The items below a hash of the source table. A hash tells no key, so the catalog may hold it.
  struct Mark: Equatable {
    var hash: UInt64 = 0
    var count: UInt64 = 0
    /// The sum of the items' hashes. `gantry backup verify` computes the same from a scan.
    var digest: UInt64 = 0
  }

  /// What is durable in the new table. A successor goes on from here.
  var done: Mark = Mark()
  var isLoaded: Bool = false
  /// For people who watch.
  var written: UInt64 = 0
  var expected: UInt64 = 0
  /// Why it waits; empty if it does not.
  var setback: String = ""

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 128)
    writer.u64(done.hash)
    writer.varint(done.count)
    writer.u64(done.digest)
    writer.bool(isLoaded)
    writer.varint(written)
    writer.varint(expected)
    writer.string(setback)
    return writer.bytes
  }
}

extension RestoreProgress {
  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    self.init()
    guard !bytes.isEmpty else { return }
    var reader: ByteReader = ByteReader(bytes)
    done = try Mark(hash: reader.u64(), count: reader.varint(), digest: reader.u64())
    isLoaded = try reader.bool()
    written = try reader.varint()
    expected = try reader.varint()
    setback = try reader.string()
  }
}
