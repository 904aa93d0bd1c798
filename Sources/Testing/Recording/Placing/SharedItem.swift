internal import Environment
internal import Expressions
internal import Items
internal import TableKit

/// Without a sort key, patterns share a hot key only by sharing its item. They may if their costs stay.
enum SharedItem {
  typealias User = (claim: Claim, uses: Double)

  private static let trialRuns = 2_000

  /// The first user of each group prepares the item.
  static func groups(of users: [User]) -> [[User]] {
    let ordered = users.sorted { ($0.claim.access.writes ? 1 : 0, $0.uses) > ($1.claim.access.writes ? 1 : 0, $1.uses) }
    // Writes of many sizes may fit all together, although no two of them do.
    return gather(ordered, where: areCompatible).flatMap { group in
      keepCosts(group) ? [group] : gather(group) { areCompatible($0) && keepCosts($0) }
    }
  }

  private static func gather(_ users: [User], where fit: ([User]) -> Bool) -> [[User]] {
    users.reduce(into: []) { groups, user in
      guard let place = groups.firstIndex(where: { fit($0 + [user]) }) else { return groups.append([user]) }
      groups[place].append(user)
    }
  }

  /// Whether all requests stay valid, and write the same indexes.
  private static func areCompatible(_ users: [User]) -> Bool {
    let all = users.map(\.claim.access)
    guard Set(users.map(\.claim.pattern.number)).count == users.count, !all.contains(where: \.isRange) else {
      return false
    }
    if all.contains(where: \.ignoresExistence) { return all.allSatisfy(\.ignoresExistence) }
    guard all.allSatisfy({ $0.target == .present }) else { return all.allSatisfy { $0.target == .missing } }
    let (items, writers) = (all.flatMap { [$0.before, $0.after] }.compactMap(\.self), all.filter(\.writes))
    let paths = all.dropFirst(writers.count > 1 ? 0 : 1).flatMap(\.paths)
    let findTheirTypes = paths.allSatisfy { path in
      path.isTopLevel && Set(items.map { path.value(in: $0).map { ValueType(of: $0) } }).count == 1
    }
    let leaveIndexes = all[0].table.indexes.allSatisfy { index in
      Set(items.map(index.holds)).count == 1
        && writers.allSatisfy { writer in
          writer.verb == .update
            && writer.changes.map(\.path.topLevelName).allSatisfy { writer.alters($0) && !index.hasKey($0) }
        }
    }
    return findTheirTypes && (writers.count < 2 || leaveIndexes)
      && (paths.isEmpty || items.allSatisfy { $0.count <= RecordingLimits.mapEntriesMax })
  }

  /// Plays the users on the sizes of one item, and compares each operation with its own items.
  private static func keepCosts(_ users: [User]) -> Bool {
    guard users.count > 1, !users[0].claim.access.ignoresExistence, let first = users[0].claim.access.before else {
      return true
    }
    let orders = users.map { claim, _ in [0, 99].map { claim.pattern.steps(of: claim.access, at: $0).map(Step.init) } }
    let runs = zip(users, orders).map { $0.uses / Double($1[0].count) }
    var deck = runs.indices.flatMap {
      repeatElement($0, count: Int(runs[$0] / runs.sum { $0 } * Double(trialRuns)) + 1)
    }
    var (item, random) = (Step.sizes(first), SeededRandom(seed: 1))
    var sums: [String: (own: SIMD2<Double>, shared: SIMD2<Double>)] = [:]
    while !deck.isEmpty {
      let user = deck.remove(at: Int(random.below(UInt64(deck.count))))
      let isTurned = random.below(100) < users[user].claim.pattern.turnedPercent
      for step in orders[user][isTurned ? 0 : 1] {
        let (own, shared) = sums[users[user].claim.pattern.operation] ?? (.zero, .zero)
        var alone = step.before
        sums[users[user].claim.pattern.operation] = (own + step.play(on: &alone), shared + step.play(on: &item))
      }
    }
    return sums.values.allSatisfy { own, shared in
      own.indices.allSatisfy { abs(shared[$0] - own[$0]) <= own[$0] * RecordingLimits.sharingTolerance }
    }
  }
}

private struct Step {
  typealias Sizes = [AttributeName: Int]

  let access: Access
  let before: Sizes
  let after: Sizes

  init(_ access: Access) {
    (self.access, before, after) = (access, Self.sizes(access.before), Self.sizes(access.after))
  }

  static func sizes(_ item: AttributeMap?) -> Sizes {
    Sizes(uniqueKeysWithValues: item?.elements.map { ($0.name, $0.name.count + $0.value.sizeBytes) } ?? [])
  }

  /// Returns the capacity, and the bytes that an answer may show.
  func play(on item: inout Sizes) -> SIMD2<Double> {
    let old = item.values.reduce(0, +)
    if access.writes, access.verb == .put { item = after }
    for (path, _) in access.changes where access.writes { item[path.topLevelName] = after[path.topLevelName] }
    let new = item.values.reduce(0, +)
    let shown = access.projection.isEmpty ? new : access.projection.sum { item[$0.topLevelName] ?? 0 }
    return [(Double(max(old, new)) / (access.verb == .get ? 4096 : 1024)).rounded(.up), Double(shown)]
  }
}
