import Catalog
import Environment
import Journal
import Messages
import Raft
import Replicas
import Store

/// Measures the free space of the node's disk, and knows whose disks are down to their reserve (``DiskReserve``).
final class SpaceService: NodeService {
  /// Writes cannot use up so much between two of the rare measurements.
  private static let ampleBytes: UInt64 = 4 << 30
  private static let intervals = (ample: Span.seconds(1), scarce: Span.milliseconds(50))

  private unowned let node: Node
  /// Nil until the free space is known.
  private var reserve: DiskReserve?
  /// Nil while a measurement is under way.
  private var measureAt: Instant? = .zero
  /// As ``DiskReserve/isTight(unflushedBytes:)``, at the last tick.
  private(set) var isTight = false
  /// The disk may not hold more than what waits for a flush already.
  private(set) var awaitsFlush = false
  /// Whether another node had reached its reserve at the last tick. Each write asks.
  private var isAnyPeerFull = false

  init(_ node: Node) { self.node = node }

  var isReserveReached: Bool { reserve?.isReached ?? false }

  var isReserveSpent: Bool { reserve?.isSpent ?? false }

  /// Whether this node or another has reached its reserve.
  var isAnyReserveReached: Bool { isReserveReached || isAnyPeerFull }

  /// The voters that have reached their reserve, if the others are no majority. Otherwise none.
  ///
  /// A follower cannot skip entries. So its leader must stop while a majority still has room for the entries that delete.
  func fullVoters(of replica: Replica) -> [NodeID] {
    let voters: [NodeID] = replica.raft.membership.voters.map(\.node)
    let full = voters.filter {
      $0 == node.configuration.node ? isReserveReached : node.fitness.isAtReserve($0, now: node.time)
    }
    return 2 * (voters.count - full.count) > voters.count ? [] : full
  }

  func refusal(naming full: [NodeID]) -> Answer {
    let members: [Member] = node.members?.members ?? node.configuration.members
    let names = full.map { id in members.first { $0.node == id }?.name ?? "node \(id.rawValue)" }
    return .refused(.diskFull(of: names))
  }

  func tick(now: Instant) {
    guard let measure = node.configuration.measureDisk else { return }
    if let due = measureAt, due <= now { run(measure) }
    isAnyPeerFull = node.fitness.isAnyPeerAtReserve(now: now)
    guard let reserve else { return }
    let unflushedBytes: Int = node.active.reduce(0) { sum, replica in
      sum + replica.store.unflushedBytes + (reserve.countsPages ? replica.store.unflushedPageBytes : 0)
    }
    isTight = reserve.isTight(unflushedBytes: unflushedBytes)
    awaitsFlush = unflushedBytes > reserve.unflushedBytesMax
    node.journal.keepsFreeSegments = !isTight
  }

  private func run(_ measure: @escaping () -> FileSystemSpace?) {
    measureAt = nil
    var space: FileSystemSpace?
    node.run(on: .background, { space = measure() }, then: { [unowned self] _, now in measured(space, now: now) })
  }

  /// A measurement that fails changes nothing.
  private func measured(_ space: FileSystemSpace?, now: Instant) {
    let isScarce: Bool = space.map { $0.freeBytes < Self.ampleBytes } ?? false
    measureAt = now + (isScarce ? Self.intervals.scarce : Self.intervals.ample)
    guard let space else { return }
    let freePageBytes: Int = node.replicas.reduce(0) { $0 + $1.store.freePageBytes }
    reserve = DiskReserve(space, freePageBytes: freePageBytes, wasReached: isReserveReached)
    if isReserveReached { Probes.hit(.diskIsDownToItsReserve) }
  }
}
