/// Who held which lease when, and what each instance wrote meanwhile. Pure.
package struct LeaseHistory: Sendable {
  package struct Holding: Sendable, Equatable {
    package let instance: Int
    package let fromSeconds: Double
    /// Infinite while it lasts.
    package let toSeconds: Double
    /// Another instance took the lease before this one had given it up.
    package let wasLost: Bool
  }

  /// So many tries of protected writes show that there is steady work. Fewer may be all that there is to do.
  private static let steadyWritesMin = 5

  let log: InstanceLog
  let terms: [LeaseTerm]
  let work: LeasedWork
  let leases: Set<Int>

  /// - Parameter table: only its items can be leases. If the calls prove none, all of its items are.
  init(_ calls: InstanceLog, table: String? = nil, originSeconds: Double = 0) {
    log = calls.counted(from: originSeconds)
    let items = log.accesses.filter { $0.table == table ?? $0.table }.groups(by: \.item)
    var found = Self.proven(among: items.filter { $0.contains(where: \.access.isGuarded) }.map { LeaseItem($0) })
    if found.isEmpty, table != nil { found = items.flatMap { LeaseItem($0, isNamed: true).terms } }
    let leases = Set(found.map(\.lease))
    terms = found
    self.leases = leases
    work = LeasedWork(log.accesses.filter { $0.isWrite && !leases.contains($0.item) }, found)
  }

  private static func proven(among items: [LeaseItem]) -> [LeaseTerm] {
    let candidates = items.filter(\.isLease).flatMap(\.terms)
    let takes = candidates.map(\.take).sorted { $0.from < $1.from }
    // An item that is only ever taken under a lease of another kind is that lease's data.
    let outer = zip(takes, LeasedWork.claims(of: takes, candidates)).filter { take, claims in
      claims.allSatisfy { candidates[$0].lease == take.item || candidates[$0].take.shape == take.shape }
    }
    // Items that are taken alike are leases too, even if nobody has competed for them.
    let shapes = Set(outer.map(\.0.shape))
    return items.map(\.terms).filter { $0.contains { shapes.contains($0.take.shape) } }.flatMap { $0 }
  }

  /// The tables that hold leases.
  package var tables: [String] { Set(terms.map(\.take.table)).sorted() }
  package var usedTables: [String] { Set(log.accesses.map(\.table)).sorted() }
  /// The judge has not seen every write.
  package var hasGap: Bool { log.hasGap }
  package var hasProtectedWrites: Bool { work.writes.contains(where: \.isProtected) }

  package var holdings: [Holding] {
    terms.filter { !$0.isUnsure }.map { term in
      Holding(
        instance: term.actor.instance, fromSeconds: term.take.to,
        toSeconds: max(term.take.to, min(term.end, log.end(of: term.actor))), wasLost: term.isLost(at: term.claimEnd))
    }
  }

  /// The running instances that hold a lease now.
  package var holders: [Int] { Set(holdings.filter(\.toSeconds.isInfinite).map(\.instance)).sorted() }

  /// When another instance first took a lease that this one held at that time.
  package func takeover(from instance: Int, holdingAt seconds: Double) -> Double? {
    let held = terms.filter { $0.actor.instance == instance && $0.take.from <= seconds && seconds <= $0.end }
    let leases = Set(held.map(\.lease))
    let later = terms.filter { leases.contains($0.lease) && $0.actor.instance != instance && !$0.isUnsure }
    return later.map(\.take.to).filter { $0 > seconds }.min()
  }

  package func hasWritten(_ caught: CaughtWrite, after seconds: Double) -> Bool {
    work.writes.contains { $0.entry.item == caught.item && $0.entry.hasWritten && $0.entry.from > seconds }
  }

  /// The successful writes that count as progress. A holder that only renews its lease makes none, unless that is all
  /// that it ever tries. A former holder makes none.
  var progress: [InstanceAccess] {
    let protected = work.writes.filter(\.isProtected)
    guard protected.count >= Self.steadyWritesMin else { return signsOfLife }
    return protected.filter { $0.entry.hasWritten && holds(anyOf: $0.claims, at: $0.entry.from) }.map(\.entry)
  }

  /// All successful writes of holders, and those of other instances while nobody has a lease.
  private var signsOfLife: [InstanceAccess] {
    let writes = log.accesses.filter(\.hasWritten)
    var coming = terms.filter { !$0.isUnsure }.sorted { $0.take.from < $1.take.from }[...]
    var leasedUntil = -Double.infinity
    return zip(writes, LeasedWork.claims(of: writes, terms)).compactMap { write, claims in
      while let next = coming.first, next.take.from <= write.from {
        leasedUntil = max(leasedUntil, coming.removeFirst().end)
      }
      let counts = claims.isEmpty ? leasedUntil < write.from : holds(anyOf: claims, at: write.from)
      return counts ? write : nil
    }
  }

  private func holds(anyOf claims: [Int], at seconds: Double) -> Bool {
    claims.contains { !terms[$0].isLost(at: seconds) }
  }

  /// A write that was already on its way does not show that the work goes on.
  package func hasProgress(sentAfter seconds: Double) -> Bool { progress.contains { $0.from > seconds } }

  package var lastProgressSeconds: Double? { progress.map(\.to).max() }

  /// The times between two signs of progress, and from the last one to the end.
  package func stalls(until end: Double) -> [ClosedRange<Double>] {
    let times = progress.map(\.to).filter { $0 < end }.sorted() + [end]
    return zip(times, times.dropFirst()).map { $0...$1 }
  }
}
