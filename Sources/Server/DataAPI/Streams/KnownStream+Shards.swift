package import Catalog
internal import Coordinator
package import Messages

extension KnownStream {
  /// Whether clients may see that a shard has ended. A parent's log closes it before the catalog has its children. A consumer
  /// that saw the end so early would take it for the end of the stream (TRAPS 55).
  package func showsEnd(of shard: ShardID, in catalog: Catalog) -> Bool {
    if catalog.shardMap?.split(of: shard) != nil { return true }
    // Until all shards have switched the stream off, children may still inherit it.
    let mayPassOn = catalog.table(handle.id)?.status == .updating && catalog.members?.isSplitting(shard) == true
    return !isOpen && !mayPassOn
  }
}

extension Exchange {
  var shardMap: ShardMap? { service.target.catalog.shardMap }

  /// Goes on once this process knows the shard. Another coordinator may have heard of a child first.
  func whenKnown(_ shard: ShardID, _ body: @escaping () -> Void) {
    func isKnown() -> Bool { shardMap?.range(of: shard) != nil || shardMap?.split(of: shard) != nil }
    if isKnown() { return body() }
    refreshed { [self] error in
      if let error { return fail(error) }
      if isKnown() { body() } else { fail(.shardNotFound) }
    }
  }

  package func isRetired(_ shard: ShardID) -> Bool { shardMap?.split(of: shard)?.phase == .retired }

  /// Tells whether the page is the last of its shard. In doubt it is not, and the client asks again.
  func findEnd(_ page: StreamPage, of shard: ShardID, in stream: KnownStream, _ body: @escaping (Bool) -> Void) {
    if let span = page.span, page.through < span.until ?? .max { return body(false) }
    if stream.showsEnd(of: shard, in: service.target.catalog) { return body(true) }
    service.target.submit(.refreshCatalog) { [self] _ in
      body(service.stream(stream.name)?.showsEnd(of: shard, in: service.target.catalog) ?? true)
    }
  }
}
