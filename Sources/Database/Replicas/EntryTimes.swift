import Bytes
import Catalog
import Environment
import Messages
import Shards

/// The times with which a leader enters changes into its log. They are the region's (``ClusterClock``), whatever the clock
/// shows of the coordinator that asks.
extension Replica {
  /// Gives a change the time that the log takes. False if nothing tells yet which clock is right: the change is then to
  /// be asked for again, soon.
  ///
  /// The change is recognised by its number and not by that time, so that it can be sent again with the old one.
  func date(_ stamp: inout OperationStamp?, now: Instant) -> Bool {
    guard let issuedAtMs = stamp?.issuedAtMs else { return true }
    // Other regions do not take changes from the future.
    let mayBeAhead: Bool = clock.isDisputed && shard?.regions.tables.isEmpty == true
    guard let timeMs = clock.entryTimeMs(issuedAtMs: issuedAtMs, mayBeAhead: mayBeAhead, now: now) else { return false }
    if timeMs < issuedAtMs { Probes.hit(.issueTimeIsCorrected) }
    stamp?.issuedAtMs = timeMs
    return true
  }

  /// Where no client writes, the shard has no time of its own. Its leader then tells the time with what comes from other
  /// regions, so that their changes are as old in the streams here as they are here.
  func dated(_ command: ShardCommand, now: Instant) -> [UInt8] {
    guard let nowMs = clock.ageTimeMs(now), nowMs > timeMs + Self.idleMsMax else { return command.encode() }
    let stamp = OperationStamp(origin: Self.leaderOrigin, sequence: 1, answeredBelow: 1, issuedAtMs: nowMs)
    return EntryEnvelope.encode(stamp, nil, sizeHint: command.sizeHint) { command.encode(into: &$0) }
  }

  private static let idleMsMax: UInt64 = 1_000
  /// Coordinators have random ones.
  private static let leaderOrigin: UInt64 = 0

  /// The command with the region's time; nil if its own is right.
  func dated(_ command: CatalogCommand, now: Instant) -> CatalogCommand? {
    clock.time(now).flatMap { time in
      command.dated { timeMs in
        let nearest = time.nearest(to: timeMs)
        return max(nearest, timeMs) - min(nearest, timeMs) > Self.commandErrorMsMax ? nearest : timeMs
      }
    }
  }

  /// A command may have been asked for again for a while.
  private static let commandErrorMsMax: UInt64 = 60_000

  /// Of a hybrid time that another region names.
  func isFarAhead(_ time: UInt64, now: Instant) -> Bool {
    guard let latestMs = clock.bestTimeMs(now) else { return false }
    return ItemVersion(time: time, region: "").ms > latestMs + Self.aheadMsMax
  }

  private static let aheadMsMax: UInt64 = 60_000
}
