import Bytes
import Coordinator

/// Numbers the writes of one holder of a job. All holders share one origin, and each begins above those before it.
struct JobNumbers {
  /// A holder may use 2^32 numbers for each version of the record, and its record changes every second.
  private static let versionShift: UInt64 = 32

  private let origin: UInt64
  private var next: UInt64
  /// Whether a write of the job may be under way although nobody waits for it.
  var hasStrayWrites: Bool

  /// - Parameters:
  ///   - record: as it was before this holder claimed it.
  ///   - version: of that record in the catalog.
  init(claiming record: JobRecord, version: UInt64) {
    origin = Hash64.hash(Array(record.name.utf8), seed: record.startedAtMs)
    next = (version + 1) << Self.versionShift
    hasStrayWrites = record.holder != nil
  }

  /// All earlier calls must have ended.
  mutating func number(_ calls: [Call]) -> [Call] {
    let first: UInt64 = next
    next += UInt64(calls.count)
    return zip(calls, first...).map {
      .numbered($0, as: CallerNumber(origin: origin, sequence: $1, answeredBelow: first))
    }
  }
}
