internal import PostgreSQL
internal import Streams

/// A shard as the database knows it.
struct KnownShard: Hashable, Sendable {
  var id: String
  var parent: String?
  var isFinished: Bool
  /// Whose lease holds; nil where nobody's does.
  var owner: String?
}

/// Which shards may be read, and how many are one sink's share.
enum ShardChoice {
  /// Shards that are not finished and whose parent is, or is no more.
  static func readable(_ shards: [KnownShard]) -> [KnownShard] {
    let open = Set(shards.filter { !$0.isFinished }.map(\.id))
    return shards.filter { shard in
      !shard.isFinished && shard.parent.map { !open.contains($0) } ?? true
    }
  }

  /// Free shards that this sink should take. Sinks share them evenly; what is left over goes to whoever is first.
  static func toTake(_ shards: [KnownShard], owner: String, sinks: Int) -> [String] {
    let readable = readable(shards)
    let mine = readable.count { $0.owner == owner }
    let share = (readable.count + sinks - 1) / sinks
    return readable.filter { $0.owner == nil }.prefix(max(0, share - mine)).map(\.id)
  }

  /// Shards that this sink should give to others, because it has more than its share.
  static func toGive(_ shards: [KnownShard], owner: String, sinks: Int) -> [String] {
    let readable = readable(shards)
    let mine = readable.filter { $0.owner == owner }.map(\.id)
    let share = (readable.count + sinks - 1) / sinks
    return Array(mine.dropFirst(share))
  }
}

/// The rows of `gantry_shards` of one table.
struct ShardTable {
  /// Stored in `gantry_gaps`. It tells a shard that vanished from one that was read to its end.
  private static let vanishedReason: String = "the shard is no longer there and was not read to its end"

  /// A stream keeps records for 24 hours. One hour is left for clocks and slow calls.
  private static let pauseHoursMax = 23

  let connection: Connection
  let table: String

  /// SQL for whether the mirror has all that was written before a time. Both arguments are expressions.
  static func havePassed(_ time: String, table: String) -> String {
    """
    NOT EXISTS (
      SELECT FROM gantry_shards s WHERE s.table_name = \(table) AND NOT s.is_finished
        AND (greatest(s.caught_up_at, s.changed_at) > \(time)) IS NOT TRUE
      UNION ALL SELECT FROM gantry_gaps g WHERE g.table_name = \(table) AND g.resynchronised_at IS NULL)
    """
  }

  /// Adds shards that are new. Returns all of the stream's. `ON CONFLICT` alone would wait for every running batch.
  /// A child that appears after the first listing gets a checkpoint at once, so that no trimming goes unseen.
  func update(_ stream: String, _ shards: [StreamShard]) throws -> [KnownShard] {
    if !shards.isEmpty {
      var parents = ArrayColumn(.text)
      for shard in shards { parents.append(shard.parent.map { Array($0.utf8) }) }
      var births = ArrayColumn(.text)
      for shard in shards { births.append(shard.birth.map { Array($0.utf8) }) }
      try connection.query(
        """
        INSERT INTO gantry_shards (table_name, stream, shard, parent, position)
        SELECT $1, $2, v.a, v.b, CASE WHEN EXISTS (SELECT 1 FROM gantry_shards WHERE stream = $2) THEN v.c::numeric END
        FROM unnest($3::text[], $4::text[], $5::text[]) AS v(a, b, c)
        WHERE NOT EXISTS (SELECT 1 FROM gantry_shards s WHERE s.stream = $2 AND s.shard = v.a)
        ON CONFLICT (stream, shard) DO NOTHING
        """,
        [
          .text(table), .text(stream), .array(ArrayColumn(.text, shards.map { Array($0.id.utf8) })), .array(parents),
          .array(births),
        ])
    }
    return try known(stream)
  }

  func known(_ stream: String) throws -> [KnownShard] {
    let rows = try connection.query(
      """
      SELECT shard, parent, is_finished, CASE WHEN lease_expires_at >= clock_timestamp() THEN owner END
      FROM gantry_shards WHERE stream = $1 ORDER BY shard
      """, [.text(stream)])
    return (0..<rows.count).map { row in
      KnownShard(
        id: rows.text(row, 0)!, parent: rows.text(row, 1), isFinished: rows.flag(row, 2), owner: rows.text(row, 3))
    }
  }

  /// Shards that were not read to their end and that the stream knows no more: what they had is lost to this sink.
  /// Returns how many gaps were recorded.
  ///
  /// - Parameter earlier: the shards that were known before the listing. Somebody may have added children since.
  func closeVanished(_ stream: String, _ shards: [StreamShard], among earlier: [KnownShard]) throws -> Int {
    let ids = ArrayColumn(.text, Set(earlier.map(\.id)).subtracting(shards.map(\.id)).map { Array($0.utf8) })
    return try connection.query(
      """
      WITH vanished AS (
        UPDATE gantry_shards SET is_finished = true, owner = NULL, lease_expires_at = NULL
        WHERE stream = $1 AND NOT is_finished AND shard = ANY($2::text[])
          AND (owner IS NULL OR lease_expires_at < clock_timestamp())
        RETURNING shard, position, changed_at)
      INSERT INTO gantry_gaps (table_name, stream, shard, after_sequence_number, last_change_at, reason)
      SELECT $3, $1, shard, position, changed_at, '\(Self.vanishedReason)' FROM vanished
      """, [.text(stream), .array(ids), .text(table)]
    ).affected
  }

