package import Items
internal import OS
internal import SampleData
package import Settings

/// The tables and items of `--tables` and `--items`. All of it was read and checked, and lies in memory.
package struct StartingTables: Sendable {
  package struct Entry: Sendable {
    package let table: TopologyTable
    /// Where a template describes it.
    package let source: String
    package fileprivate(set) var items: [AttributeMap] = []
    /// Where the item of each key comes from.
    fileprivate var origins: [[AttributeValue?]: String] = [:]
  }

  package private(set) var entries: [Entry] = []
  /// What somebody should know who expected another result.
  package var notes: [String] = []

  package init() {}

  package var names: [String] { entries.map(\.table.name) }

  func entry(_ name: String) -> Entry? { entries.first { $0.table.name == name } }

  /// The name must be new.
  package mutating func add(_ table: TopologyTable, from source: String) {
    entries.append(Entry(table: table, source: source))
  }

  /// - Parameters:
  ///   - path: a file of items, or the folder of an export, which is always UTF-8.
  ///   - encoding: of `--encoding`.
  package mutating func addItems(at path: String, encoding: String?, to name: String) throws(SettingsError) {
    let place = try index(of: name, for: path)
    let table = entries[place].table.rowTable
    let isFolder = Files.exists(path + "/.")
    for file in isFolder ? try Self.dataFiles(ofExport: path) : [path] {
      let text = try TableRows.text(file, encoding: isFolder ? nil : encoding, namedWith: "--encoding NAME")
      // An export has a file for each shard, even for an empty one.
      if isFolder, text.isEmpty { continue }
      let isIon = text.hasPrefix("$ion_1_0") || [".ion", ".ion.gz", ".ion.zst"].contains(where: file.hasSuffix)
      let rows: RowFile
      do throws(RowError) { rows = isIon ? try RowFile(ion: text, of: table) : try RowFile(text, of: table) } catch {
        throw SettingsError(file: file, line: error.line, error.message)
      }
      try take(rows, from: file, at: place)
    }
  }

  /// - Parameter items: in DynamoDB JSON.
  package mutating func addItems(_ items: [JSONValue], from source: String, to name: String) throws(SettingsError) {
    guard !items.isEmpty else { return }
    let place = try index(of: name, for: source)
    let rows: RowFile
    do throws(RowError) {
      rows = try RowFile(items.map(\.compact).joined(separator: "\n"), of: entries[place].table.rowTable)
    } catch {
      throw SettingsError(file: source, "item \(error.line ?? 1) of \(name): \(error.message)")
    }
    try take(rows, from: source, at: place)
  }

  private func index(of name: String, for source: String) throws(SettingsError) -> Int {
    if let index = names.firstIndex(of: name) { return index }
    throw SettingsError(
      file: source, "has items for '\(name)', but the tables of --tables are: \(names.joined(separator: ", "))")
  }

  private mutating func take(_ rows: RowFile, from source: String, at place: Int) throws(SettingsError) {
    let table = entries[place].table
    let key = table.key.map { Array($0.attribute.utf8) }
    for (number, item) in zip(1..., rows.items) {
      guard let other = entries[place].origins.updateValue(source, forKey: key.map { item[$0] }) else { continue }
      throw SettingsError(
        file: source,
        "item \(number) has the same key as an item of \(other); \(table.name) holds one item for each key")
    }
    entries[place].items += rows.items
    notes += rows.notes.map { "\(source): \($0)" }
  }

  private static func dataFiles(ofExport folder: String) throws(SettingsError) -> [String] {
    let files = Files.names(in: "\(folder)/data").filter { !$0.hasPrefix(".") }.sorted()
    guard !files.isEmpty else {
      throw SettingsError(file: folder, "is a folder without files in data/; name a file, or the folder of one export")
    }
    return files.map { "\(folder)/data/\($0)" }
  }
}

extension Topology {
  /// With these tables after its own.
  package func adding(_ given: StartingTables) throws(SettingsError) -> Topology {
    var topology = self
    topology.startingTables = given
    for entry in given.entries {
      var table = entry.table
      guard !tables.contains(where: { $0.name == table.name }) else {
        throw SettingsError(
          file: entry.source,
          "describes the table \(table.name), which the topology \(source) has too; keep one of them")
      }
      // In a topology, a table without recovery is exempt from the backup. No template means that.
      if backsUp, table.recoveryDays == nil { table.recoveryDays = TopologyTable.recoveryDaysMax }
      guard table.recoveryDays == nil || !isArchiveOff else {
        throw SettingsError(
          file: entry.source, "asks for recovery of \(table.name), which needs the archive that is off in \(source)")
      }
      topology.tables.append(Table(definition: table))
    }
    return topology
  }

  /// The file that describes a table.
  package func source(of table: String) -> String { startingTables.entry(table)?.source ?? source }
}
