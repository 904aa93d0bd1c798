import Catalog
import Environment
import Messages
import Raft
import Replicas
import Shards

/// Removes tombstones that no region needs any more from the shards that the node leads. It scans a table's versions in
/// slices, asks every shard of every other region for its mark, and proposes the removal. The next leader simply starts
/// again.
struct TraceKeeper {
  fileprivate struct Led {
    var passes: [Pass] = []
    /// The positions of the passes that may have work, as of that revision of the shard.
    var due: [Int] = []
    var revision: UInt64?
  }

  /// One table of one shard.
  fileprivate struct Pass {
    var table: TableID
    var regions: [String]
    /// The shard's count of removals when the scan began; nil before the first scan.
    var seen: UInt64?
    var next: [UInt8]?
    var traces: [Tombstone] = []
    /// Set while the listed tombstones wait for marks.
    var marks: Marks?
    var restsUntil = Instant.zero

    var isUnderWay: Bool { next != nil || marks != nil }

    func isDone(in shard: ShardMachine) -> Bool {
      !isUnderWay && traces.isEmpty && seen == shard.regions.removals(in: table)
    }
  }

  fileprivate struct Marks {
    var time: UInt64
    /// The end of this shard's feed when the tombstones were listed. It must reach every region first.
    var end: UInt64
    var others: [Other]
  }

  /// A shard of another region.
  fileprivate struct Other {
    var region: String
    var shard: ShardID
    /// The end of its feed once its clock had reached the time.
    var end: UInt64?
    var isSettled = false
    var request: UInt64?
    var askedAt = Instant.zero
  }

  private var led = LedShards<Led>()
  /// Tombstones that this node's leaders removed.
  private(set) var forgotten: UInt64 = 0

  private static let rowsAtOnce: UInt32 = 128
  private static let tracesMax = 1_024
  private static let tracesOfOneEntry = 128
  /// The wait before a request is repeated. ``Span/uneven(_:)`` sometimes halves it.
  private static let askInterval = Span.milliseconds(400)

  /// What a pass needs to know of the other regions.
  struct Surroundings {
    /// The pause between two scans of a table.
    var rest: Span
    /// The shards of a region, and the table's number there; nil while that is not known.
    var place: (_ region: String, _ table: [UInt8]) -> TableElsewhere?
    /// Sends a request and returns its number.
    var ask: (_ region: String, _ shard: ShardID, _ operation: Operation) -> UInt64
  }

  /// To be called every 10 to 20 ms. True if that left something for the replicas to do.
  mutating func tick(on node: Node, _ surroundings: Surroundings, now: Instant) -> Bool {
    led.keep(on: node) { $0.replicates && $0.shard?.isClosed == false }
    var hasProposed = false
    for replica in node.active {
      guard let shard = replica.shard, replica.replicates, !shard.isClosed, replica.isServing else { continue }
      let place = led.place(of: replica, new: Led())
      Self.follow(shard, &led[place])
      for pass in led[place].due {
        let count = Self.step(&led[place].passes[pass], replica, shard, surroundings, now: now)
        if led[place].passes[pass].isUnderWay { replica.keepActive() }
        forgotten += UInt64(count)
        hasProposed = hasProposed || count > 0
      }
      let passes = led[place].passes
      led[place].due.removeAll { passes[$0].isDone(in: shard) }
    }
    return hasProposed
  }

  /// Restarts a table's pass if its set of regions has changed.
  private static func follow(_ shard: ShardMachine, _ led: inout Led) {
    guard led.revision != shard.regions.revision else { return }
    led.revision = shard.regions.revision
    led.passes.removeAll { pass in shard.settings(of: pass.table)?.replication?.others != pass.regions }
    let known = Set(led.passes.map(\.table))
    for table in shard.regions.tables where !known.contains(table) {
      guard let regions = shard.settings(of: table)?.replication?.others else { continue }
      led.passes.append(Pass(table: table, regions: regions))
    }
    led.due = Array(led.passes.indices)
  }

