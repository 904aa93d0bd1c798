import Environment
import Messages

/// How long a replica waits after a count of its rows. A count reads every row, so the pauses grow with the replica. Counting
/// then takes a small share of the node's time, however large the tables are.
struct CountPauses {
  /// No count begins sooner.
  let rest: Span
  /// The same while the replica does not lead. Clients get the leader's count, so a large follower counts less often.
  let restOfFollower: Span
  /// While writes never pause, the next count begins after this time.
  let patience: Span

  /// The measured time also grows when the machine is busy, so it alone sets a patience only within these limits.
  private static let patiences: ClosedRange<Span> = Span.seconds(5)...Span.seconds(60)
  /// Estimates of the processor time of a count.
  private static let nanosecondsPerRow: UInt64 = 1_000
  private static let nanosecondsPerByte: UInt64 = 1

  /// - Parameters:
  ///   - took: from the start of the count to its end.
  ///   - size: what the count found.
  ///   - replicas: how many the node has. They share its time.
  init(took: Span, size: TableSize, replicas: Int) {
    let workOfNode: UInt64 =
      (size.rows * Self.nanosecondsPerRow + size.bytes * Self.nanosecondsPerByte) * UInt64(replicas)
    let measured: Span = Span(nanoseconds: took.nanoseconds * 100)
    // At most 5 % of a thread if writes pause often, and 1 % if they never do.
    rest = Span(nanoseconds: max(took.nanoseconds * 10, workOfNode * 20))
    let rarely: Span = Span(nanoseconds: workOfNode * 100)
    restOfFollower = max(rest, rarely)
    patience = max(min(max(measured, Self.patiences.lowerBound), Self.patiences.upperBound), rarely)
  }
}
