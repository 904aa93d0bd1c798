internal import Items
package import OS

/// `tables.json`: the tables of a folder's cluster as starts made or changed them. So a start can tell what was changed in
/// the topology file, which it carries out, from what clients changed, which stays.
package struct TableRecord: Equatable, Sendable {
  /// What became of a table's sample data.
  package enum Rows: String, Sendable {
    /// The start that made the table has not come to its end.
    case underWay
    /// The topology had none for it.
    case none
    /// They were loaded, or left out since the table had items.
    case settled
  }

  package struct Entry: Equatable, Sendable {
    package var table: TopologyTable
    package var rows: Rows
    /// The `TableId` of the table whose rows are under way. A client may create another table of that name.
    package var id: String?

    /// Whether the topology says nothing new of the table.
    package func isCurrent(_ wanted: TopologyTable, in topology: Topology) -> Bool {
      table == wanted && (rows == .settled || rows == .none && !topology.hasRows(for: wanted.name))
    }
  }

  static let format = 1

  /// The cluster's id: a record of another cluster, whose folder was wiped by an earlier release, says nothing.
  var cluster: String
  /// In the order in which they were made.
  package var entries: [Entry] = []

  package func entry(_ table: String) -> Entry? { entries.first { $0.table.name == table } }

  package mutating func note(_ table: TopologyTable, _ rows: Rows, id: String? = nil) {
    let entry = Entry(table: table, rows: rows, id: id)
    if let index = entries.firstIndex(where: { $0.table.name == table.name }) {
      entries[index] = entry
    } else {
      entries.append(entry)
    }
  }

  package mutating func forget(_ table: String) { entries.removeAll { $0.table.name == table } }

  /// Whether the topology says of its tables what it said at the last start.
  package func isCurrent(_ topology: Topology) -> Bool {
    let names = topology.tables.map(\.name)
    return entries.allSatisfy { names.contains($0.table.name) }
      && topology.tables.allSatisfy { entry($0.name)?.isCurrent($0.definition, in: topology) ?? false }
  }

  /// Empty where there is none, or none of this cluster. A file that cannot be read is like none: every difference is then
  /// looked for in the tables themselves.
  package static func load(_ folder: DataFolder, cluster: String) -> TableRecord {
    let none = TableRecord(cluster: cluster)
    guard let bytes = try? Files.read(folder.tablesPath), let json = try? JSONValue(parsing: bytes),
      json["format"]?.integer == format, json["cluster"]?.text == cluster
    else { return none }
    var record = none
    for entry in json["tables"]?.elements ?? [] {
      guard let request = entry["request"], var table = TopologyTable(request, expiry: entry["expiry"]?.text),
        let rows = entry["rows"]?.text.flatMap(Rows.init(rawValue:))
      else { return none }
      table.recoveryDays = entry["recoveryDays"]?.integer
      record.entries.append(Entry(table: table, rows: rows, id: entry["id"]?.text))
    }
    return record
  }

  package func save(_ folder: DataFolder) throws(CommandError) {
    try Files.replace(folder.tablesPath, with: json.indented)
  }

  private var json: JSONValue {
    .members([
      "format": .integer(Self.format), "cluster": .text(cluster),
      "tables": .array(
        entries.map {
          .members([
            "request": $0.table.request, "expiry": .text($0.table.expiry), "rows": .text($0.rows.rawValue),
            "id": .text($0.id), "recoveryDays": .integer($0.table.recoveryDays),
          ])
        }),
    ])
  }
}
