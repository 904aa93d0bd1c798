import Environment
import Messages
import Raft
import Replicas
import Shards

/// A shard leader's side of a cut (TRAPS 42). It holds back writes from ``BeginCut`` until ``EndCut``, or until its patience
/// ends. Reads, and plain writes to other tables, go on.
final class CutService: NodeService {
  private struct Paused {
    let replica: Replica
    let name: UInt64
    let tables: Set<TableID>
    let since: Instant
    let until: Instant
    var held: [(request: Request, to: ReplyTo)] = []
  }

  private unowned let node: Node
  private var paused: [Paused] = []
  /// Requests to end a cut. They wait until the log is applied up to the cut's place.
  private var endings: [(replica: Replica, request: Request, to: ReplyTo)] = []
  private var nextPause: UInt64

  private static let patienceMsMax: UInt64 = 500

  /// - Parameter firstPause: a random number, so that no request from before a restart names a pause.
  init(_ node: Node, firstPause: UInt64) {
    self.node = node
    nextPause = firstPause
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let feature) = request.operation, let replica: Replica = node.replica(GroupID(request.shard)),
      replica.shard != nil
    else { return false }
    if let begin: BeginCut = feature as? BeginCut {
      node.answer(to, pause(replica, begin, now: now), term: replica.raft.term)
      return true
    }
    guard let end: EndCut = feature as? EndCut else { return false }
    resume(now: now, isVoid: false) { $0.replica === replica && $0.name == end.pause }
    guard !replica.hasReachedCut, replica.shard?.archive.pause?.name == end.pause else { return false }
    // The sender of an earlier request has given it up.
    endings.removeAll { $0.replica === replica }
    endings.append((replica, request, to))
    return true
  }

  private func pause(_ replica: Replica, _ begin: BeginCut, now: Instant) -> Answer {
    guard replica.isServing, !replica.isSwitching else { return .refused(.notLeader(leader: replica.leader)) }
    guard let shard = replica.shard, shard.stage < .closing else { return .refused(.wrongShard) }
    resume(now: now, isVoid: true) { $0.replica === replica }
    nextPause += 1
    replica.begin(ShardArchive.Pause(name: nextPause, tables: begin.tables))
    let patience: Span = .milliseconds(min(begin.patienceMs, Self.patienceMsMax))
    paused.append(
      Paused(replica: replica, name: nextPause, tables: Set(begin.tables), since: now, until: now + patience))
    node.isPausing = true
    return EndCut(pause: nextPause).answer
  }

  /// Keeps the request if its shard pauses and it could be the cause of a change in the cut.
  func holds(_ request: Request, to: ReplyTo, _ replica: Replica) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .cutWithoutPause { return false }
    #endif
    guard let place: Int = paused.firstIndex(where: { $0.replica === replica }) else { return false }
    switch request.operation {
    case .write(let write) where paused[place].tables.contains(write.key.table): break
    case .feature(let feature) where !feature.has(.readOnly): break
    case .region: break
    default: return false
    }
    Probes.hit(.writeWaitsForACut)
    if paused[place].held.count < node.configuration.operationsMax {
      paused[place].held.append((request, to))
    } else {
      node.answer(to, .refused(.overloaded), term: replica.raft.term)
    }
    return true
  }

  private func resume(now: Instant, isVoid: Bool, where isOver: (Paused) -> Bool) {
    while let place: Int = paused.firstIndex(where: isOver) {
      let pause: Paused = paused.remove(at: place)
      node.isPausing = !paused.isEmpty
      node.archiveJobs.counts.paused = node.archiveJobs.counts.paused + now.since(pause.since)
      pause.replica.shard?.archive.pause?.isHolding = false
      if isVoid { pause.replica.shard?.archive.pause = nil }
      for (request, to) in pause.held { node.submit(request, to: to, now: now) }
      node.wantsTurn = true
    }
  }

  func tick(now: Instant) { endOverdue(now: now) }

  func follow(_ output: ReplicaOutput, now: Instant) {
    endOverdue(now: now)
    while let place: Int = endings.firstIndex(where: { $0.replica.hasReachedCut }) {
      let (_, request, to): (Replica, Request, ReplyTo) = endings.remove(at: place)
      node.submit(request, to: to, now: now)
      node.wantsTurn = true
    }
  }

  func left(_ replica: Replica, now: Instant) {
    resume(now: now, isVoid: true) { $0.replica === replica }
    endings.removeAll { $0.replica === replica }
  }

  private func endOverdue(now: Instant) {
    guard !paused.isEmpty else { return }
    resume(now: now, isVoid: true) { $0.until <= now || $0.replica.shard?.archive.pause?.name != $0.name }
  }
}
