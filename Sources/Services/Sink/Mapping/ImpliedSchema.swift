internal import PostgreSQL

/// The PostgreSQL tables that a mapping implies: a column for each that it fills, with its type; the key as primary key;
/// and a foreign key wherever a column has the name, type and origin of another table's key.
///
/// So `customer_id` of orders refers to the key `customer_id` of customers where both are made of `{customerId}`, or of
/// an attribute of that name.
struct ImpliedSchema {
  struct ForeignKey: Equatable {
    /// Index of the referring column.
    var column: Int
    /// Index of the table whose key it refers to.
    var parent: Int
  }

  let tables: [TableRule]
  /// Beside `tables`. Together they form no circle, so that one table can always be filled first.
  private(set) var foreignKeys: [[ForeignKey]]

  init(_ tables: [TableRule]) {
    self.tables = tables
    foreignKeys = tables.map { _ in [] }
    for table in tables.indices {
      for column in tables[table].columns.indices where column != tables[table].key {
        guard let parent = parent(of: table, column), !leads(from: parent, to: table) else { continue }
        foreignKeys[table].append(ForeignKey(column: column, parent: parent))
      }
    }
  }

  /// The one table whose key the column repeats; nil where there is none, or more than one.
  private func parent(of table: Int, _ column: Int) -> Int? {
    let own = tables[table].columns[column]
    let parents = tables.indices.filter { other in
      let key = tables[other].columns[tables[other].key]
      return other != table && key.name == own.name && key.type == own.type && key.source.name == own.source.name
    }
    return parents.count == 1 ? parents[0] : nil
  }

  private func leads(from start: Int, to end: Int) -> Bool {
    start == end || foreignKeys[start].contains { leads(from: $0.parent, to: end) }
  }

  /// Indices of the tables, none before its parents.
  var parentsFirst: [Int] {
    var order: [Int] = []
    while order.count < tables.count {
      let next = tables.indices.filter { table in
        !order.contains(table) && foreignKeys[table].allSatisfy { order.contains($0.parent) }
      }
      order += next
    }
    return order
  }

  // MARK: SQL

  /// On one line, as errors show it.
  func creation(of table: Int) -> String {
    let rule = tables[table]
    let columns = rule.columns.indices.map { definition(of: $0, in: table) }.joined(separator: ", ")
    return "CREATE TABLE \(Identifier.quoted(rule.table)) (\(columns));"
  }

  private func definition(of column: Int, in table: Int) -> String {
    let rule = tables[table].columns[column]
    let definition = "\(Identifier.quoted(rule.name)) \(rule.type.sqlType)"
    if column == tables[table].key { return definition + " PRIMARY KEY" }
    guard let foreignKey = foreignKeys[table].first(where: { $0.column == column }) else { return definition }
    let parent = tables[foreignKey.parent]
    return definition + " REFERENCES \(Identifier.quoted(parent.table)) (\(Identifier.quoted(rule.name)))"
  }

  /// PostgreSQL makes none for foreign keys by itself, and rows are looked for by them.
  func indexes(of table: Int) -> [String] {
    let rule = tables[table]
    return foreignKeys[table].map {
      "CREATE INDEX ON \(Identifier.quoted(rule.table)) (\(Identifier.quoted(rule.columns[$0.column].name)));"
    }
  }
}

extension ColumnType {
  /// The type of a column that holds it.
  var sqlType: String { cast.isEmpty ? "text" : String(cast.dropFirst(2)) }
}

extension ColumnRule.Source {
  /// Of the attribute or the part.
  var name: String {
    switch self {
    case .attribute(let name): String(decoding: name, as: UTF8.self)
    case .part(let name, _): name
    }
  }
}
