public import Environment
public import Messages
import Raft
import Replicas

/// Brings replicas that lag beyond the log up to date: it serves the states of groups to other nodes, and fetches those of its
/// own replicas.
final class SnapshotService: NodeService {
  /// A fetch, its replica, and the store that it builds.
  struct Fetching {
    let replica: Replica
    var fetch: SnapshotFetch
    var build: SnapshotBuild?
  }

  unowned let node: Node
  var server = SnapshotServer()
  /// In the order in which they were begun; each of another group and from another server.
  private(set) var fetches: [Fetching] = []
  /// A fetch that failed here is not begun again before this time.
  private var retryAt = Instant.zero
  /// A follower was refused because the overlays were too full. Until then they are flushed at full speed.
  var roomWantedUntil: Instant = .zero
  /// Draws the ids of fetches and snapshots, so that they do not repeat after a restart.
  var random: SeededRandom

  /// Since the node started.
  var servedCount = 0
  var installedCount = 0

  /// A wiped node of a large cluster gets offers from all other nodes at once.
  private static let fetchesMax = 8
  private static let retryDelay = Span.seconds(1)

  init(_ node: Node, seed: UInt64) {
    self.node = node
    random = SeededRandom(seed: seed)
  }

  func tick(now: Instant) {
    server.endIdle(now: now)
    keepFetching(now: now)
  }

  func follow(_ output: ReplicaOutput, now: Instant) { advance(output.snapshotOffers, now: now) }

  func left(_ replica: Replica, now: Instant) { server.endSessions(of: replica.group, now: now) }

  /// The fetch of a group's state.
  subscript(group: GroupID) -> Fetching? {
    get { fetches.first { $0.fetch.group == group } }
    set {
      let position = fetches.firstIndex { $0.fetch.group == group }
      switch (position, newValue) {
      case (let position?, let fetching?): fetches[position] = fetching
      case (let position?, nil): fetches.remove(at: position)
      case (nil, let fetching?): fetches.append(fetching)
      case (nil, nil): break
      }
    }
  }

  func isFetching(_ group: GroupID) -> Bool { self[group] != nil }

  /// Whether a fetch may begin. A slow or dead server must not delay snapshots from other servers: their groups may
  /// need this member for a majority.
  func mayFetch(_ group: GroupID, from server: NodeID, now: Instant) -> Bool {
    retryAt <= now && fetches.count < Self.fetchesMax && !node.splits.children.isMaking(group)
      && !fetches.contains { $0.fetch.group == group || $0.fetch.server == server }
  }

  func fetchFailed(now: Instant) { retryAt = now + Self.retryDelay }

  func send(_ frame: SnapshotFrame, to peer: NodeID) { node.effects.bulk.append((peer, frame.encode())) }

  /// Entries after this one are needed by a follower that fetches the group's state, or has just fetched it.
  func neededAfter(_ group: GroupID) -> LogIndex? { server.neededAfter(group) }
}

extension Node {
  /// A frame from another node's bulk connection. One that cannot be read is dropped.
  public func receivedBulk(_ frame: [UInt8], from node: NodeID, now: Instant) {
    guard let frame = try? SnapshotFrame(frame) else { return }
    snapshots.received(frame, from: node, now: now)
  }

  /// Since the node started.
  public var snapshotsServed: Int { snapshots.servedCount }
  public var snapshotsInstalled: Int { snapshots.installedCount }

  public var isFetchingSnapshot: Bool { !snapshots.fetches.isEmpty }
}
