package import Environment
package import System

extension RealClock {
  /// A node calls this in every turn, so the closure is made in an optimised target.
  package var reader: @Sendable () -> Instant { { self.now } }
}
