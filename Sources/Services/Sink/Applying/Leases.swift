internal import Dates
internal import PostgreSQL
internal import Streams

/// The right to apply one shard's records, and its number: whoever comes after has a higher one.
struct ShardLease: Hashable, Sendable {
  static let durationMs = 3_000

  var stream: String
  var shard: String
  var owner: String
  var epoch: Int

  /// The statement that moves the checkpoint. It changes a row only for the owner of the lease's number, and only where
  /// the database is at `checkpoint`; nil: wherever it is.
  func fence(
    through sequence: SequenceNumber?, records: Int, changedAt: Timestamp?, after checkpoint: Checkpoint? = nil
  ) -> Statement {
    Statement(
      """
      UPDATE gantry_shards SET position = COALESCE($5::numeric, position), records = records + $6,
        changed_at = COALESCE($7::timestamptz, changed_at),
        lease_expires_at = clock_timestamp() + interval '\(Self.durationMs) milliseconds'
      WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4\(Checkpoint.condition(checkpoint, "$8"))
      """,
      [
        .text(stream), .text(shard), .text(owner), .integer(epoch), .optional(sequence?.description),
        .integer(records), .optional(changedAt?.description),
      ] + Checkpoint.parameters(checkpoint))
  }

  func fence(_ entries: ArraySlice<BatchEntry>, after checkpoint: Checkpoint? = nil) -> Statement {
    var changedAt: Timestamp?
    if case .change(let change) = entries.last { changedAt = change.changedAt }
    return fence(
      through: entries.last?.sequence, records: entries.count, changedAt: changedAt, after: checkpoint)
  }
}

/// Leases of shards in the database. Times are the database's own: sinks' clocks do not count.
struct Leases {
  let connection: Connection
  let table: String
  let owner: String

  struct Grant: Sendable {
    var lease: ShardLease
    /// The last record that was applied; nil before the first.
    var position: SequenceNumber?
  }

  /// Takes the shard if nobody holds it. Nil where somebody does.
  func take(_ shard: String, of stream: String) throws -> Grant? {
    let rows = try connection.query(
      """
      UPDATE gantry_shards SET owner = $3, lease_epoch = lease_epoch + 1,
        lease_expires_at = clock_timestamp() + interval '\(ShardLease.durationMs) milliseconds'
      WHERE (stream, shard) IN (
        SELECT stream, shard FROM gantry_shards
        WHERE stream = $1 AND shard = $2 AND NOT is_finished
          AND (owner IS NULL OR lease_expires_at < clock_timestamp())
        FOR UPDATE SKIP LOCKED)
      RETURNING lease_epoch, position
      """, [.text(stream), .text(shard), .text(owner)])
    guard rows.count == 1 else { return nil }
    return Grant(
      lease: ShardLease(stream: stream, shard: shard, owner: owner, epoch: rows.integer(0, 0)!),
      position: rows.text(0, 1).flatMap { SequenceNumber($0) })
  }

  /// Where the lease's shard is now. Throws `LeaseLost` where the lease has gone.
  func checkpoint(of lease: ShardLease) throws -> Checkpoint {
    let rows = try connection.query(
      "SELECT position FROM gantry_shards WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4",
      [.text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch)])
    guard rows.count == 1 else { throw LeaseLost() }
    return Checkpoint(position: rows.text(0, 0).flatMap { SequenceNumber($0) })
  }

  /// Keeps a lease without applying anything. Throws `LeaseLost` where it has gone, or the database is not at the
  /// checkpoint.
  ///
  /// - Parameter caughtUpMsAgo: how long ago a look began that found the shard's end.
  func renew(_ lease: ShardLease, at checkpoint: Checkpoint? = nil, caughtUpMsAgo: Int? = nil) throws {
    let rows = try connection.query(
      """
      UPDATE gantry_shards SET lease_expires_at = clock_timestamp() + interval '\(ShardLease.durationMs) milliseconds',
        caught_up_at = COALESCE(clock_timestamp() - $5::bigint * interval '1 millisecond', caught_up_at)
      WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4\(Checkpoint.condition(checkpoint, "$6"))
      """,
      [
        .text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch),
        caughtUpMsAgo.map { .integer($0) } ?? .null,
      ] + Checkpoint.parameters(checkpoint))
    guard rows.affected == 1 else { throw LeaseLost() }
  }

  /// The shard is closed and every record of it applied: its children may be read. Throws `LeaseLost` as ``renew``.
  ///
  /// The gap before a newer stream counts from now. A load that began earlier takes this shard's records for newer than its
  /// scan, so it does not repair that gap.
  func finish(_ lease: ShardLease, at checkpoint: Checkpoint? = nil) throws {
    let rows = try connection.query(
      """
      WITH finished AS (
        UPDATE gantry_shards SET is_finished = true, owner = NULL, lease_expires_at = NULL
        WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4\(Checkpoint.condition(checkpoint, "$5"))
        RETURNING table_name),
      postponed AS (
        UPDATE gantry_gaps g SET found_at = clock_timestamp()
        WHERE table_name IN (SELECT table_name FROM finished) AND shard = '' AND resynchronised_at IS NULL
          AND gap_id > ALL (
            SELECT gap_id FROM gantry_gaps WHERE table_name = g.table_name AND shard = '' AND stream = $1))
      SELECT 1 FROM finished
      """,
      [.text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch)]
        + Checkpoint.parameters(checkpoint))
    guard rows.count == 1 else { throw LeaseLost() }
  }

  /// Gives a lease back, so that another sink need not wait until it ends.
  func release(_ lease: ShardLease) throws {
    try connection.query(
      """
      UPDATE gantry_shards SET owner = NULL, lease_expires_at = NULL
      WHERE stream = $1 AND shard = $2 AND owner = $3 AND lease_epoch = $4
      """, [.text(lease.stream), .text(lease.shard), .text(lease.owner), .integer(lease.epoch)])
  }

  /// Says that this sink is alive, and returns how many are.
  func countSinks() throws -> Int {
    let alive = "seen_at > clock_timestamp() - interval '\(ShardLease.durationMs) milliseconds'"
    let answers = try connection.pipeline([
      Statement(
        """
        INSERT INTO gantry_sinks (table_name, owner, seen_at) VALUES ($1, $2, clock_timestamp())
        ON CONFLICT (table_name, owner) DO UPDATE SET seen_at = EXCLUDED.seen_at
        """, [.text(table), .text(owner)]),
      Statement(
        "DELETE FROM gantry_sinks WHERE table_name = $1 AND seen_at < clock_timestamp() - interval '1 day'",
        [.text(table)]),
      Statement("SELECT count(*) FROM gantry_sinks WHERE table_name = $1 AND \(alive)", [.text(table)]),
    ])
    return max(answers[2].integer(0, 0) ?? 1, 1)
  }

  /// This sink is no more.
  func leave() throws {
    try connection.query(
      "DELETE FROM gantry_sinks WHERE table_name = $1 AND owner = $2", [.text(table), .text(owner)])
  }
}
