/// The writes to other items than leases, and which of them a lease protects.
///
/// A kind of write is protected if no instance makes it without having taken a lease.
struct LeasedWork: Sendable {
  struct Write: Sendable {
    let entry: InstanceAccess
    /// The terms that its sender had begun and not given up. If it is protected, only those of its own leases.
    var claims: [Int]
    var isProtected = false
  }

  private(set) var writes: [Write] = []
  /// The shapes of writes that some instance made without a lease.
  let freeShapes: Set<Int>

  /// - Parameter entries: by their beginnings.
  init(_ entries: [InstanceAccess], _ terms: [LeaseTerm]) {
    let all = zip(entries, Self.claims(of: entries, terms)).map { Write(entry: $0, claims: $1) }
    let free = Set(all.filter(\.claims.isEmpty).map(\.entry.shape))
    freeShapes = free
    for alike in all.groups(by: { digestOf($0.entry.item, $0.entry.shape) }) {
      // With a lease for each resource, the item's own lease is the one that all its writers had.
      let leases = alike.map { Set($0.claims.map { terms[$0].lease }) }
      let common = leases.reduce(leases[0]) { $0.intersection($1) }
      let isShared = Set(alike.map(\.entry.actor.instance)).count > 1
      let isProtected = !free.contains(alike[0].entry.shape) || isShared && !common.isEmpty
      for var write in alike {
        write.isProtected = isProtected
        if !common.isEmpty { write.claims.removeAll { !common.contains(terms[$0].lease) } }
        writes.append(write)
      }
    }
    writes.sort { $0.entry.from < $1.entry.from }
  }

  /// For each entry, the terms that its sender believed in when it sent it.
  ///
  /// - Parameter entries: by their beginnings.
  static func claims(of entries: [InstanceAccess], _ terms: [LeaseTerm]) -> [[Int]] {
    var coming = terms.indices.sorted { terms[$0].take.from < terms[$1].take.from }[...]
    var open: [InstanceRun: [Int]] = [:]
    return entries.map { entry in
      while let next = coming.first, terms[next].take.from <= entry.from {
        open[terms[next].actor, default: []].append(coming.removeFirst())
      }
      open[entry.actor]?.removeAll { terms[$0].claimEnd < entry.from }
      return open[entry.actor] ?? []
    }
  }
}
