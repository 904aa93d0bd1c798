internal import Items
internal import OS
internal import Streams
internal import Synchronization

extension ChangeFollower {
  /// Stores a position near the end of each shard. A consistent scan that begins afterwards sees all changes before it.
  ///
  /// Any earlier position would be correct, too. But the stream would soon trim an old one, and that looks like a loss.
  func anchor() async throws {
    pair.show("finding the end of the stream")
    forgetReaders()
    guard let stream: String = try await describeSource().stream else {
      guard pair.run.haveWritesStopped || pair.onlyCompares else {
        throw CopyError("the stream of \(pair.source.name) was turned off; turn it on again")
      }
      return pair.change { ($0.stream, $0.shards) = (nil, [:]) }
    }
    let api: HTTPStreams = pair.run.source.service.api
    let shards: [StreamShard] = try await patiently { try await api.shards(of: stream) }
    let isGantry: Bool = try await patiently { try await api.origin(of: shards.first?.id ?? "", in: stream) } != nil
    pair.change { ($0.stream, $0.isStreamPrompt, $0.shards) = (stream, isGantry, [:]) }
    let parents: Set<String> = Set(shards.compactMap(\.parent))
    try await TaskSlots.each(shards.count, width: CopyLimits.shardsAtOnceMax) { [self] index in
      let shard: String = shards[index].id
      // No record of a parent may be applied if newer ones of its children are skipped.
      if parents.contains(shard) { return pair.change { $0.shards[shard] = CopyCheckpoint.ended } }
      let origin: String? = isGantry ? try await patiently { try await api.origin(of: shard, in: stream) } : nil
      let position: JSONValue = try await patiently { try await end(of: shard, in: stream, origin: origin) }
      pair.change { $0.shards[shard] = position }
    }
  }

  /// An iterator cannot be stored, so this looks for a record: a new one if the shard is busy, else its last one.
  private func end(of shard: String, in stream: String, origin: String?) async throws -> JSONValue {
    var reader: ShardReader = newReader(shard, stream, after: nil)
    try await reader.skipToLatest()
    for _ in 1...3 {
      if case .records(let records) = try await reader.next(), let last: ShardRecord = records.last {
        return JSONValue.text(last.sequence)
      }
    }
    reader = newReader(shard, stream, after: origin)
    let startMs: Int = EpochTime.nowMs
    var position: String? = origin
    var emptyPagesLeft = ShardReader.emptyPagesAtEnd
    while emptyPagesLeft > 0 {
      reader.hurry()
      switch try await reader.next() {
      case .end: return CopyCheckpoint.ended
      case .gap: position = nil
      case .records(let records):
        position = records.last?.sequence ?? position
        emptyPagesLeft = records.isEmpty ? emptyPagesLeft - 1 : ShardReader.emptyPagesAtEnd
        if records.last?.createdMs ?? 0 >= startMs { emptyPagesLeft = 0 }
      }
    }
    return position.map { JSONValue.text($0) } ?? .null
  }

  func newReader(_ shard: String, _ stream: String, after position: String?) -> ShardReader {
    ShardReader(pair.run.source.service, stream: stream, shard: shard, after: position, logger: pair.run.logger)
  }

  func describeSource() async throws -> TableBlueprint {
    let now: TableBlueprint? = try await TableBlueprint(pair.source.name, at: pair.run.source)
    guard let now, now.identity == pair.blueprint.identity else {
      throw CopyError("the source table \(pair.source.name) was deleted")
    }
    return now
  }

  /// Repeats calls of the Streams API while the source is away.
  func patiently<Value>(_ body: () async throws -> Value) async throws -> Value {
    let start: ContinuousClock.Instant = .now
    var attempt: Int = 0
    while true {
      do {
        return try await body()
      } catch let failure as StreamsFailure where failure.isTransient && .now - start < pair.run.source.patience {
        attempt += 1
        try await pair.run.source.pause(after: attempt, failure.description)
      }
    }
  }
}
