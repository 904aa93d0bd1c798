import Catalog
import Environment
import Messages
import Node

/// What a seed draws for strong tables: three regions, the quorum as a fourth cluster, and their faults.
enum StrongWorld {
  static let regions = 0..<3
  static let quorum = 3

  static func options(seed: UInt64) -> [SimulationOptions] {
    var random = SeededRandom(seed: seed ^ 0x57_0001)
    var all = (0...quorum).map { _ in cluster(&random) }
    for number in 1...2 { (all[number].nodes, all[number].replication) = (1, 1) }
    if random.chance(1, in: 4) { all[0].replicaRemovalMs = 4_000 }
    all[quorum].isQuorum = true
    all[quorum].coordinators = regions.count
    all[quorum].networkDelayMax = .milliseconds([2, 15, 40][random.index(3)])
    // Small batches would need too many round trips between regions.
    (all[quorum].appendBytesMax, all[quorum].inflightAppendsMax) = (nil, nil)
    return all
  }

  private static func cluster(_ random: inout SeededRandom) -> SimulationOptions {
    var options = SimulationOptions.drawn(seed: random.next())
    (options.nodes, options.hasZones, options.shards) = (3, false, 1 + random.index(2))
    options.archiving = nil
    options.encryption = .off
    options.measuresDisks = false
    options.tickInterval = .milliseconds(20)
    options.snapshotChunkBytes = 256 << 10
    // Each cluster must be able to take in the batches of the others.
    options.journalSegmentBytes = 256 << 10
    options.journalBytesMax = max(options.journalBytesMax, 3 * options.journalSegmentBytes)
    options.regionFeedBytesMax = options.regionFeedBytesMax.map { 32 * $0 }
    return options
  }

  /// Half of the usual faults in the first region, in the quorum and between regions; splits; and losses of whole regions.
  static func schedule(seed: UInt64, _ all: [SimulationOptions], _ length: Span) -> FaultSchedule {
    var random = SeededRandom(seed: seed ^ 0x57_0002)
    var (first, ofQuorum) = (FaultMix(seed: random.next(), all[0]), FaultMix(seed: random.next(), all[quorum]))
    var faults = first.schedule(for: length).faults
    faults += first.schedule(for: length, among: Array(all[regions]))
    faults += ofQuorum.schedule(for: length).faults.map {
      TimedFault(at: $0.at, lasts: $0.lasts, $0.fault.placed(in: quorum))
    }
    faults.removeAll {
      // A region of one node would follow its coordinators' clocks, and hold back all changes for the rest of the run.
      if case .elsewhere(1...2, .wallJump) = $0.fault { true } else { random.chance(1, in: 2) }
    }
    for _ in 0..<random.below(4) {
      let (at, lasts) = (Span(nanoseconds: random.below(length.nanoseconds)), 1 + random.below(6_000))
      let region = random.index(regions.count)
      let loss = random.chance(1, in: 2) ? cut(region) : kill(region)
      faults += loss.map { TimedFault(at: at, lasts: .milliseconds(lasts), $0) }
    }
    return FaultSchedule(faults + Growth.schedule(seed: random.next(), all, length, beside: faults))
  }

  static func cut(_ region: Int) -> [Fault] {
    let others = regions.filter { $0 != region }.flatMap(partOfQuorum)
    return [.lonelyRegion(region), .elsewhere(region: quorum, .cut(partOfQuorum(in: region), others))]
  }

  /// Both still reach the third region.
  static func cut(_ one: Int, from other: Int) -> [Fault] {
    let inQuorum = Fault.cut(partOfQuorum(in: one), partOfQuorum(in: other))
    return [.deafRegion(one, to: other), .deafRegion(other, to: one), .elsewhere(region: quorum, inQuorum)]
  }

  static func kill(_ region: Int) -> [Fault] {
    let own: [Fault] = [.powerCut, .kill(.coordinator(0)), .kill(.coordinator(1))]
    return own.map { $0.placed(in: region) } + partOfQuorum(in: region).map { .elsewhere(region: quorum, .kill($0)) }
  }

  private static func partOfQuorum(in region: Int) -> [Process] {
    [.node(NodeID(UInt32(region + 1))), .coordinator(region)]
  }
}

extension Fault {
  fileprivate func placed(in cluster: Int) -> Fault { cluster == 0 ? self : .elsewhere(region: cluster, self) }
}

extension SimulatedCluster {
  /// The newest catalog of any running node.
  var newestCatalog: Catalog? { machines.compactMap { $0.node?.catalog }.max { $0.version < $1.version } }
}

extension Catalog {
  /// A replica that was given up does not count: it has another unique id.
  var registers: Table? { table(uniqueID: SimulatedTable.uniqueID) }
}
