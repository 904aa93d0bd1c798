internal import CallAnalysis
internal import Settings

extension KnownFault {
  /// Nil for a repair.
  init?(_ fault: FaultEvidence) {
    guard !fault.action.isRepair else { return nil }
    let (from, to) = (fault.band.fromSeconds, fault.band.toSeconds ?? .infinity)
    let regions = Dictionary(grouping: fault.routes?.shards ?? [], by: \.region)
    let groups = fault.band.gap == nil ? (fault.action as? Partition)?.groups ?? [] : []
    self.init(
      span: from...max(from, to), sureSpan: fault.inForceSeconds.map { $0...max($0, fault.easedSeconds ?? to) },
      error: (fault.action as? InjectErrors)?.rule.error,
      cutRegions: groups.map { group in Set(regions.filter { Set($1.flatMap(\.nodes)).isSubset(of: group) }.keys) })
  }
}
