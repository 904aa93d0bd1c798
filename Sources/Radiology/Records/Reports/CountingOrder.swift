/// The order in which the versions of a report count.
///
/// Times decide, but statuses come first: a correction follows the text that it corrects, whatever the clocks say.
struct CountingOrder {
  private let versions: [ReportVersion]
  /// They sort as words do. So a rank that extends another one comes right after it.
  private var ranks: [[Int]]

  /// - Parameter versions: in the order of their arrival, which decides between signed versions of one time.
  init(_ versions: [ReportVersion]) {
    self.versions = versions
    let original = versions.firstIndex(where: \.isOriginal)
    ranks = versions.indices.map { place in
      let stage = [.draft, .preliminary].firstIndex(of: versions[place].status) ?? (place == original ? 2 : 3)
      return [versions[place].ms, stage, place]
    }
    for places in periods() { raiseRevisions(among: places) }
  }

  /// The places of the versions, from the first that counts to the last.
  var places: [Int] { versions.indices.sorted(by: precedes) }

  private func precedes(_ first: Int, _ second: Int) -> Bool { ranks[first].lexicographicallyPrecedes(ranks[second]) }

  /// A report begins anew after each withdrawal. Each period is in the order of arrival.
  private func periods() -> [[Int]] { places.split { versions[$0].isWithdrawal }.map { $0.sorted() } }

  private mutating func raiseRevisions(among places: [Int]) {
    let originals = places.filter { versions[$0].isOriginal }
    let revisions = places.filter { versions[$0].revises != nil }
    guard let firstRevision = revisions.first else { return }
    // A further final version that arrives after a correction may be an answer to it, so its time counts.
    let corrected = originals.filter { $0 < firstRevision || $0 == originals.first }
    for place in revisions {
      let parents = places.filter { $0 != place && versions[$0].document == versions[place].revises }
      guard let last = (corrected + parents).max(by: precedes), precedes(place, last) else { continue }
      ranks[place] = ranks[last] + ranks[place]
    }
  }

  /// Whether a correction counts before another sender's that had arrived earlier. Only their times say so.
  var restsOnClocks: Bool {
    let revisions = places.filter { versions[$0].revises != nil }
    guard let last = revisions.last, let newest = revisions.max() else { return false }
    return versions[last].source != versions[newest].source
  }
}

extension [VersionItem] {
  /// The versions of one report, from the first that counts to the last.
  package var inCountingOrder: [VersionItem] {
    let stored = compactMap { item in ReportVersion(item).map { (version: $0, item: item) } }
    return CountingOrder(stored.map(\.version)).places.map { stored[$0].item }
  }
}
