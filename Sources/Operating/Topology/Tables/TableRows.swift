internal import Dates
internal import Encodings
package import Items
internal import SampleData
package import Settings
internal import System

/// The rows that a topology has for a new table.
package struct TableRows {
  /// A larger file is for a client of its own: its items lie in memory here.
  private static let fileBytesMax = 64 << 20

  package var items: [AttributeMap]
  /// For people: "3 rows of orders.csv".
  package var what: String
  package var notes: [String] = []

  /// Nil where the topology has none for the table. Throws where a file cannot be taken, with its line.
  package static func of(_ table: TopologyTable, in topology: Topology) throws(SettingsError) -> TableRows? {
    if let items = topology.startingTables.entry(table.name)?.items, !items.isEmpty {
      return TableRows(items: items, what: items.count == 1 ? "1 item" : "\(items.count) items")
    }
    if let plan = topology.rowFiles.first(where: { $0.table == table.name }) { return try read(plan, table) }
    guard let plan = topology.sampleData, plan.table == table.name else { return nil }
    let day = CalendarDay(wallTimeMs: RealClock().wallTimeMs)
    let items = SampleData(seed: plan.seed, patients: plan.patients, day: day).items
    return TableRows(
      items: items,
      what: "\(plan.patients) synthetic patients (\(items.count) items, seed \(plan.seed), around \(day))")
  }

  /// A file of rows, unpacked and decoded.
  static func text(_ path: String, encoding: String?, namedWith advice: String) throws(SettingsError) -> String {
    var bytes = try TextFile.bytes(
      path, bytesMax: fileBytesMax, tooLarge: "which is too much; load it with an import or a client")
    do throws(RowError) { bytes = try RowFile.unpacked(bytes, bytesMax: fileBytesMax) } catch {
      throw SettingsError(file: path, error.message)
    }
    return try TextFile.text(of: bytes, in: path, EncodingChoice(path: path, or: encoding, namedWith: advice))
  }

  private static func read(_ plan: Topology.RowFilePlan, _ table: TopologyTable) throws(SettingsError) -> TableRows {
    let text = try Self.text(plan.path, encoding: plan.encoding, namedWith: "'encoding: NAME' in 'sampleData'")
    do throws(RowError) {
      let file = try RowFile(text, of: table.rowTable, numbers: plan.numbers)
      return TableRows(items: file.items, what: "\(file.items.count) rows of \(plan.path)", notes: file.notes)
    } catch {
      throw SettingsError(file: plan.path, line: error.line, error.message)
    }
  }
}

extension TopologyTable {
  /// What rows of a file must fit.
  var rowTable: RowTable {
    RowTable(
      name: name, partition: key[0].attribute, sort: key.count > 1 ? key[1].attribute : nil,
      types: Dictionary(uniqueKeysWithValues: attributes.map { ($0.attribute, $0.type) }),
      indexSortKeys: (localIndexes + globalIndexes).flatMap(\.key).filter { $0.role == .sort }.map(\.attribute))
  }
}

extension Topology {
  package func hasRows(for table: String) -> Bool {
    sampleData?.table == table || rowFiles.contains { $0.table == table }
      || startingTables.entry(table)?.items.isEmpty == false
  }

  /// Reads the files whose rows the next start loads, so that a wrong one is refused before any process runs.
  public func checkRows(for folder: DataFolder) throws {
    let state = try ClusterState.load(folder)
    let record = state.map { TableRecord.load(folder, cluster: $0.cluster) }
    for table in tables
    where record?.entry(table.name)?.rows != .settled && rowFiles.contains(where: { $0.table == table.name }) {
      _ = try TableRows.of(table.definition, in: self)
    }
  }
}
