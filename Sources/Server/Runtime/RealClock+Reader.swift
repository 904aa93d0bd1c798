package import Environment
package import System

extension RealClock {
  package var reader: @Sendable () -> Instant { { self.now } }
}
