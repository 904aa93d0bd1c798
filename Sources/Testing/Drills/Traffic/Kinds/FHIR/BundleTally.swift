internal import Items

/// The outcomes of a drill's FHIR transactions, by their numbers.
struct BundleTally: Sendable {
  static let acknowledgedMin = 10

  var acknowledged: Set<Int> = []
  var unknown: Set<Int> = []
  var flaws: [Int: String] = [:]
  private var seen: Set<Int> = []

  /// Only a transaction without a known outcome may be absent, and only until a search has found it.
  mutating func note(_ found: [JSONValue], of bundle: DrillBundle) {
    if found.isEmpty, unknown.contains(bundle.number), !seen.contains(bundle.number) { return }
    seen.insert(bundle.number)
    if let flaw = bundle.flaw(in: found) { flaws[bundle.number] = flaw }
  }

  var finding: TrafficFinding {
    let checked = acknowledged.intersection(seen)
    let (large, committed) = (checked.count { DrillBundle(number: $0).isLarge }, unknown.intersection(seen).count)
    let violation = flaws.min(by: <).map { "\(flaws.count) transactions are not whole: number \($0) \($1)" }
    let evidence =
      "\(checked.count) acknowledged transactions (\(large) large); of \(unknown.count) without a known outcome, "
      + "\(committed) are whole and the others absent"
    return TrafficFinding(
      measures: [.bundlesAtomic: .init(violations: violation.map { [$0] } ?? [], evidence: evidence)],
      gap: TrafficFinding.first(of: [
        "only \(checked.count) acknowledged transactions were checked": checked.count < Self.acknowledgedMin,
        "no large transaction was acknowledged": large == 0, "no fault interrupted a transaction": unknown.isEmpty,
      ]),
      counts: [
        "acknowledged": acknowledged.count, "large": large, "unknown": unknown.count, "unknownButWhole": committed,
        "damaged": flaws.count,
      ])
  }
}
