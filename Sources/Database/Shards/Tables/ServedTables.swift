import Bytes
import Catalog
import Messages

/// The tables that a shard serves, with a list of those that use each feature.
struct ServedTables {
  private var tables: [TableID: ServedTable] = [:]
  /// The table of each index.
  private var tablesOfIndexes: [TableID: ServedTable] = [:]
  /// Tables that were here once. A request to serve one may still be under way.
  private(set) var dropped: Set<TableID> = []

  /// Dropped tables whose streams can still be read.
  private(set) var remains: [TableID: ServedTable] = [:]
  /// Tables that have a feed, ascending.
  private(set) var withFeed: [TableID] = []
  /// Those with global indexes, ascending.
  private(set) var withGlobals: [TableID] = []
  /// Those with streams, ascending.
  private(set) var withStreams: [TableID] = []
  /// Those with replicas in other regions, ascending.
  private(set) var withReplicas: [TableID] = []
  /// Those that are being archived, ascending.
  private(set) var withArchives: [TableID] = []
  /// Those with changes that have not reached their global indexes, ascending.
  private(set) var owingIndexes: [TableID] = []
  /// Those with changes or copies that have not reached another region, ascending.
  private(set) var owingRegions: [TableID] = []
  /// Rises whenever a table is listed anew or leaves.
  private(set) var revision: UInt64 = 0

  subscript(table: TableID) -> ServedTable? { tables[table] }

  /// For readers of streams: also what is left of a dropped table.
  subscript(feedOf table: TableID) -> ServedTable? { tables[table] ?? remains[table] }

  subscript(index index: TableID) -> ServedTable? { tablesOfIndexes[index] }

  var all: Dictionary<TableID, ServedTable>.Values { tables.values }

  /// Tables and indexes, ascending.
  var ids: [TableID] { (Array(tables.keys) + Array(tablesOfIndexes.keys)).ordered() }

  mutating func serve(_ table: ServedTable) {
    tables[table.settings.id] = table
    for index in table.settings.indexes { tablesOfIndexes[index.id] = table }
    list(table)
  }

  mutating func forget(indexes: [TableID]) { for index in indexes { tablesOfIndexes[index] = nil } }

  /// A drop can be in the log twice. The second one leaves the table's remains listed.
  mutating func remove(_ id: TableID) -> ServedTable? {
    guard let table: ServedTable = tables.removeValue(forKey: id) else { return nil }
    unlist(id)
    return table
  }

  mutating func keep(remains table: ServedTable) {
    remains[table.settings.id] = table
    list(table)
  }

  mutating func forget(remains id: TableID) {
    remains[id] = nil
    unlist(id)
  }

  /// False if it was dropped before.
  mutating func drop(_ id: TableID) -> Bool { dropped.insert(id).inserted }

  /// Updates the lists. Call it when the readers of a table may have changed.
  mutating func list(_ table: ServedTable) {
    let id = table.settings.id
    unlist(id)
    if table.keepsFeed { Self.insert(id, into: &withFeed) }
    if !table.globals.isEmpty { Self.insert(id, into: &withGlobals) }
    if !table.feed.regions.isEmpty { Self.insert(id, into: &withReplicas) }
    if !table.feed.streams.isEmpty { Self.insert(id, into: &withStreams) }
    if table.isArchived { Self.insert(id, into: &withArchives) }
    followFeed(of: table)
  }

  /// Call it when the end of a table's feed or one of its cursors has moved.
  mutating func followFeed(of table: ServedTable) {
    Self.set(table.settings.id, isListed: table.owesIndexes, in: &owingIndexes)
    Self.set(table.settings.id, isListed: table.owesRegions, in: &owingRegions)
  }

  private static func set(_ id: TableID, isListed: Bool, in list: inout [TableID]) {
    let place = list.countBefore { $0 < id }
    let wasListed = place < list.count && list[place] == id
    guard isListed != wasListed else { return }
    if isListed { list.insert(id, at: place) } else { list.remove(at: place) }
  }

  private static func insert(_ id: TableID, into list: inout [TableID]) {
    list.insert(id, at: list.countBefore { $0 < id })
  }

  private mutating func unlist(_ id: TableID) {
    withFeed.removeAll { $0 == id }
    withGlobals.removeAll { $0 == id }
    withStreams.removeAll { $0 == id }
    withReplicas.removeAll { $0 == id }
    withArchives.removeAll { $0 == id }
    owingIndexes.removeAll { $0 == id }
    owingRegions.removeAll { $0 == id }
    revision += 1
  }
}
