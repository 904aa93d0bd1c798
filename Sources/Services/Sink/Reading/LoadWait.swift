internal import Client
internal import PostgreSQL
internal import Streams

/// Waits until each shard's reader has passed the scan, then lets the load publish.
///
/// A reader has passed if it has applied a record that was written after the scan, has read a closed shard to its end, or
/// has found no more records in looks that began after the scan. The transaction that moves the load on asks for all
/// shards at once: a reader that was set back meanwhile counts as what it is then.
struct LoadWait: Sendable {
  let api: any StreamsAPI
  let session: Session
  let lease: LoadLease
  let stream: String
  let pace: PollPace

  /// What a look behind the newest record of a shard told.
  private struct Probe: Sendable {
    /// Nil where the shard is closed, or has told its target.
    var iterator: String?
    /// The first record after the scan.
    var target: SequenceNumber?
  }

  func run() async throws {
    let listed: [StreamShard] = try await api.shards(of: stream)
    // A shard that was only thought to be gone has not passed.
    try await session.run { try ShardTable(connection: $0, table: lease.table).reopenReturned(stream, listed) }
    var waiting = Set(listed.map(\.id))
    var probes = try await each(waiting) { Probe(iterator: try await latest($0)) }
    while true {
      let looks = try await each(waiting) { [probes] in try await look($0, probes[$0]!) }
      probes.merge(looks) { $1 }
      waiting = try await publish(whenPassed: probes)
      if waiting.isEmpty { return }
      try await TaskTimer.sleep(for: .milliseconds(pace.besideMs))
    }
  }

  /// Asks for all at once, so that the load's lease is kept however many there are.
  private func each(
    _ shards: Set<String>, _ body: @escaping @Sendable (String) async throws -> Probe
  ) async throws -> [String: Probe] {
    try await withThrowingTaskGroup(of: (String, Probe).self) { group in
      for shard in shards { group.addTask { (shard, try await body(shard)) } }
      return try await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
    }
  }

  private func latest(_ shard: String) async throws(StreamsFailure) -> String? {
    do {
      return try await api.iterator(stream, shard, .latest)
    } catch {
      if error.isTransient { throw error }
      return nil
    }
  }

  private func look(_ shard: String, _ probe: Probe) async throws(StreamsFailure) -> Probe {
    guard let iterator = probe.iterator else { return probe }
    do {
      let page = try await api.records(iterator, limit: 1)
      let target = page.records.first?.sequence
      return Probe(iterator: target == nil ? page.nextIterator : nil, target: target)
    } catch {
      // The same look again, or one behind what is the newest record now: that one comes after the scan, too.
      return error.isTransient ? probe : Probe(iterator: try await latest(shard))
    }
  }

  /// Returns the shards whose readers have not passed; moves the load on where there is none.
  private func publish(whenPassed probes: [String: Probe]) async throws -> Set<String> {
    let shards = probes.keys.sorted()
    var targets = ArrayColumn(.text)
    for shard in shards { targets.append(probes[shard]?.target.map { Array($0.description.utf8) }) }
    let parameters: [Parameter] = [
      .text(stream), .array(ArrayColumn(.text, shards.map { Array($0.utf8) })), .array(targets), .text(lease.table),
    ]
    return try await session.run { [lease] connection in
      try connection.transaction {
        let load = LoadTable(connection: connection, table: lease.table)
        try load.renew(lease, in: .waiting)
        let rows = try connection.query(
          """
          SELECT v.shard FROM unnest($2::text[], $3::text[]) AS v(shard, target)
          LEFT JOIN gantry_shards s ON s.stream = $1 AND s.shard = v.shard
          WHERE (s.is_finished OR s.position >= v.target::numeric
            OR s.caught_up_at > (SELECT scanned_at FROM gantry_loads WHERE table_name = $4)) IS NOT TRUE
          """, parameters)
        if rows.count == 0 { try load.move(lease, to: .publishing) }
        return Set((0..<rows.count).compactMap { rows.text($0, 0) })
      }
    }
  }
}
