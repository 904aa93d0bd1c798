internal import Catalog
internal import DataAPI
internal import Items
internal import Messages

/// One page of a stream's shards. Ids ascend, so a parent comes before its children, and siblings follow each other.
struct ShardListing {
  let stream: KnownStream
  private let catalog: Catalog
  private let limit: Int
  /// The shards behind the page's start that pass the filter.
  private let wanted: [ShardID]
  private let closed: Set<ShardID>
  /// Of the asked shards that know the stream.
  var spans: [ShardID: StreamSpan] = [:]

  init(_ stream: KnownStream, in catalog: Catalog, childrenOf parent: ShardID?, after start: String?, limit: Int) {
    (self.stream, self.catalog, self.limit) = (stream, catalog, limit)
    let map = catalog.shardMap
    let children = parent.map { map?.split(of: $0)?.children ?? [] }
    closed = Set(map?.closedShards.map(\.id) ?? [])
    wanted = (map?.allShards.map(\.id).sorted() ?? []).filter {
      children?.contains($0) != false && StreamShardName.id(of: $0, in: stream) > start ?? ""
    }
  }

  /// Only the closed shards themselves know whether they have the stream.
  var asked: [ShardID] { closed.sorted() + wanted.filter { !closed.contains($0) }.prefix(limit) }

  /// A shard that has not followed a change of the stream yet makes it one that is under way.
  var status: String {
    if stream.isOpen { return asked.contains { spans[$0] == nil && !closed.contains($0) } ? "ENABLING" : "ENABLED" }
    return spans.keys.contains { end(of: $0) == nil } ? "DISABLING" : "DISABLED"
  }

  func write(to writer: inout JSONWriter) {
    let rest = wanted.filter { !closed.contains($0) || isListed($0) }
    writer.key("Shards")
    writer.beginArray()
    for shard in rest.prefix(limit) where isListed(shard) { write(shard, to: &writer) }
    writer.endArray()
    if rest.count > limit { writer.member("LastEvaluatedShardId", StreamShardName.id(of: rest[limit - 1], in: stream)) }
  }

  /// A parent whose records have expired stays as long as its own parent, or consumers would lose the order (TRAPS 53).
  private func isListed(_ shard: ShardID) -> Bool {
    if spans[shard] != nil { return true }
    guard let parent = catalog.shardMap?.parent(of: shard) else { return !stream.isOpen && !closed.contains(shard) }
    return stream.isOpen && closed.contains(shard) && isListed(parent)
  }

  /// Without records a shard ends at its start.
  private func end(of shard: ShardID) -> UInt64? {
    guard let span = spans[shard] else { return 0 }
    guard stream.showsEnd(of: shard, in: catalog) else { return nil }
    // A parent may still be searching for its last record.
    return (closed.contains(shard) ? span.until ?? span.end : span.until).map { max($0, span.horizon + 1) }
  }

  private func write(_ shard: ShardID, to writer: inout JSONWriter) {
    let numbers = SequenceText(of: shard, in: catalog.shardMap)
    writer.beginObject()
    writer.member("ShardId", StreamShardName.id(of: shard, in: stream))
    writer.key("SequenceNumberRange")
    writer.beginObject()
    writer.member("StartingSequenceNumber", numbers.text(spans[shard].map { $0.horizon + 1 } ?? 0))
    if let end = end(of: shard) { writer.member("EndingSequenceNumber", numbers.text(end)) }
    writer.endObject()
    if let parent = catalog.shardMap?.parent(of: shard), spans[shard]?.isInherited != false {
      writer.member("ParentShardId", StreamShardName.id(of: parent, in: stream))
    }
    writer.endObject()
  }
}
