import Environment
import Messages

/// A fault that nobody puts right, and that leaves every client a path to a majority.
enum LastingFault {
  case coordinatorCut, nodeCut, slowDisk, allDisksSlow, lossyNode, slowLinks, deadNode, regionCut
  case largeFramesLost, narrowLinks

  private static let round: [LastingFault] = [
    .coordinatorCut, .nodeCut, .slowDisk, .allDisksSlow, .lossyNode, .slowLinks, .deadNode, .regionCut,
  ]

  /// Seeds take the faults of a round in turn. Among the seeds with limits, every second round replaces two of them.
  init(seed: UInt64) {
    let (round, place) = seed.quotientAndRemainder(dividingBy: UInt64(Self.round.count))
    let hasLimits = seed >= SimulationOptions.firstSeedWithLimits && round.isMultiple(of: 2)
    switch Self.round[Int(place)] {
    case .coordinatorCut where hasLimits: self = .largeFramesLost
    case .slowLinks where hasLimits: self = .narrowLinks
    case let usual: self = usual
    }
  }

  /// Whether one node is worse than the others, so that they should do its work.
  var hasBadNode: Bool { [.slowDisk, .lossyNode, .slowLinks, .deadNode].contains(self) }

  /// The clusters of the world. The fault hits the last one.
  func options(_ random: inout SeededRandom) -> [SimulationOptions] {
    guard self == .regionCut else {
      var options = Self.cluster(nodes: self == .deadNode ? [4, 5] : [3, 3, 5], &random)
      options.repairAfter = .seconds(3 + random.below(5))
      options.hasTransactions = [.coordinatorCut, .nodeCut].contains(self) && random.chance(1, in: 4)
      return [options]
    }
    var quorum = Self.cluster(nodes: [3], &random)
    quorum.isQuorum = true
    quorum.coordinators = StrongWorld.regions.count
    quorum.networkDelayMax = .milliseconds([2, 15, 40][random.index(3)])
    return StrongWorld.regions.map { _ in Self.cluster(nodes: [1, 1, 1, 3], &random) } + [quorum]
  }

  /// Buffers are large, so that only the fault makes calls slow.
  private static func cluster(nodes choices: [Int], _ random: inout SeededRandom) -> SimulationOptions {
    var options = SimulationOptions(seed: random.next())
    options.nodes = choices[random.index(choices.count)]
    options.replication = min(options.nodes, 3)
    options.shards = 1 + random.index(options.replication)
    options.coordinators = 2
    options.clocksDiffer = true
    options.deathIsProven = random.chance(1, in: 2)
    options.balancesLeaders = random.chance(1, in: 2)
    options.crashShownAfterMax = .seconds(3)
    options.networkDelayMax = .microseconds([200, 2_000][random.index(2)])
    options.jobDelayMax = .microseconds([300, 3_000, 10_000][random.index(3)])
    options.tickInterval = .milliseconds(20)
    options.idleFlushDelay = .seconds(5)
    options.overlayBytesMax = 16 << 20
    return options
  }

  /// - Parameter victim: a node that leads a shard.
  func faults(at victim: NodeID, among nodes: [NodeID], _ random: inout SeededRandom) -> [Fault] {
    let other = nodes.filter { $0 != victim }[random.index(nodes.count - 1)]
    switch self {
    case .coordinatorCut:
      let lost = random.chance(1, in: 3) ? [victim, other] : [victim]
      return lost.map { Self.cut(.coordinator(0), .node($0), &random) }
    case .nodeCut:
      let ends: [Process] = random.chance(1, in: 3) ? [.node(other), .coordinator(0)] : [.node(other)]
      return ends.map { Self.cut($0, .node(victim), &random) }
    case .slowDisk: return [.slowDisk(victim, .milliseconds([80, 200, 500, 2_000][random.index(4)]))]
    case .allDisksSlow:
      let delay = Span.milliseconds([100, 300, 600, 1_000][random.index(4)])
      return nodes.map { .slowDisk($0, delay) }
    case .lossyNode: return [.badLinks(victim, lossPerMille: 250 + random.below(250), delay: .zero)]
    case .slowLinks: return [.badLinks(victim, lossPerMille: 0, delay: .milliseconds(40 + random.below(200)))]
    case .deadNode: return [random.chance(1, in: 2) ? .crash(victim) : .kill(.node(victim))]
    case .largeFramesLost: return [.largeFramesLost([.coordinator(0)], [.node(victim)], aboveBytes: 1_400)]
    case .narrowLinks:
      return [.narrowLinks(nodes.map { .node($0) }, bitsPerSecond: [4_000_000, 16_000_000][random.index(2)])]
    case .regionCut: return StrongWorld.cut(Int(victim.rawValue) - 1, from: Int(other.rawValue) - 1)
    }
  }

  private static func cut(_ one: Process, _ other: Process, _ random: inout SeededRandom) -> Fault {
    switch random.below(4) {
    case 0: .cutOneWay(from: one, to: other)
    case 1: .cutOneWay(from: other, to: one)
    default: .cut([one], [other])
    }
  }
}
