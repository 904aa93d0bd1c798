public import Messages

/// The state of the metadata group: what exists in this region, and where it is.
public struct Catalog: Equatable, Sendable {
  /// Raised by every change.
  public internal(set) var version: UInt64
  /// Nil until the cluster was initialised.
  public internal(set) var shardMap: ShardMap?
  /// Ascending by name (bytewise, as `ListTables` pages).
  public internal(set) var tables: [Table]
  var nextTableID: UInt32
  /// By which rules commands are applied. See ``newestRelease``.
  public internal(set) var release: UInt8 = 0
  /// Ascending by the table's name.
  public internal(set) var residencies: [TableResidency] = []
  /// Of the global tables whose shared settings were changed.
  var settingTimes: [TableID: SettingTimes] = [:]
  /// Nil until nodes were added or taken away: before, members and places are those that the cluster was made with.
  public internal(set) var members: ClusterMembers?
  public internal(set) var localRecords: RecordSet = RecordSet()
  public internal(set) var sharedRecords: RecordSet = RecordSet()
  /// Ascending by id, so oldest first. This list is for finding: the object store has the backups.
  public internal(set) var backups: [Backup] = []
  /// Oldest first. Each has only its name, its key and its closed streams.
  public internal(set) var droppedTables: [Table] = []

  public init() {
    version = 0
    shardMap = nil
    tables = []
    nextTableID = 1
    members = nil
  }

  /// Table names are ASCII, so the order of their bytes is that of their characters. O(log n).
  public func table(named name: String) -> Table? {
    let position = self.position(of: name)
    return position < tables.count && tables[position].name == name ? tables[position] : nil
  }

  public func table(_ id: TableID) -> Table? { position(of: id).map { tables[$0] } }

  func position(of id: TableID) -> Int? { tables.indices.first { tables[$0].id == id } }

  /// Lets the compiler test a table in place. A loop over ``tables`` copies each.
  @inlinable public func tables(where isWanted: (Table) -> Bool) -> [Table] {
    tables.indices.filter { isWanted(tables[$0]) }.map { tables[$0] }
  }

  @inlinable public func hasTable(where isWanted: (Table) -> Bool) -> Bool {
    tables.indices.contains { isWanted(tables[$0]) }
  }

  /// Those with a change under way, with replicas or with options. The others need no step of the metadata group's leader.
  public var unsettledTables: [Table] {
    tables.indices.filter(isUnsettled).map { tables[$0] }
  }

  /// Reads each field in place. With a loop inside, ``tables(where:)`` would copy every table.
  private func isUnsettled(at position: Int) -> Bool {
    tables[position].status != .active || tables[position].settingsVersion == 0 || tables[position].isSharing
      || !tables[position].replicas.isEmpty || !tables[position].definition.details.options.isEmpty
      || tables[position].indexes.contains { $0.status != .active }
  }

  /// The index of the first table whose name is not below `name`.
  public func position(of name: String) -> Int {
    var low = 0
    var high = tables.count
    while low < high {
      let middle = (low + high) / 2
      if tables[middle].name < name { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
