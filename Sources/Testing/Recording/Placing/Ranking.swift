internal import Expressions
internal import Items
internal import TableKit

/// Numbers the partitions of claims that have keys in common. A hot key has one rank in all that can share it.
struct Ranking {
  let tag: Int
  /// By their rank.
  let hotKeys: [Int]
  private let model: Claim
  private let disguise: Disguise
  private var count: Int

  /// Joins the scopes of one key space that have keys in common.
  static func related(_ scopes: [[Claim]]) -> [[Claim]] {
    var circles: [(keys: Set<Int>, claims: [Claim])] = []
    for claims in scopes {
      var joined = (keys: Set(claims[0].counts.partitions.keys), claims: claims)
      for place in circles.indices.reversed() where !circles[place].keys.isDisjoint(with: joined.keys) {
        let other = circles.remove(at: place)
        joined = (other.keys.union(joined.keys), other.claims + joined.claims)
      }
      circles.append(joined)
    }
    return circles.map(\.claims)
  }

  /// Gives the claims their ranks.
  init(_ claims: [Claim], tag: Int, disguise: Disguise) {
    self.disguise = disguise
    let scopes = claims.groups(by: \.scope).map { $0[0].counts }
    let hottest =
      Array(KeyCounts(sumOf: scopes).descending.prefix(RecordingLimits.sharedKeysMax))
      + scopes.flatMap { $0.descending.prefix(RecordingLimits.hotLanesMax) }
    hotKeys = hottest.filter { $0.value > 1 }.map(\.key).withoutRepeats
    (self.tag, model, count) = (tag, claims.max { $0.uses < $1.uses } ?? claims[0], hotKeys.count)
    var users = Dictionary(uniqueKeysWithValues: hotKeys.map { ($0, [SharedItem.User]()) })
    for claim in claims {
      for (key, uses) in claim.keys {
        if let key, users[key] != nil { users[key]?.append((claim, uses)) } else { claim.ranks[newRank()] = uses }
      }
    }
    for (rank, key) in hotKeys.enumerated() { seat(users[key] ?? [], at: rank) }
  }

  private mutating func newRank() -> Int {
    count += 1
    return count - 1
  }

  private mutating func seat(_ users: [SharedItem.User], at first: Int) {
    let neighbours = users.filter(\.claim.keepsApart)
    for (claim, uses) in neighbours {
      claim.ranks[first] = uses
      if neighbours.count > 1 { claim.hasNeighbours = true }
    }
    for (place, group) in SharedItem.groups(of: users.filter { !$0.claim.keepsApart }).enumerated() {
      let rank = place == 0 && neighbours.isEmpty ? first : newRank()
      for (claim, uses) in group {
        claim.ranks[rank] = uses
        if group.count > 1 { claim.sharesItems = true }
        if claim !== group[0].claim { claim.borrowed.insert(rank) }
      }
    }
  }

  var digits: Int { KeyTemplate.digits(below: count) }

  func text(of rank: Int) -> KeyTemplate { KeyTemplate("".filled(to: digits - "\(rank)".count, with: "0") + "\(rank)") }

  /// The attributes of a partition key.
  func keys(_ rank: KeyTemplate) -> [AttributeName: KeyValue] {
    KeyTemplate.values(
      model.source.partition, tag: tag, rank, like: model.access.row(in: model.source), prefixesBy: disguise)
  }
}
