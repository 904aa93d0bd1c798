package import Environment

/// The time that passes before work that seems blocked starts once more.
package struct LeaseTime: Sendable {
  /// On a shifted clock. By default more than the longest run of a Lambda function.
  var seconds = 20.0 * 60
  /// For a program whose clock cannot be shifted.
  var waitSeconds = 3.0
  /// The additional time for a program that sleeps until a lease is over. It may measure that by a monotonic clock.
  var patience = Span.seconds(30)

  /// Without `--lease`, Gantry waits for a time in a lock that is at most so far ahead.
  private static let waitSecondsMax = 60.0
  /// The program may round its times to seconds.
  private static let marginSeconds = 2.0

  init() {}

  /// - Parameter lockSeconds: how far a time in the lock is ahead, if it has one.
  func secondsToPass(lockSeconds: Double?, shiftsClock: Bool) -> Double {
    if shiftsClock { return seconds }
    guard let lockSeconds, lockSeconds <= Self.waitSecondsMax else { return waitSeconds }
    return max(waitSeconds, lockSeconds + Self.marginSeconds)
  }

  /// A stall outlasts a lease of any length, if the clock can be shifted.
  func secondsOfStall(lockSeconds: Double?, shiftsClock: Bool) -> Double {
    let usual = secondsToPass(lockSeconds: lockSeconds, shiftsClock: shiftsClock)
    return shiftsClock ? max(usual, (lockSeconds ?? 0) + Self.marginSeconds) : usual
  }

  /// The user's own time is worth the wait.
  package init(_ span: Span) {
    seconds = span.milliseconds / 1_000
    waitSeconds = seconds
    patience = span
  }
}
