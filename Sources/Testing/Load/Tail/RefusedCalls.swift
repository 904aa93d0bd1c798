internal import Items
internal import ReportKit
internal import TableKit

/// The first requests of one pattern that met a lock or were throttled. It holds nothing of an answer.
struct RefusedCalls: Sendable {
  private typealias Refusal = (call: WireCall, failure: WireFailure)

  private static let countMax = 300
  private static let bytesMax = 2 << 20
  private static let keyShareMin = 0.25

  private var refusals: [Refusal] = []
  private var bytes = 0

  mutating func keep(_ call: WireCall, _ failure: WireFailure) {
    guard refusals.count < Self.countMax, bytes < Self.bytesMax else { return }
    refusals.append((call, failure))
    bytes += call.body.count
  }

  mutating func add(_ other: RefusedCalls) { refusals += other.refusals }

  /// The key that was refused most, for locks and for throttling.
  func keys(among designs: [TableDesign]) -> [TailCause: PartitionName] {
    Dictionary(grouping: refusals) { TimePart(after: $0.failure).cause }
      .compactMapValues { Self.commonKey(of: $0, designs) }
  }

  private static func commonKey(of refusals: [Refusal], _ designs: [TableDesign]) -> PartitionName? {
    var counts: [PartitionName: Int] = [:]
    for refusal in refusals {
      var parts = RequestPart.all(in: JSONValue(filled: refusal.call.body))
      if refusal.failure.reasons.count == parts.count {
        parts = zip(parts, refusal.failure.reasons).filter { $1 != "None" }.map(\.0)
      }
      let isOfIndex = refusal.failure.throttlingReason?.hasPrefix("Index") == true
      let names = parts.flatMap { $0.partitions(among: designs) }.filter {
        refusal.call.isRead || ($0.source.index != nil) == isOfIndex
      }
      for name in Set(names) { counts[name, default: 0] += 1 }
    }
    guard let (name, count) = counts.max(by: { ($0.value, $1.key.key) < ($1.value, $0.key.key) }) else { return nil }
    return count >= 3 && Double(count) >= keyShareMin * Double(refusals.count) ? name : nil
  }
}
