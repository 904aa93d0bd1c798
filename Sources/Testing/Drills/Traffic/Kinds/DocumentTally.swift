internal import Environment

/// What each document of a drill must hold, and what was found.
struct DocumentTally: Sendable {
  /// The bytes of one write. They begin with its number, so no two writes are alike.
  struct Version: Sendable {
    private static let noise = {
      var random = SeededRandom(seed: 1)
      return (0..<1 << 20).map { _ in random.next() }.withUnsafeBytes { [UInt8]($0) }
    }()

    let number: Int
    /// Below 8 MiB.
    let size: Int

    var bytes: [UInt8] {
      let start = number * 7_919 % (Self.noise.count - size)
      return Array("\(number)\n".utf8) + Self.noise[start..<start + size]
    }
  }

  struct Document: Sendable {
    var acknowledged: Version?
    /// A later write without a known outcome. It may take effect at any time, so no other write follows it.
    var unknown: Version?

    /// - Parameter bytes: nil if there is no such object.
    func allows(_ bytes: [UInt8]?) -> Bool { bytes == acknowledged?.bytes || unknown != nil && bytes == unknown?.bytes }
  }

  var documents: [String: Document] = [:]
  /// By key.
  var flaws: [String: String] = [:]
  var (writes, overwrites, multipart, unknown) = (0, 0, 0, 0)
  /// The keys that were seen in a colder tier before the last fault had ended.
  var moved: Set<String> = []
  var restored: Set<String> = []

  var finding: TrafficFinding {
    let violation = flaws.min { $0.key < $1.key }.map {
      "\(flaws.count) of \(documents.count) documents are not intact: \($0.key) \($0.value)"
    }
    let evidence =
      "\(documents.count) documents after \(writes) acknowledged writes (\(overwrites) overwrites, \(multipart) in "
      + "parts) and \(unknown) without a known outcome; \(restored.count) were restored from the archive"
    return TrafficFinding(
      measures: [.documentsIntact: .init(violations: violation.map { [$0] } ?? [], evidence: evidence)],
      gap: TrafficFinding.first(of: [
        "no overwrite was acknowledged": overwrites == 0, "no multipart upload was acknowledged": multipart == 0,
        "no document moved before the faults ended; shorten the topology's daySeconds": moved.isEmpty,
        "no document reached the archive; shorten the topology's daySeconds": restored.isEmpty,
        "no fault interrupted a write": unknown == 0,
      ]),
      counts: [
        "documents": documents.count, "acknowledged": writes, "overwrites": overwrites, "multipart": multipart,
        "unknown": unknown, "seenMoved": moved.count, "restored": restored.count, "damaged": flaws.count,
      ])
  }
}