  /// Returns how many tombstones it proposed to forget.
  private static func step(
    _ pass: inout Pass, _ replica: Replica, _ shard: ShardMachine, _ surroundings: Surroundings, now: Instant
  ) -> Int {
    if pass.marks != nil {
      guard isSettled(&pass, shard, surroundings, now: now) else { return 0 }
      let count = propose(&pass, replica)
      if pass.marks == nil, pass.next == nil { pass.restsUntil = now + surroundings.rest }
      return count
    }
    guard pass.restsUntil <= now else { return 0 }
    if pass.next == nil, pass.traces.isEmpty {
      let removals = shard.regions.removals(in: pass.table)
      guard pass.seen != removals else { return 0 }
      pass.seen = removals
    }
    look(&pass, shard, surroundings, now: now)
    return 0
  }

  private static func look(
    _ pass: inout Pass, _ shard: ShardMachine, _ surroundings: Surroundings, now: Instant
  ) {
    // If the store cannot be read, its other readers report it.
    guard let slice = try? shard.regions.traces(of: pass.table, after: pass.next, rowsMax: rowsAtOnce) else { return }
    pass.traces += slice.traces
    pass.next = slice.next
    guard slice.next == nil || pass.traces.count >= tracesMax else { return }
    guard let time = pass.traces.map(\.versions.rest.time).max(), let own = shard.regions.mark(of: pass.table) else {
      pass.restsUntil = now + surroundings.rest
      return
    }
    pass.marks = Marks(time: time, end: own.end, others: [])
  }

  /// Whether every mark has passed what the tombstones need.
  private static func isSettled(
    _ pass: inout Pass, _ shard: ShardMachine, _ surroundings: Surroundings, now: Instant
  ) -> Bool {
    guard var marks = pass.marks, let replication = shard.settings(of: pass.table)?.replication,
      let own = shard.regions.mark(of: pass.table), own.settled >= marks.end
    else { return false }
    #if GANTRY_PLANTS
      if Plants.planted == .tombstoneDroppedEarly { return true }
    #endif
    defer { pass.marks = marks }
    var isSettled = true
    for region in replication.others {
      guard let place = surroundings.place(region, replication.table) else { return false }
      // An old map is safe: a closed shard gives no mark, and one from before its split holds for its children.
      for shard in place.map.shards.map(\.id) {
        let known = marks.others.firstIndex { $0.region == region && $0.shard == shard }
        let at = known ?? marks.others.count
        if known == nil { marks.others.append(Other(region: region, shard: shard)) }
        guard !marks.others[at].isSettled else { continue }
        isSettled = false
        if let request = marks.others[at].request, now.since(marks.others[at].askedAt) < askInterval.uneven(request) {
          continue
        }
        let read = RegionMarkRead(table: place.table, region: replication.region, time: marks.time)
        marks.others[at].request = surroundings.ask(region, shard, .regionMark(read))
        marks.others[at].askedAt = now
      }
    }
    return isSettled
  }

  private static func propose(_ pass: inout Pass, _ replica: Replica) -> Int {
    let traces = Array(pass.traces.prefix(tracesOfOneEntry))
    guard replica.propose(.forgetTraces(ForgottenTraces(table: pass.table, traces: traces))) else { return 0 }
    pass.traces.removeFirst(traces.count)
    if pass.traces.isEmpty { pass.marks = nil }
    return traces.count
  }

  /// The shard that a request went to; nil if the request is not this keeper's.
  func shard(of request: UInt64, in region: String) -> ShardID? {
    for one in led {
      for pass in one.passes {
        if let other = pass.marks?.others.first(where: { $0.request == request && $0.region == region }) {
          return other.shard
        }
      }
    }
    return nil
  }

  mutating func answered(_ request: UInt64, _ answer: Answer) {
    guard case .mark(let mark) = answer else { return }
    for place in led.indices { Self.take(mark, request, &led[place]) }
  }

  private static func take(_ mark: RegionMark, _ request: UInt64, _ led: inout Led) {
    for pass in led.passes.indices {
      guard let time = led.passes[pass].marks?.time,
        let at = led.passes[pass].marks?.others.firstIndex(where: { $0.request == request })
      else { continue }
      led.passes[pass].marks?.others[at].take(mark, time)
    }
  }
}

extension TraceKeeper.Other {
  /// The first mark whose clock has reached the time says how far the feed has to be settled.
  fileprivate mutating func take(_ mark: RegionMark, _ time: UInt64) {
    guard mark.clock >= time else { return }
    let needed = end ?? mark.end
    end = needed
    isSettled = mark.settled >= needed
  }
}
