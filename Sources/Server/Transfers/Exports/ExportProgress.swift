internal import Bytes

/// How far an export has come. Its encoding has the members in this order; numbers are varints.
struct ExportProgress: Equatable {
  /// The tokens of the cuts, so that a successor reads the same. An incremental export has two.
  var points: [String] = []
  var toMs: UInt64 = 0
  /// The files hold all items below this hash, and `taken` items of it. A hash tells no key, so the catalog may hold it.
  var hash: UInt64 = 0
  var taken: UInt64 = 0
  var files: UInt64 = 0
  var items: UInt64 = 0
  var sizeBytes: UInt64 = 0
  var hasManifests: Bool = false
  /// For the summary, so that every holder of the job writes the same one. Earlier releases ignore it.
  var endedAtMs: UInt64?

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 256)
    writer.count(points.count)
    for point: String in points { writer.string(point) }
    for number: UInt64 in [toMs, hash, taken, files, items, sizeBytes] { writer.varint(number) }
    writer.bool(hasManifests)
    if let endedAtMs { writer.varint(endedAtMs) }
    return writer.bytes
  }
}

extension ExportProgress {
  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    self.init()
    guard !bytes.isEmpty else { return }
    var reader: ByteReader = ByteReader(bytes)
    for _ in 0..<(try reader.count()) { points.append(try reader.string()) }
    (toMs, hash, taken) = try (reader.varint(), reader.varint(), reader.varint())
    (files, items, sizeBytes) = try (reader.varint(), reader.varint(), reader.varint())
    hasManifests = try reader.bool()
    if !reader.isAtEnd { endedAtMs = try reader.varint() }
  }
}
