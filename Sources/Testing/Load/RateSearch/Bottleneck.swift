internal import Items
internal import ReportKit
internal import TableKit

/// The pattern and the key that suffer first when the rate is too high.
struct Bottleneck: Equatable {
  struct HotKey: Equatable {
    var table: String
    var index: String?
    /// A partition key that the workload made up, never a value from an answer.
    var key: String
    /// Of all operations.
    var share: Double
    var shareOfSlow: Double
  }

  /// A pattern or key stands out if it has this share of the slow operations, and is slow twice as often as the others.
  private static let shareOfSlowMin = 0.25
  private static let slowCountMin = 5
  private static let slowCountWanted = 30

  let pattern: String
  private let cause: String
  /// The most frequent one.
  private let error: String?
  private(set) var hotKey: HotKey?
  private let hasKeys: Bool

  init(_ trial: RateTrial, _ evidence: RateEvidence) {
    let kinds = trial.report.operations.map(\.kind)
    let named = trial.missed.compactMap(\.kind).first
    var (samples, slow) = ([OperationSample](), Set<Int>())
    // A narrow miss has few slow operations, so the next misses are added.
    let misses = evidence.trials.filter { !$0.isHeld && $0.rate >= trial.rate }.sorted { $0.rate < $1.rate }
    for miss in misses where slow.count < Self.slowCountWanted {
      slow.formUnion(Self.slowOnes(of: miss, kind: named.flatMap(kinds.firstIndex)).map { $0 + samples.count })
      samples += miss.report.samples
    }
    error = trial.report.errors.first { !$0.isExpected }?.type
    let byKind = Dictionary(grouping: samples.indices) { samples[$0].kind }
    if let named {
      (pattern, cause) = (named, "it misses its own assertion")
    } else if let (kind, share) = Self.outstanding(in: byKind, slow: slow, of: samples.count) {
      (pattern, cause) = (kinds[kind], "it has \(Decimals.percent(share)) of the slow or failed operations")
    } else {
      // In a common queue all wait alike. A trial without a queue shows what each one costs.
      let calm = evidence.trials.last { $0.isHeld && $0.rate <= trial.rate / 2 } ?? trial
      let times = calm.report.operations.map { Double($0.count) * $0.serviceTime.p50Ms }
      let kind = times.indices.max { times[$0] < times[$1] } ?? 0
      let share = Decimals.percent(times[kind] / max(times.reduce(0, +), .ulpOfOne))
      (pattern, cause) = (kinds[kind], "all patterns are slow alike, and it takes \(share) of the service time")
    }
    let byKey = Self.partitions(of: samples, evidence.designs)
    hasKeys = !byKey.isEmpty
    if let (place, share) = Self.outstanding(in: byKey, slow: slow, of: samples.count) {
      let name = PartitionName(place.partition, in: SourceName(table: place.table))
      hotKey = HotKey(
        table: place.table, index: place.index, key: name.key,
        share: Double(byKey[place]?.count ?? 0) / Double(samples.count), shareOfSlow: share)
    }
  }

  var sentences: [String] {
    let first =
      "The service is the limit, at the pattern \(pattern): \(cause)."
      + (error.map { " Requests fail with \($0)." } ?? "")
    guard let hotKey else { return [first] + (hasKeys ? ["No key stands out among the slow operations."] : []) }
    let owner = (hotKey.index.map { "the index \($0) of " } ?? "") + hotKey.table
    return [
      first,
      "The hot key is \(hotKey.key) in \(owner). It has \(Decimals.percent(hotKey.share)) of all operations, and "
        + "\(Decimals.percent(hotKey.shareOfSlow)) of the slow or failed ones.",
    ]
  }

  /// The samples that failed or broke the limit; if there are none, the slowest hundredth.
  private static func slowOnes(of trial: RateTrial, kind: Int?) -> Set<Int> {
    let samples = trial.report.samples
    let limitMs = trial.missed.first { $0.metric.unit == .time }?.limit ?? trial.report.settings.answerWithinMs
    let judged = samples.indices.filter { kind == nil || samples[$0].kind == kind }
    let count = judged.count { samples[$0].latencyMs >= limitMs }
    return Set(
      judged.sorted { samples[$0].latencyMs > samples[$1].latencyMs }.prefix(count > 0 ? count : judged.count / 100))
  }

  /// The group that stands out most, with its share of the slow samples.
  private static func outstanding<Name>(in groups: [Name: [Int]], slow: Set<Int>, of total: Int) -> (Name, Double)? {
    groups.compactMap { name, members -> (Name, Double)? in
      let count = members.count(where: slow.contains)
      let share = Double(count) / Double(slow.count)
      let isSlower = count * (total - members.count) >= 2 * (slow.count - count) * members.count
      return isSlower && count >= slowCountMin && share >= shareOfSlowMin ? (name, share) : nil
    }.max { $0.1 < $1.1 }
  }

  private static func partitions(of samples: [OperationSample], _ designs: [TableDesign]) -> [RequestPart.Place: [Int]]
  {
    var groups: [RequestPart.Place: [Int]] = [:]
    for (number, sample) in samples.enumerated() {
      for part in sample.calls.flatMap({ RequestPart.all(in: JSONValue(filled: $0.body)) }) {
        guard var place = try? part.place(among: designs), !place.partition.isEmpty else { continue }
        place.key = nil
        if groups[place]?.last != number { groups[place, default: []].append(number) }
      }
    }
    return groups
  }
}
