import Bytes
import Catalog
public import Messages

/// Where deleted items, or their keys, are kept on purpose. The raw values appear in JSON.
public enum DeletedDataPlace: String, Sendable {
  case streams, indexes, archive, regions, tombstones, splits
}

extension ShardMachine {
  /// The tables of which this shard may still keep deleted items, ascending.
  public var deletedDataPlaces: [(place: DeletedDataPlace, table: TableID)] {
    Set(tables.ids + tables.withStreams).ordered().flatMap { id in
      (tables[feedOf: id].map(places) ?? []).map { ($0, id) }
    }
  }

  private func places(of table: ServedTable) -> [DeletedDataPlace] {
    var places: [DeletedDataPlace] = []
    if let first = table.feed.streams.first, max(table.feed.expired, first.since) < table.feed.end {
      places.append(.streams)
    }
    if !table.globals.isEmpty, table.feed.cursor < table.feed.end { places.append(.indexes) }
    if table.feed.archive != nil { places.append(.archive) }
    if !table.feed.regions.isEmpty { places.append(.regions) }
    if table.hasVersions { places.append(.tombstones) }
    if isClosed, stage < .emptied { places.append(.splits) }
    return places
  }
}
