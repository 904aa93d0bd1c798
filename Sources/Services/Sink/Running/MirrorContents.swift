public import PostgreSQL

/// Counts what a rebind or a reload would touch. Reading it changes nothing, and runs no migration.
public struct MirrorContents: Sendable {
  /// The rows of one mapped table that belong to no item.
  public struct Strangers: Sendable {
    public var table: String
    public var rows: Int
    /// A load may still find their items, and could not bring back the values of their unmapped columns.
    public var awaitLoad: Bool
    /// Rows of unmapped tables that a foreign key's `ON DELETE` action would delete or change with them.
    public var dependents: [(table: String, rows: Int, areDeleted: Bool)]
  }

  public var items: Int
  /// The mapped rows of these items.
  public var rows: Int
  public var strangers: [Strangers]

  public static func read(_ target: PostgresTarget, table: String, withStrangers: Bool = false) async throws -> Self {
    try await target.read { connection in
      guard try connection.hasTable("gantry_tables"), try TableProgress.shape(table, on: connection) != nil else {
        throw SinkError("this database mirrors no table named \(table)")
      }
      let counts = try connection.query(
        "SELECT count(*), count(mapped_key) FROM gantry_mirror WHERE table_name = $1", [.text(table)])
      return MirrorContents(
        items: counts.integer(0, 0)!, rows: counts.integer(0, 1)!,
        strangers: withStrangers ? try findStrangers(table, connection) : [])
    }
  }

  private static func findStrangers(_ name: String, _ connection: Connection) throws -> [Strangers] {
    let mapping = try TableProgress.mapping(of: name, on: connection)
    let schema = try SchemaWatch(connection: connection, mapping: mapping, table: name).read()
    let isLoadDue = try LoadTable(connection: connection, table: name).isDue()
    return try schema.matchOrder.compactMap { index -> Strangers? in
      let table = schema.tables[index]
      let rows = try connection.rowCount(MirrorComparison.strangers(of: table.rule))
      guard rows > 0 else { return nil }
      return Strangers(
        table: table.name, rows: rows, awaitLoad: isLoadDue && !table.unmapped.isEmpty,
        dependents: try dependents(of: table, schema, connection))
    }
  }

  private static func dependents(
    of table: TargetSchema.Table, _ schema: TargetSchema, _ connection: Connection
  ) throws -> [(table: String, rows: Int, areDeleted: Bool)] {
    try DeleteAction.read(referringTo: table, on: connection).compactMap { action in
      guard !schema.tables.contains(where: { $0.oid == action.oid }) else { return nil }
      let strangers = MirrorComparison.strangers(of: table.rule)
      let rows = try connection.rowCount(
        "\(action.table) d WHERE EXISTS (SELECT 1 FROM \(strangers) AND \(action.join))")
      return rows == 0 ? nil : (action.table, rows, action.cascades)
    }
  }
}
