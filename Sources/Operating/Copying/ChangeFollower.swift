internal import Client
internal import Items
internal import OS
internal import Streams
internal import Synchronization

/// The stream no longer has changes that the target needs.
struct StreamGap: Error {}

/// Applies a table's stream to its target, in rounds. A round gives each shard whose parent has ended one turn. Between
/// rounds no write is under way, and the number of shards does not decide how many pages are in memory.
final class ChangeFollower: Sendable {
  /// What a round has seen.
  struct Round: Sendable {
    /// The time of the newest record that is no expiry.
    var newestWriteMs: Int?
    /// Whether a shard has more to give, or has just ended.
    var isBehind: Bool = false
  }

  /// Rounds without a write that count as the end of a stream. The API gives no better sign.
  private static let quietRoundsAtEnd: Int = 4

  let pair: TablePair
  private let readers: Mutex<[String: (ShardReader, ShardBacklog)]> = Mutex([:])
  private let round: Mutex<Round> = Mutex(Round())
  private let listing: Mutex<(shards: [StreamShard], at: ContinuousClock.Instant)?> = Mutex(nil)

  init(_ pair: TablePair) { self.pair = pair }

  /// Follows until the user has said that writes have stopped, and the stream is quiet or shows that they have not.
  func followUntilQuiet() async throws {
    guard pair.checkpoint.stream != nil else { return }
    while !pair.run.haveWritesStopped {
      let round: Round = try await nextRound()
      let lag: String = round.newestWriteMs.map { ", \(max(0, EpochTime.nowMs - $0) / 1_000) s behind" } ?? ""
      pair.show(round.isBehind ? "following the stream\(lag)" : "caught up", isCaughtUp: !round.isBehind)
    }
    // Records have their time in whole seconds.
    if try await drain(writesEndAtMs: EpochTime.nowMs + pair.run.plan.settleMs + 1_000) { return }
    pair.progress.withLock { $0.comparison.hasSeenWrites = true }
  }

  /// Reads to the stream's end. Returns false as soon as it meets a write that is newer than the time given.
  func drain(writesEndAtMs: Int) async throws -> Bool {
    guard pair.checkpoint.stream != nil else { return true }
    pair.show("reading the stream to its end")
    let delay: Duration = .milliseconds(pair.checkpoint.isStreamPrompt ? 0 : pair.run.plan.streamDelayMs)
    var quiet: (rounds: Int, since: ContinuousClock.Instant) = (0, .now)
    listing.withLock { $0 = nil }
    while true {
      let isLast: Bool = quiet.rounds + 1 >= Self.quietRoundsAtEnd && .now - quiet.since >= delay
      let round: Round = try await nextRound()
      if let time: Int = round.newestWriteMs, time > writesEndAtMs { return false }
      let isQuiet: Bool = round.newestWriteMs == nil && !round.isBehind
      if isQuiet, isLast { return true }
      quiet = isQuiet ? (quiet.rounds + 1, quiet.since) : (0, .now)
    }
  }

  func forgetReaders() {
    readers.withLock { $0 = [:] }
    listing.withLock { $0 = nil }
  }

  private func nextRound() async throws -> Round {
    guard let stream: String = pair.checkpoint.stream else { return Round() }
    let shards: [StreamShard] = try await currentShards(of: stream)
    let positions: [String: JSONValue] = pair.checkpoint.shards
    let open: Set<String> = Set(positions.filter { $0.value != CopyCheckpoint.ended }.keys)
    let ready: [String] = shards.filter { open.contains($0.id) && !open.contains($0.parent ?? "") }.map(\.id)
    // The children of a shard may be listed some time after its end.
    let parents: Set<String> = Set(shards.compactMap(\.parent))
    round.withLock {
      $0 = Round(isBehind: ready.isEmpty || ready.count < open.count || ready.contains(where: parents.contains))
    }
    if ready.isEmpty { try await TaskTimer.sleep(for: .milliseconds(200)) }
    try await TaskSlots.each(ready.count, width: CopyLimits.shardsAtOnceMax) { [self] index in
      try await pair.run.shardSlots.use {
        try await turn(of: ready[index], in: stream, after: positions[ready[index]]?.text)
      }
    }
    return round.withLock { $0 }
  }

