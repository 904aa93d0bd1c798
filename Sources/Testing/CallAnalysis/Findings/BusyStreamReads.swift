/// Finds shards of a stream that are asked for records again and again while they have none.
enum BusyStreamReads {
  /// Two readers that ask four times a second stay below this.
  private static let emptyReadsMax: Int = 50
  private static let spanSeconds: Double = 5

  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    var shards: [Int: Int] = [:]
    var emptyReads: [Int: [RecordedCall]] = [:]
    for call in run.calls where call.kind == .stream {
      guard let position = call.position else { continue }
      let shard: Int = shards[position] ?? position
      if let next = call.nextPosition { shards[next] = shard }
      if call.isEmptyStreamRead { emptyReads[shard, default: []].append(call) }
    }
    return emptyReads.values.flatMap(crowded).map {
      ApplicationFinding(.streamReadTooOften, $0, "one shard gave more than 10 empty answers a second")
    }
  }

  private static func crowded(_ reads: [RecordedCall]) -> [RecordedCall] {
    var found: [RecordedCall] = []
    var next: Int = 0
    for last in reads.indices.dropFirst(emptyReadsMax)
    where reads[last].fromSeconds - reads[last - emptyReadsMax].fromSeconds < spanSeconds {
      found += reads[max(next, last - emptyReadsMax)...last]
      next = last + 1
    }
    return found
  }
}
