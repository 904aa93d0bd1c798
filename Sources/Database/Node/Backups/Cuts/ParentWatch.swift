import Catalog
import Environment
import Messages

/// Knows the ancestors of shards, and asks each closed one until it has stored its last changes (TRAPS 62).
///
/// It works beside the rounds. So a closed shard without a leader delays the storing of cuts, and makes no hole.
final class ParentWatch {
  private struct Owing {
    let shard: ShardID
    /// Nil until it has answered.
    var tables: Set<TableID>?
    var request: (id: UInt64, isRelayed: Bool)?
    var askAt = Instant.zero
  }

  private unowned let archiver: Archiver
  private var parents: [ShardID: ShardID] = [:]
  private var owing: [Owing] = []
  private var routes = ShardRoutes()

  private static let interval = Span.milliseconds(100)
  private static let timeout = Span.seconds(1)

  init(_ archiver: Archiver) { self.archiver = archiver }

  /// The parent first.
  func ancestors(of shard: ShardID) -> [ShardID] { Array(sequence(first: shard) { self.parents[$0] }.dropFirst()) }

  /// Whether no closed shard keeps a change of the table that the store lacks.
  func haveStored(_ table: TableID) -> Bool { owing.allSatisfy { $0.tables?.contains(table) == false } }

  var isIdle: Bool { owing.isEmpty }

  /// A shard retires only after it has stored everything (TRAPS 65).
  func follow(_ map: ShardMap) {
    for split in map.splits where parents[split.firstChild] == nil {
      for child in split.children { parents[child] = split.parent }
      owing.append(Owing(shard: split.parent))
    }
    let closed = Set(map.closedShards.map(\.id))
    owing.removeAll { !closed.contains($0.shard) }
  }

  func ask(now: Instant) {
    let node = archiver.node
    for (place, parent) in owing.enumerated() where parent.askAt <= now {
      if parent.request != nil { routes.failed(parent.shard) }
      guard let route = routes.route(to: parent.shard, from: node, now: now) else { continue }
      let probe = ProbeParent(orders: archiver.tracks.map(\.order))
      let request = Request(id: archiver.numbers.take(), shard: parent.shard, operation: .feature(probe))
      owing[place].request = (request.id, route.isRelay)
      owing[place].askAt = now + Self.timeout
      route.send(request, from: node, now: now)
      node.wantsTurn = true
    }
  }

  func answered(_ response: Response, by peer: NodeID, now: Instant) {
    guard let place = owing.firstIndex(where: { $0.request?.id == response.id }) else { return }
    if owing[place].request?.isRelayed == false {
      _ = archiver.node.requests.learn(response.answer, of: owing[place].shard, by: peer, now: now)
    }
    owing[place].askAt = now + Self.interval
    guard let unstored = UnstoredTables(response.answer) else { return }
    owing[place].request = nil
    owing[place].tables = Set(unstored.tables)
    if unstored.tables.isEmpty { owing.remove(at: place) }
  }
}