  /// Lists the shards now and then, and brings the checkpoint's list up to date.
  private func currentShards(of stream: String) async throws -> [StreamShard] {
    if let known = listing.withLock({ $0 }), .now - known.at < .seconds(2) { return known.shards }
    guard try await describeSource().stream == stream else { throw StreamGap() }
    let shards: [StreamShard] = try await patiently { try await pair.run.source.service.api.shards(of: stream) }
    let known: [String: JSONValue] = pair.checkpoint.shards
    let listed: [String: JSONValue] = Dictionary(shards.map { ($0.id, known[$0.id] ?? .text($0.birth)) }) { first, _ in
      first
    }
    guard known.allSatisfy({ $0.value == CopyCheckpoint.ended || listed[$0.key] != nil }) else { throw StreamGap() }
    pair.change { $0.shards = listed }
    listing.withLock { $0 = (shards, .now) }
    return shards
  }

  private func turn(of shard: String, in stream: String, after position: String?) async throws {
    var (reader, backlog) =
      readers.withLock { $0.removeValue(forKey: shard) } ?? (newReader(shard, stream, after: position), ShardBacklog())
    let deadline: ContinuousClock.Instant = .now + .milliseconds(CopyLimits.shardTurnMs)
    repeat {
      guard let records: [ShardRecord] = try await page(of: &reader) else {
        pair.change { $0.shards[shard] = CopyCheckpoint.ended }
        listing.withLock { $0 = nil }
        return round.withLock { $0.isBehind = true }
      }
      try await apply(records, of: shard)
      backlog.note(records)
      if backlog.isBehind { reader.hurry() }
    } while backlog.isBehind && .now < deadline
    if backlog.isBehind { round.withLock { $0.isBehind = true } }
    readers.withLock { [reader, backlog] in $0[shard] = (reader, backlog) }
  }

  /// Nil at the end of a closed shard.
  private func page(of reader: inout ShardReader) async throws -> [ShardRecord]? {
    do {
      switch try await reader.next() {
      case .records(let records): return records
      case .end: return nil
      case .gap: throw StreamGap()
      }
    } catch let failure as StreamsFailure where failure.isNotFound {
      throw StreamGap()
    }
  }

  /// Only the last record of each item counts, so the batches of a page may go in any order.
  private func apply(_ records: [ShardRecord], of shard: String) async throws {
    guard let last: ShardRecord = records.last else { return }
    var seen: Set<EncodedItem> = []
    var items: [CopiedItem] = []
    var withoutImage: [EncodedItem] = []
    for record in records.reversed() where !pair.onlyCompares {
      guard let key: EncodedItem = EncodedItem(json: record.json["dynamodb"]?["Keys"]) else {
        throw pair.run.source.unreadable("GetRecords")
      }
      guard seen.insert(key).inserted else { continue }
      let image: EncodedItem? = record.isRemoval ? nil : EncodedItem(json: record.json["dynamodb"]?["NewImage"])
      if record.isRemoval || image != nil {
        items.append(CopiedItem(key: key, image: image))
      } else {
        withoutImage.append(key)
      }
    }
    if !items.isEmpty { try await pair.write(items) }
    try await pair.refresh(withoutImage)
    pair.change {
      ($0.shards[shard], $0.changes) = (
        JSONValue.text(last.sequence), $0.changes + (pair.onlyCompares ? 0 : records.count)
      )
    }
    guard let time: Int = records.last(where: { !isExpiry($0) })?.createdMs else { return }
    round.withLock { $0.newestWriteMs = max(time, $0.newestWriteMs ?? time) }
  }

  /// These go on after the application has stopped. Only the region that expired an item says so in the record.
  private func isExpiry(_ record: ShardRecord) -> Bool {
    guard record.isRemoval else { return false }
    if record.json["userIdentity"]?.fields.contains(where: { $0.value.text == "dynamodb.amazonaws.com" }) == true {
      return true
    }
    return EncodedItem(json: record.json["dynamodb"]?["OldImage"]).map { TablePair.hasExpired($0, by: pair.expiry) }
      ?? false
  }
}

extension ShardRecord {
  fileprivate var isRemoval: Bool { json["eventName"]?.text == "REMOVE" }
}
