/// Finds a consumer that left a shard and came back at `LATEST`, although the application had written in between.
enum SkippedRecords {
  private struct Gap {
    /// The last call that the consumer's earlier iterators answered.
    var left: RecordedCall
    var resumed: RecordedCall
    var followsError: Bool

    func holds(_ write: ItemEvent) -> Bool { left.toSeconds < write.from && write.to < resumed.fromSeconds }
  }

  private struct Shard {
    let first: RecordedCall
    var last: RecordedCall
    var failedRun: Int?
    var gaps: [Gap] = []
    var drainedSeconds = -Double.infinity
  }

  static func find(_ past: DataPast) -> [ApplicationFinding] {
    let streams = shards(past).groups(by: \.first.uses.first?.table).filter { $0.contains { !$0.gaps.isEmpty } }
    guard !streams.isEmpty else { return [] }
    var delivered: [Int: Double] = [:]
    var scanned: [UsedTable?: Double] = [:]
    for call in past.entries.map(\.call) {
      for item in call.streamedItems { delivered[item] = call.toSeconds }
      if call.operation == "Scan" { scanned[call.uses.first?.table] = call.fromSeconds }
    }
    let changes = Dictionary(grouping: past.items.flatMap(changes), by: { Optional($0.table) })
    return streams.flatMap { shards in
      let table = shards[0].first.uses.first?.table
      return find(shards, changes[table] ?? [], delivered, scannedSeconds: scanned[table] ?? -.infinity)
    }
  }

  private static func find(_ shards: [Shard], _ writes: [ItemEvent], _ delivered: [Int: Double], scannedSeconds: Double)
    -> [ApplicationFinding]
  {
    func wasDelivered(_ write: ItemEvent) -> Bool { delivered[write.access.item] ?? -.infinity > write.from }
    let wanted = Set(writes.filter(wasDelivered).map(\.shape))
    // A test writes its fixtures, and then listens for what comes next.
    let fixtures = Set(writes.filter { $0.to < shards[0].first.fromSeconds }.map(\.shape))
    return writes.compactMap { write in
      let gaps = shards.map { $0.gaps.last { $0.holds(write) } }
      // The write's shard is unknown. Each shard must have a gap, or have been read to its end without this item.
      guard let gap = gaps.compactMap({ $0 }).first,
        zip(shards, gaps).allSatisfy({ $1 != nil || $0.drainedSeconds > write.to && !wasDelivered(write) })
      else { return nil }
      let isWanted = wanted.contains(write.shape) && (gap.followsError || !fixtures.contains(write.shape))
      let doubt =
        scannedSeconds > write.to
        ? "; a later scan may have made up for them" : isWanted ? "" : "; it may not need them"
      var finding = ApplicationFinding(
        .skippedRecords, gap.resumed, on: write.access.use, isDoubtful: !doubt.isEmpty,
        "the consumer began again at LATEST, behind records that it had not read" + doubt)
      finding.history = ItemDiagram([
        .init(actor: "consumer", call: gap.left.operation, result: "ok", version: ""),
        .init(actor: "writer", call: write.call.operation, result: "ok", version: "changed", isMarked: true),
        .init(
          actor: "consumer", call: "GetShardIterator LATEST", result: "ok", version: "record skipped", isMarked: true),
      ])
      return finding
    }
  }

  /// A write that changes nothing has no record.
  private static func changes(_ item: ItemPast) -> [ItemEvent] {
    var values: [String: ValueTrace]?
    return item.events.filter { write in
      guard write.isAcknowledged || write.isUncertain else { return false }
      let (old, access) = (values, write.access)
      values =
        access.action == .delete ? nil : access.values.merging(access.isWhole ? [:] : old ?? [:]) { new, _ in new }
      return write.isAcknowledged && (values != old || !access.accumulated.isEmpty)
    }
  }

  private static func shards(_ past: DataPast) -> [Shard] {
    var shards: [Int: Shard] = [:]
    var iterators: [Int: (shard: Int, openedSeconds: Double)] = [:]
    for entry in past.entries where entry.call.kind == .stream {
      let call = entry.call
      let opens = call.operation == "GetShardIterator"
      guard let position = call.position,
        let origin = opens ? (shard: position, openedSeconds: call.fromSeconds) : iterators[position]
      else { continue }
      guard call.ending == .done else {
        shards[origin.shard]?.failedRun = entry.run
        continue
      }
      var shard = shards[origin.shard] ?? Shard(first: call, last: call)
      if !call.startsAtLatest {
        // An older iterator, or one from a checkpoint, can read what the gaps hold.
        shard.gaps.removeAll { opens || $0.resumed.fromSeconds > origin.openedSeconds }
      } else if shards[origin.shard] != nil, shard.gaps.count < ApplicationLimits.gapsPerShardMax {
        shard.gaps.append(Gap(left: shard.last, resumed: call, followsError: shard.failedRun == entry.run))
      }
      (shard.last, shard.failedRun) = (call, nil)
      if call.isEmptyStreamRead { shard.drainedSeconds = call.fromSeconds }
      if let next = call.nextPosition {
        iterators[next] = origin
      }
      shards[origin.shard] = shard
    }
    return shards.values.sorted { $0.first.fromSeconds < $1.first.fromSeconds }
  }
}
