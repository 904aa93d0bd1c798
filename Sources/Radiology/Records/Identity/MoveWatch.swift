internal import Client
internal import Items
internal import OS
internal import Streams

/// Carries over an attribute that another application adds between the read of an item and its move.
///
/// No condition can rule out an attribute of unknown name, and a transaction returns no items. Only the stream shows what
/// was really deleted.
struct MoveWatch {
  typealias Move = (source: RecordItem, target: RecordItem)

  private static let denied = "let the gateway read the stream"

  private let table: RecordTable
  /// Nil for a table in memory, which no other application writes.
  private let streams: HTTPStreams?
  private var stream = ""
  /// By shard.
  private var iterators: [String: String] = [:]
  /// Why the stream is of no use.
  private var obstacle: String?
  /// Why a move may have lost an attribute.
  private(set) var doubt: String?

  /// Begins at the stream's end. A merge does not wait for a stream that cannot be read.
  init(_ table: RecordTable) async {
    self.table = table
    streams = table.client.map(HTTPStreams.init(client:))
    guard let streams else { return }
    do {
      let facts = try await streams.describe(table: table.name)
      guard facts.viewType?.contains("OLD") == true, let stream = facts.stream else {
        obstacle = "no stream with old images"
        return
      }
      self.stream = stream
      for shard in try await streams.shards(of: stream) where !shard.isClosed {
        iterators[shard.id] = try await streams.iterator(stream, shard.id, .latest)
      }
    } catch {
      obstacle = Self.isDenial(error) ? Self.denied : "the stream could not be read"
    }
  }

  /// One transaction, so each item is always in exactly one partition.
  mutating func commit(_ moves: [Move]) async throws {
    let earlier = doubt
    if streams != nil { doubt = "a move was interrupted" }
    do {
      try await table.commit(moves.flatMap { [$0.source, $0.target] })
    } catch {
      // If all are gone, only the answer was lost, or another gateway has moved them.
      for move in moves where try await table.get(move.source.key).exists {
        doubt = earlier
        throw error
      }
    }
    try await confirm(moves)
    doubt = obstacle
  }

  private static func isDenial(_ error: any Error) -> Bool {
    (error as? StreamsFailure)?.isDenial ?? ((error as? CallError)?.code == "AccessDeniedException")
  }

  private mutating func confirm(_ moves: [Move]) async throws {
    guard let streams else { return }
    var open = moves
    let deadline = ContinuousClock.now + RecordLimits.moveWatchMax
    while !open.isEmpty, obstacle == nil {
      if .now >= deadline { obstacle = "the stream did not show a move" }
      for (shard, iterator) in iterators where !open.isEmpty && .now < deadline {
        do {
          try await readPage(of: shard, at: iterator, from: streams, settling: &open)
        } catch {
          // After any other failure, the next round reads the page again.
          if Self.isDenial(error) { obstacle = Self.denied }
        }
      }
      if !open.isEmpty { try await TaskTimer.sleep(for: .milliseconds(250)) }
    }
  }

  /// `ShardReader` would wait for the service beyond the deadline, and would not repeat a page after a failed write.
  private mutating func readPage(
    of shard: String, at iterator: String, from streams: HTTPStreams, settling open: inout [Move]
  ) async throws {
    let page = try await streams.call("GetRecords", .streams) { $0.member("ShardIterator", iterator) }
    for record in page["Records"]?.elements ?? [] where record["eventName"]?.text == "REMOVE" {
      guard let deleted = try record["dynamodb"]?["OldImage"].map(RecordItem.init(json:)),
        let found = open.firstIndex(where: { $0.source.key == deleted.key })
      else { continue }
      try await carry(deleted, after: open[found])
      open.remove(at: found)
    }
    guard let next = page["NextShardIterator"]?.text else { return try await followChildren(of: shard, in: streams) }
    iterators[shard] = next
  }

  /// Until they are listed, the parent's last page is read again.
  private mutating func followChildren(of parent: String, in streams: HTTPStreams) async throws {
    let children = try await streams.shards(of: stream).filter { $0.parent == parent }
    for child in children where iterators[child.id] == nil {
      iterators[child.id] = try await streams.iterator(stream, child.id, .oldest)
    }
    if !children.isEmpty { iterators[parent] = nil }
  }

  private func carry(_ deleted: RecordItem, after move: Move) async throws {
    let read = move.source.stored ?? [:]
    let missed = Set(deleted.attributes.keys).union(read.keys).filter { deleted.attributes[$0] != read[$0] }
    guard !missed.isEmpty else { return }
    let target = try await table.get(move.target.key)
    // A value that was written after the move is newer.
    for name in missed where target.exists && target.attributes[name] == move.target.attributes[name] {
      target.attributes[name] = deleted.attributes[name]
    }
    if target.isChanged { try await table.commit([target]) }
  }
}
