public import Environment
internal import Synchronization

/// The clock by which a coordinator dates what others read: tables, streams, iterators, answers. Its wall time is that of the
/// region, whatever the machine's own clock shows.
///
/// The loops of a process share it; each sets what its machine has learnt.
public final class RegionClock: Clock {
  private let machine: any Clock
  /// How far the region's time is ahead of the steady clock; ``unknown`` before the first word.
  private let leadMs = Atomic<Int64>(RegionClock.unknown)

  private static let unknown = Int64.min

  /// - Parameter machine: whose wall time counts until a loop has learnt more.
  public init(_ machine: any Clock) { self.machine = machine }

  public var now: Instant { machine.now }

  public var wallTimeMs: WallTimeMs {
    let leadMs = leadMs.load(ordering: .relaxed)
    return leadMs == Self.unknown ? machine.wallTimeMs : machine.now.wallTimeMs(leadMs: leadMs)
  }

  func set(_ wallTimeMs: WallTimeMs, at now: Instant) { leadMs.store(now.lead(of: wallTimeMs), ordering: .relaxed) }
}
