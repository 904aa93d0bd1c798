import Catalog
import Environment
import Items
import Messages
import Raft
import Replicas
import Shards
import Store

/// Holds a read of a global index until the writes before it have reached the index. It sees only the writes of the shards
/// on this node. A question for sizes waits likewise, and then gets a new count.
final class FreshIndexReads: NodeService {
  private struct Held {
    let request: Request
    let to: ReplyTo
    let tables: [TableID]
    /// The ends of their feeds in each shard when the read came, or when that shard began to serve.
    var marks: [ShardID: [UInt64]] = [:]
  }

  /// A count holds up the node's loop. Larger tables get the figures of ``SizeKeeper``.
  private static let countedMax = TableSize(rows: 100_000, bytes: 64 << 20)

  private unowned let node: Node
  private var held: [Held] = []

  init(_ node: Node) { self.node = node }

  /// True if the request is answered from here.
  func holds(_ request: Request, to: ReplyTo, _ replica: Replica) -> Bool {
    guard let shard = replica.shard else { return false }
    let sources: [TableID] =
      switch request.operation {
      case .range(let range): [range.lower.table]
      case .sizes(let tables): tables
      default: []
      }
    var read = Held(request: request, to: to, tables: sources.compactMap(shard.indexRows.table(ofGlobal:)))
    guard !read.tables.isEmpty, mustWait(&read) else {
      guard let answer = count(request, replica) else { return false }
      node.answer(to, answer, term: replica.raft.term)
      return true
    }
    if held.count < node.configuration.operationsMax {
      held.append(read)
    } else {
      node.answer(to, .refused(.overloaded))
    }
    return true
  }

  func follow(_ output: ReplicaOutput, now: Instant) {
    guard !held.isEmpty else { return }
    for var read in exchange(&held, with: []) {
      guard let replica = node.replica(GroupID(read.request.shard)), replica.isServing else {
        node.answer(read.to, .refused(.notLeader(leader: nil)))
        continue
      }
      if mustWait(&read) {
        held.append(read)
      } else if let answer = count(read.request, replica) ?? replica.submit(read.request, to: read.to, now: now) {
        node.answer(read.to, answer, term: replica.raft.term)
      }
    }
  }

  /// Nil if the replica is to answer.
  private func count(_ request: Request, _ replica: Replica) -> Answer? {
    guard case .sizes(let tables) = request.operation, replica.isServing, let shard = replica.shard,
      shard.stage < .closing, shard.count?.asOf != shard.itemsChangedAt, let view = try? replica.store.view()
    else { return nil }
    defer { view.close() }
    var sizes: [TableSize] = []
    for table in tables {
      guard shard.holds(table) else {
        sizes.append(TableSize())
        continue
      }
      var size = TableSize()
      var isSmall: Bool { size.rows <= Self.countedMax.rows && size.bytes <= Self.countedMax.bytes }
      let end = RowKey(table: TableID(table.rawValue + 1), hash: 0)
      do {
        try view.scanInPlace(from: RowKey(table: table, hash: 0).bytes, to: end.bytes) { _, value in
          size += TableSize(rows: 1, bytes: UInt64(EncodedItem.sizeBytes(of: value)))
          return isSmall ? .proceed : .stop
        }
      } catch {
        // The regular count meets the same error, and reports it.
        return nil
      }
      guard isSmall else { return nil }
      sizes.append(size)
    }
    return .sizes(sizes)
  }

  private func mustWait(_ read: inout Held) -> Bool {
    let sources = node.requests.shardMap.allShards.compactMap { node.replica(GroupID($0.id)) }
    return sources.count { mustWait(&read, for: $0) } > 0
  }

  private func mustWait(_ read: inout Held, for source: Replica) -> Bool {
    guard let shard = source.shard, source.isServing else { return true }
    let marks = read.marks[source.group.shard] ?? read.tables.map(shard.feedEnd)
    read.marks[source.group.shard] = marks
    return zip(read.tables, marks).contains { table, mark in
      shard.indexRows.carriedTables.contains(table) && node.indexes.arrived(from: table, in: source.group) < mark
    }
  }
}