  /// Shards that had vanished and are listed again go on from their checkpoints. One whose child has been read stays closed:
  /// its records would overwrite newer ones.
  func reopenReturned(_ stream: String, _ shards: [StreamShard]) throws {
    try connection.query(
      """
      WITH returned AS (
        UPDATE gantry_gaps g SET reason = 'the stream did not list the shard for a while'
        WHERE stream = $1 AND shard = ANY($2::text[]) AND reason = '\(Self.vanishedReason)' AND NOT EXISTS (
          SELECT 1 FROM gantry_shards c
          WHERE c.stream = $1 AND c.parent = g.shard AND c.lease_epoch > 0)
        RETURNING shard)
      UPDATE gantry_shards SET is_finished = false WHERE stream = $1 AND shard IN (SELECT shard FROM returned)
      """, [.text(stream), .array(ArrayColumn(.text, shards.map { Array($0.id.utf8) }))])
  }

  /// Drops rows of shards that were read to their end and that the stream has not had for long: a service closes shards
  /// every few hours.
  func forgetClosed(_ stream: String, _ shards: [StreamShard]) throws {
    try connection.query(
      """
      DELETE FROM gantry_shards WHERE stream = $1 AND is_finished AND NOT shard = ANY($2::text[])
        AND greatest(changed_at, caught_up_at) < clock_timestamp() - interval '2 days'
      """, [.text(stream), .array(ArrayColumn(.text, shards.map { Array($0.id.utf8) }))])
  }

  /// Streams of the table before this one that were not read to their end.
  func olderStreams(than stream: String) throws -> [String] {
    let rows = try connection.query(
      "SELECT DISTINCT stream FROM gantry_shards WHERE table_name = $1 AND stream <> $2 AND NOT is_finished ORDER BY stream",
      [.text(table), .text(stream)])
    return (0..<rows.count).compactMap { rows.text($0, 0) }
  }

  /// Records a gap where the table was mirrored from another stream before: what was written between the two is in
  /// neither. To be asked before the first ``update(_:_:)`` of a stream. Returns whether there is one.
  func recordNewStream(_ stream: String) throws -> Bool {
    try connection.query(
      """
      INSERT INTO gantry_gaps (table_name, stream, shard, last_change_at, reason)
      SELECT $1, $2, '', max(changed_at), 'the table has a new stream' FROM gantry_shards
      WHERE table_name = $1 HAVING count(*) > 0 AND count(*) FILTER (WHERE stream = $2) = 0
        AND NOT EXISTS (SELECT 1 FROM gantry_gaps WHERE table_name = $1 AND stream = $2 AND shard = '')
      """, [.text(table), .text(stream)]
    ).affected > 0
  }

  /// Records a gap if a shard without a checkpoint may have lost records, which the service would not report. The mirror
  /// has all that was written before the last look at the shard or its ancestors. It gets all that was written before the
  /// last load or gap. Returns whether there is a gap.
  func recordPause(_ lease: ShardLease) throws -> Bool {
    try connection.query(
      """
      WITH RECURSIVE line AS (
        SELECT * FROM gantry_shards WHERE stream = $2 AND shard = $3
        UNION SELECT s.* FROM gantry_shards s JOIN line ON s.stream = $2 AND s.shard = line.parent)
      INSERT INTO gantry_gaps (table_name, stream, shard, reason)
      SELECT $1, $2, $3, 'the shard had no checkpoint and was not read for \(Self.pauseHoursMax) hours'
      WHERE clock_timestamp() - interval '\(Self.pauseHoursMax) hours' > greatest(
        (SELECT max(greatest(changed_at, caught_up_at)) FROM line),
        (SELECT started_at FROM gantry_loads WHERE table_name = $1),
        (SELECT max(found_at) FROM gantry_gaps WHERE table_name = $1))
      """, [.text(table), .text(lease.stream), .text(lease.shard)]
    ).affected > 0
  }

  /// The checkpoint of a lease is older than what the stream has: the shard is read from its oldest record on.
  func recordTrim(_ lease: ShardLease) throws {
    let answers = try connection.pipeline([
      .begin,
      Statement(
        """
        INSERT INTO gantry_gaps (table_name, stream, shard, after_sequence_number, last_change_at, reason)
        SELECT table_name, stream, shard, position, changed_at, 'the records after the checkpoint were no longer kept'
        FROM gantry_shards WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4
        """, [.text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch)]),
      Statement(
        """
        UPDATE gantry_shards SET position = NULL
        WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4
        """, [.text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch)]),
      .commit,
    ])
    guard answers[2].affected == 1 else { throw LeaseLost() }
  }
}
