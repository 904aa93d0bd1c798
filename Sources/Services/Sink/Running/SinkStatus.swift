internal import Bytes
internal import Items
public import PostgreSQL

/// What a database tells of its sinks, whether or not one runs.
public struct SinkStatus: Sendable {
  struct Shard: Sendable {
    var id: String
    var owner: String?
    var position: String?
    var isFinished: Bool
    var records: Int
    /// Since the last record that was applied was written.
    var sinceChangeSeconds: Double?
    /// Since a look that found the shard's end.
    var sinceCaughtUpSeconds: Double?
  }

  /// Why there are dead letters.
  struct Cause: Equatable, Sendable {
    var refusal: DeadLetterReason
    var letters: Int
  }

  struct Table: Sendable {
    var name: String
    var generation: Int
    var load: String
    var items: Int
    var shards: [Shard]
    var parked: Int
    var deadLetters: Int
    /// The most frequent first; not all where there are many.
    var causes: [Cause]
    var openGaps: Int
    var gaps: Int
  }

  var tables: [Table]

  public static func read(_ target: PostgresTarget) async throws -> SinkStatus {
    try await target.read { try SinkStatus($0) }
  }

  init(_ connection: Connection) throws {
    guard !(try connection.query("SELECT to_regclass('gantry_tables')").isNull(0, 0)) else {
      tables = []
      return
    }
    let rows = try connection.query(
      """
      SELECT t.table_name, t.generation, CASE WHEN l.state IS NULL THEN 'none' ELSE l.state END,
        (SELECT count(*) FROM gantry_mirror m WHERE m.table_name = t.table_name),
        \(RowDigest.parkedCount(ofTable: "t.table_name")),
        (SELECT count(*) FROM gantry_dead_letters d WHERE d.table_name = t.table_name),
        (SELECT count(*) FROM gantry_gaps g WHERE g.table_name = t.table_name AND g.resynchronised_at IS NULL),
        (SELECT count(*) FROM gantry_gaps g WHERE g.table_name = t.table_name)
      FROM gantry_tables t LEFT JOIN gantry_loads l ON l.table_name = t.table_name ORDER BY t.table_name
      """)
    tables = try (0..<rows.count).map { row in
      let name = rows.text(row, 0)!
      return Table(
        name: name, generation: rows.integer(row, 1)!, load: rows.text(row, 2)!, items: rows.integer(row, 3)!,
        shards: try Self.shards(name, connection), parked: rows.integer(row, 4)!, deadLetters: rows.integer(row, 5)!,
        causes: try Self.causes(name, connection), openGaps: rows.integer(row, 6)!, gaps: rows.integer(row, 7)!)
    }
  }

  private static let causesMax = 10

  /// Reasons that begin with `PostgreSQL:` are of earlier releases and quote values of items.
  private static func causes(_ table: String, _ connection: Connection) throws -> [Cause] {
    let rows = try connection.query(
      """
      SELECT target_table, CASE WHEN reason LIKE 'PostgreSQL: %'
          THEN 'refused by PostgreSQL' || COALESCE(' ' || substring(reason from '[(]SQLSTATE .....[)]$'), '')
          ELSE reason END AS cause, count(*)
      FROM gantry_dead_letters WHERE table_name = $1 GROUP BY 1, 2 ORDER BY 3 DESC, 1, 2 LIMIT \(causesMax)
      """, [.text(table)])
    return (0..<rows.count).map { row in
      Cause(
        refusal: DeadLetterReason(table: rows.text(row, 0), reason: rows.text(row, 1)!), letters: rows.integer(row, 2)!)
    }
  }

  private static func shards(_ table: String, _ connection: Connection) throws -> [Shard] {
    let rows = try connection.query(
      """
      SELECT shard, CASE WHEN lease_expires_at >= clock_timestamp() THEN owner END, position, is_finished, records,
        round(extract(epoch FROM clock_timestamp() - changed_at), 1),
        round(extract(epoch FROM clock_timestamp() - caught_up_at), 1)
      FROM gantry_shards WHERE table_name = $1 ORDER BY stream, shard
      """, [.text(table)])
    return (0..<rows.count).map { row in
      Shard(
        id: rows.text(row, 0)!, owner: rows.text(row, 1), position: rows.text(row, 2), isFinished: rows.flag(row, 3),
        records: rows.integer(row, 4)!, sinceChangeSeconds: rows.text(row, 5).flatMap { Double($0) },
        sinceCaughtUpSeconds: rows.text(row, 6).flatMap { Double($0) })
    }
  }

  public var text: String {
    guard !tables.isEmpty else { return "no sink has used this database" }
    return tables.map(Self.text).joined(separator: "\n\n")
  }

  private static func text(_ table: Table) -> String {
    var lines = [
      "\(table.name): \(table.items) items, load \(table.load), \(table.parked) parked, \(table.deadLetters) dead letters, "
        + "\(table.gaps) gaps (\(table.openGaps) not repaired)"
    ]
    for cause in table.causes {
      let target = cause.refusal.table.map { " for \($0)" } ?? ""
      lines.append("  dead letters\(target): \(cause.letters), \(cause.refusal.reason)".printable)
    }
    for shard in table.shards {
      let state = shard.isFinished ? "finished" : shard.owner.map { "read by \($0)" } ?? "read by nobody"
      let changed = shard.sinceChangeSeconds.map { ", the last one \($0) s ago" } ?? ""
      let caughtUp = shard.sinceCaughtUpSeconds.map { ", caught up \($0) s ago" } ?? ""
      lines.append("  \(shard.id): \(state), \(shard.records) records\(changed)\(caughtUp)")
    }
    return lines.joined(separator: "\n")
  }

  public var json: String { JSONValue.members(["tables": .array(tables.map(Self.json))]).compact }

  private static func json(of table: Table) -> JSONValue {
    let reasons = table.causes.map {
      JSONValue.members([
        "table": .text($0.refusal.table), "reason": .text($0.refusal.reason), "records": .integer($0.letters),
      ])
    }
    let shards = table.shards.map {
      JSONValue.members([
        "id": .text($0.id), "owner": .text($0.owner), "position": .text($0.position), "finished": .bool($0.isFinished),
        "records": .integer($0.records), "sinceChangeSeconds": .decimal($0.sinceChangeSeconds),
        "sinceCaughtUpSeconds": .decimal($0.sinceCaughtUpSeconds),
      ])
    }
    return .members([
      "name": .text(table.name), "load": .text(table.load), "generation": .integer(table.generation),
      "items": .integer(table.items), "parked": .integer(table.parked), "deadLetters": .integer(table.deadLetters),
      "gaps": .integer(table.gaps), "openGaps": .integer(table.openGaps), "deadLetterReasons": .array(reasons),
      "shards": .array(shards),
    ])
  }
}
