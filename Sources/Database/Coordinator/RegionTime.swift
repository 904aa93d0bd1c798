import Environment
import Messages

/// What time it is for a coordinator: what its own wall clock shows, as far as the nodes of the region agree.
///
/// The nodes' word is carried forward on the steady clock. So neither a wall clock that is wrong from the start nor one that
/// jumps changes anything; until a node has told, there is only the wall clock.
struct RegionTime {
  /// How far the wall clock is ahead of the steady one; nil before the first tick.
  private var wallLeadMs: Int64?
  /// The same of the region's time, which lies between the two.
  private var agreed: (earliest: Int64, latest: Int64)?
  /// Times of shards that are ahead of that, and until when they count.
  private var followed: [ShardID: (timeMs: UInt64, until: Instant)] = [:]

  /// Then it is seen whether the shard's time is still ahead.
  private static let followingTime = Span.seconds(10)

  var isKnown: Bool { agreed != nil }

  mutating func tick(now: Instant, wallTimeMs: WallTimeMs) { wallLeadMs = now.lead(of: wallTimeMs) }

  mutating func told(_ time: AgreedTime, now: Instant) {
    agreed = (now.lead(of: time.earliestMs), now.lead(of: time.latestMs))
  }

  /// A shard refused a change as too old by its own time.
  mutating func follow(_ shard: ShardID, to timeMs: UInt64, now: Instant) {
    followed[shard] = (timeMs, now + Self.followingTime)
  }

  /// What the wall clock itself shows.
  func ownTimeMs(_ now: Instant) -> WallTimeMs? { wallLeadMs.map { now.wallTimeMs(leadMs: $0) } }

  func timeMs(_ now: Instant) -> WallTimeMs {
    guard let agreed else { return ownTimeMs(now) ?? 0 }
    return now.wallTimeMs(leadMs: min(max(wallLeadMs ?? agreed.latest, agreed.earliest), agreed.latest))
  }

  /// The earliest that it can be; nil until a node has told.
  func ageTimeMs(_ now: Instant) -> WallTimeMs? { agreed.map { now.wallTimeMs(leadMs: $0.earliest) } }

  /// With which a change for that shard is issued.
  func issueTimeMs(for shard: ShardID, _ now: Instant) -> UInt64 {
    let timeMs = timeMs(now)
    guard let known = followed[shard], known.until > now else { return timeMs }
    return max(timeMs, known.timeMs)
  }
}
