package import Client
internal import Items
internal import Settings

extension Workload {
  /// Refuses existing tables that do not fit the workload. Its operations would fail, and a report shows only the code of
  /// an error.
  ///
  /// - Returns: the tables as they are, or as they will be created.
  @discardableResult package func checkTables(by client: DynamoClient) async throws -> [TableLayout] {
    var layouts: [TableLayout] = []
    for table in tables {
      let planned = (try? JSONValue(parsing: table.request)).map(TableLayout.init)
      let found = try await layout(of: table.name, by: client)
      if let planned, let found, !hasTemplates { try table.check(found, against: planned) }
      if let layout = found ?? planned { layouts.append(layout) }
    }
    guard case .requests(let requests) = content else { return layouts }
    let used = try WorkloadCheck(workload: requests, file: name, layouts: layouts).run()
    for name in used.keys.sorted() where !layouts.contains(where: { $0.name == name }) {
      let hint = PlaceholderScope.hint(name, among: layouts.map(\.name))
      throw SettingsError(
        file: self.name, line: used[name], "the table \(name) does not exist, and is not under 'tables'\(hint)")
    }
    return layouts
  }

  package var hasTemplates: Bool { if case .requests = content { true } else { false } }

  private func layout(of table: String, by client: DynamoClient) async throws(CallError) -> TableLayout? {
    do {
      let layout = TableLayout(try await client.description(of: table))
      return layout.isComplete ? layout : nil
    } catch {
      if error.code == "ResourceNotFoundException" { return nil }
      throw error
    }
  }
}

extension Workload.Table {
  private static let advice = "name another table with --set table=NAME (in a drill: 'set' under 'load')"

  fileprivate func check(_ found: TableLayout, against planned: TableLayout) throws(LoadError) {
    guard found.keys == planned.keys else {
      throw LoadError(
        "the table \(name) has the key \(found.keys), but the workload uses \(planned.keys); \(Self.advice), or use a "
          + "workload with the table's key")
    }
    for index in queriedIndexes {
      guard let keys = planned.indexes[index], found.indexes[index] != keys else { continue }
      throw LoadError(
        "the table \(name) has no global index \(index) with the key \(keys), but the workload queries it; \(Self.advice), "
          + "or set worklists=false")
    }
  }
}
