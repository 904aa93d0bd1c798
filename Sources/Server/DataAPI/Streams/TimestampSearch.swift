internal import Catalog
internal import Messages

/// Finds where a shard's records of a time begin, by halves: the times of its records ascend.
struct TimestampSearch {
  let stream: KnownStream
  let shard: ShardID
  let arn: String
  let exchange: Exchange
  let timeMs: UInt64

  /// - Parameter done: gets the place behind which the first record of that time or later stands.
  func run(_ span: StreamSpan, _ done: @escaping (StreamRead.Start) -> Void) {
    halve(span.horizon, span.end) { place in done(place == span.horizon ? .horizon : .after(place)) }
  }

  /// - Parameters:
  ///   - low: every record up to there is older.
  ///   - high: the first record behind it is of that time or later, or there is none yet.
  private func halve(_ low: UInt64, _ high: UInt64, _ done: @escaping (UInt64) -> Void) {
    guard low < high else { return done(high) }
    probe(behind: low + (high - low) / 2, low, high, done)
  }

  private func probe(behind place: UInt64, _ low: UInt64, _ high: UInt64, _ done: @escaping (UInt64) -> Void) {
    let middle = low + (high - low) / 2
    exchange.read(stream, on: shard, from: .after(place), recordsMax: 1, arn) { page in
      guard let span = page.span, !page.isTrimmed else {
        // What is trimmed meanwhile was older than what is left.
        guard let horizon = page.span?.horizon, horizon > low else { return done(low) }
        return halve(min(horizon, high), high, done)
      }
      if let record = page.records.first {
        return record.timeMs < timeMs
          ? halve(record.sequence, max(record.sequence, high), done) : halve(low, middle, done)
      }
      // A page may end before it has found a record that the stream shows.
      if page.through > place, page.through < min(high, span.end) {
        return probe(behind: page.through, low, high, done)
      }
      halve(low, middle, done)
    }
  }
}
