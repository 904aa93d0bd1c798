internal import Bytes
public import Client
public import PostgreSQL
internal import Streams

/// Compares a table with its mirror and the rows of its mapping, item by item. Nobody may be writing, and an edit by SQL
/// counts as a difference.
public struct MirrorCheck: Sendable, Equatable {
  /// In the table.
  public var items: Int
  /// In the mirror.
  public var mirrored: Int
  /// The keys of some items that one of the two lacks, or that differ.
  public var differences: [String]
  /// Items that differ because PostgreSQL or the mapping refuses them.
  public var refused: Int

  public init(items: Int, mirrored: Int, differences: [String], refused: Int = 0) {
    self.items = items
    self.mirrored = mirrored
    self.differences = differences
    self.refused = refused
  }

  public var isEqual: Bool { differences.isEmpty && items == mirrored }

  private static let differencesMax = 5

  /// - Parameter client: of the table's endpoint.
  public static func run(_ target: PostgresTarget, table: String, client: DynamoClient) async throws -> MirrorCheck {
    try await run(target, table: table, api: HTTPStreams(client: client))
  }

  static func run(_ target: PostgresTarget, table: String, api: any StreamsAPI) async throws -> MirrorCheck {
    let report: VerificationReport = try await MirrorVerification(
      api: api, target: target, table: table, isStrict: true
    ).run()
    let mirrored: Int = try await target.read { (connection: Connection) in
      try connection.query("SELECT count(*) FROM gantry_mirror WHERE table_name = $1", [.text(table)]).integer(0, 0)
        ?? 0
    }
    let keys: [String] = report.differences.prefix(differencesMax).map {
      ($0.table == "gantry_mirror" ? $0.key : "\($0.key) in \($0.table)").printable
    }
    let moving: [String] = report.moving > 0 ? ["\(report.moving) items that keep changing"] : []
    return MirrorCheck(items: report.items, mirrored: mirrored, differences: keys + moving, refused: report.refused)
  }
}
