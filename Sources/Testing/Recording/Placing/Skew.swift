internal import Expressions
internal import TableKit

/// How often the replay will use each partition, in as many calls as were recorded.
struct Skew {
  /// By tag and rank. Keys that are used once are left out.
  private var uses: [KeySpace: [[Int]: Double]] = [:]

  mutating func add(_ ranks: [Int: Double], tag: Int, of claim: Claim, percent: Int = 100) {
    for (rank, more) in ranks {
      uses[claim.scope.space, default: [:]][[tag, rank], default: 0] += more * Double(percent) / 100
    }
  }

  /// - Parameter claims: all of one key space.
  func warning(for claims: [Claim]) -> String? {
    let (space, counts) = (claims[0].scope.space, KeyCounts(sumOf: claims.groups(by: \.scope).map { $0[0].counts }))
    let (hottest, total) = (Double(counts.hottestUses), Double(max(counts.total, 1)))
    let (recorded, replayed) = (hottest / total, (uses[space]?.values.max() ?? 0) / Double(claims.sum(\.uses)))
    // A smaller gap may be chance.
    guard recorded - replayed > max(recorded / 5, 2 * hottest.squareRoot() / total, 0.01) else { return nil }
    let index = space.keys == claims[0].access.table.primary.partition ? nil : claims[0].source.name
    return "The hottest partition key of \(index.map { "the index \($0) of " } ?? "")\(space.table) has "
      + "\(Int((100 * recorded).rounded())) % of the recorded uses, but about \(Int((100 * replayed).rounded())) % in the replay."
  }
}
