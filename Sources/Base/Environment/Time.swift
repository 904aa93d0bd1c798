/// A point on a clock that never goes back and keeps counting while the machine sleeps (`CLOCK_BOOTTIME`).
public struct Instant: Hashable, Comparable, Sendable {
  public var nanoseconds: UInt64

  @inlinable public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

  public static let zero = Instant(nanoseconds: 0)
  public static let distantFuture = Instant(nanoseconds: .max)

  @inlinable public static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

  @inlinable public static func + (instant: Instant, span: Span) -> Instant {
    let (sum, overflow) = instant.nanoseconds.addingReportingOverflow(span.nanoseconds)
    return overflow ? .distantFuture : Instant(nanoseconds: sum)
  }

  /// The time from `earlier` to here; zero where `earlier` is later.
  @inlinable public func since(_ earlier: Instant) -> Span {
    Span(nanoseconds: nanoseconds > earlier.nanoseconds ? nanoseconds - earlier.nanoseconds : 0)
  }
}

/// A length of time, never negative.
public struct Span: Hashable, Comparable, Sendable {
  public var nanoseconds: UInt64

  @inlinable public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

  public static let zero = Span(nanoseconds: 0)

  @inlinable public static func microseconds(_ count: UInt64) -> Span { Span(nanoseconds: count * 1_000) }
  @inlinable public static func milliseconds(_ count: UInt64) -> Span { Span(nanoseconds: count * 1_000_000) }
  @inlinable public static func seconds(_ count: UInt64) -> Span { Span(nanoseconds: count * 1_000_000_000) }

  public var milliseconds: Double { Double(nanoseconds) / 1_000_000 }

  @inlinable public static func < (left: Span, right: Span) -> Bool { left.nanoseconds < right.nanoseconds }

  @inlinable public static func + (left: Span, right: Span) -> Span {
    Span(nanoseconds: left.nanoseconds + right.nanoseconds)
  }

  /// Between half of this span and all of it: another part at each `turn`, and evenly spread however many turns there are.
  ///
  /// For the wait between tries. A link that comes and goes in a regular beat must not be away at each of them, as it can
  /// be where all waits are equal.
  public func uneven(_ turn: UInt64) -> Span {
    // Multiples of the golden ratio, modulo 1.
    let part = turn &* 0x9E37_79B9_7F4A_7C15
    let half = nanoseconds / 2
    return Span(nanoseconds: half + part.multipliedFullWidth(by: half).high)
  }
}

/// Milliseconds since 1970-01-01 UTC: for people and for time to live, never for ordering events.
public typealias WallTimeMs = UInt64

/// The clocks of one machine.
public protocol Clock: Sendable {
  var now: Instant { get }
  var wallTimeMs: WallTimeMs { get }
}

extension Instant {
  /// In the year 2248: beyond every date that means anything, and far from what overflows.
  private static let wallTimeMsMax: WallTimeMs = 1 << 43

  /// How many milliseconds a wall clock that shows `wallTimeMs` now is ahead of this one.
  public func lead(of wallTimeMs: WallTimeMs) -> Int64 {
    Int64(min(wallTimeMs, Self.wallTimeMsMax)) - Int64(nanoseconds / 1_000_000)
  }

  /// What a wall clock shows now that is so many milliseconds ahead of this one.
  public func wallTimeMs(leadMs: Int64) -> WallTimeMs { WallTimeMs(max(0, Int64(nanoseconds / 1_000_000) + leadMs)) }
}

/// What time it is by the wall clocks of several processes. The true time lies between the two: they are equal, or nearly
/// so, unless the clocks disagree and nothing tells which of them is right.
public struct AgreedTime: Equatable, Sendable {
  /// By which things are old enough to be deleted.
  public var earliestMs: WallTimeMs
  public var latestMs: WallTimeMs

  public init(earliestMs: WallTimeMs, latestMs: WallTimeMs) {
    self.earliestMs = earliestMs
    self.latestMs = max(earliestMs, latestMs)
  }

  /// The time itself where it lies between the two, else the nearer one.
  public func nearest(to timeMs: WallTimeMs) -> WallTimeMs { min(max(timeMs, earliestMs), latestMs) }
}
