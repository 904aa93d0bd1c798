internal import Encodings
internal import OS
internal import Settings

/// Tables, their rows and their mirror as a topology file says them.
extension Topology {
  mutating func add(_ section: SettingsSection) throws(SettingsError) {
    var definition = try TopologyTable(section)
    if backsUp, !section.has("PointInTimeRecoverySpecification") {
      definition.recoveryDays = TopologyTable.recoveryDaysMax
    }
    guard !tables.contains(where: { $0.name == definition.name }) else {
      throw section.refusal(of: "TableName", "is '\(definition.name)', which another table already uses")
    }
    tables.append(Table(definition: definition))
  }

  private func table(_ section: SettingsSection) throws(SettingsError) -> TopologyTable {
    let name = try section.text("table")
    if let table = tables.first(where: { $0.name == name }) { return table.definition }
    let hint = NearestName.of(name, among: tables.map(\.name)).map { "; did you mean '\($0)'?" } ?? ""
    throw section.refusal(of: "table", "is '\(name)', which is not among the tables\(hint)")
  }

  // MARK: Rows

  mutating func addSampleData(_ section: SettingsSection) throws(SettingsError) {
    let table = try table(section)
    guard sampleData?.table != table.name, !rowFiles.contains(where: { $0.table == table.name }) else {
      throw section.refusal(of: "table", "is '\(table.name)', which has sample data already")
    }
    guard section.has("file") else { return try addPatients(section, table) }
    for name in ["seed", "patients"] where section.has(name) {
      throw section.refusal(of: name, "is for synthetic patients and cannot be used with 'file'")
    }
    let encoding = section.has("encoding") ? try section.text("encoding") : nil
    if let cause = encoding.flatMap(EncodingChoice.refusal) {
      throw section.refusal(of: "encoding", "cannot be used: \(cause)")
    }
    rowFiles.append(
      RowFilePlan(
        table: table.name, path: Self.located(try section.text("file"), beside: source),
        numbers: try section.texts("numbers"), encoding: encoding))
  }

  private mutating func addPatients(_ section: SettingsSection, _ table: TopologyTable) throws(SettingsError) {
    guard !section.has("numbers") else { throw section.refusal(of: "numbers", "needs a 'file' with columns") }
    guard !section.has("encoding") else { throw section.refusal(of: "encoding", "needs a 'file'") }
    guard sampleData == nil else {
      throw section.refusal(of: "table", "is the second one with patients; only one table can have them")
    }
    guard table.key.map(\.attribute) == ["PK", "SK"], table.attributes.allSatisfy({ $0.type == "S" }) else {
      throw section.refusal(
        of: "table",
        "is '\(table.name)' with the key \(table.key.words), but synthetic patients have the key PK (S) and SK (S); for "
          + "rows of your own give a JSON or CSV file, such as file: \(table.name).json")
    }
    sampleData = SampleDataPlan(
      table: table.name, seed: UInt64(try section.integer("seed")), patients: try section.integer("patients"))
  }

  /// A path that a topology file says: from the current folder or, where nothing is there, from the file's own.
  private static func located(_ path: String, beside source: String) -> String {
    guard !path.hasPrefix("/"), !Files.exists(path), let slash = source.lastIndex(of: "/") else { return path }
    let beside = String(source[...slash]) + path
    return Files.exists(beside) ? beside : path
  }

  // MARK: The mirror

  /// Where nothing says whereto, the cluster gets a PostgreSQL of its own.
  mutating func addSink(_ section: SettingsSection) throws(SettingsError) {
    let table = try table(section)
    switch table.streamView {
    case "NEW_AND_OLD_IMAGES", "NEW_IMAGE": break
    default:
      throw section.refusal(
        of: "table",
        "is '\(table.name)', \(table.streamView.map { "whose stream shows \($0)" } ?? "which has no stream"); a sink "
          + "needs in the table: StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}")
    }
    let mapping = section.has("mapping") ? try section.text("mapping") : nil
    sink = Sink(
      name: try section.text("name"), table: table.name,
      mapping: mapping.map { $0.contains(".") ? Self.located($0, beside: source) : $0 },
      postgres: section.has("postgres") ? try section.text("postgres") : nil,
      createsTables: try section.flag("createTables"))
    if sink?.postgres == nil, postgres == nil { postgres = Postgres(name: "postgres", port: 0) }
  }
}
