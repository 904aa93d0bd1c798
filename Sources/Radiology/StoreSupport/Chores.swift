package import Logging
internal import OS

/// Runs a service's background work, and knows which of it fails.
package actor Chores {
  private let logger: Logger
  private var troubles: [String: String] = [:]

  package init(logger: Logger) { self.logger = logger }

  package var warnings: [String] { troubles.map { "\($0): \($1)" }.sorted() }

  /// Outlasts every failure, and shows it in ``warnings``.
  package func repeating(
    _ trouble: String, pause: Duration = .seconds(1), _ round: @Sendable () async throws -> Void
  ) async throws {
    while true {
      do {
        try await round()
        troubles[trouble] = nil
      } catch {
        let earlier = troubles.updateValue("\(error)", forKey: trouble)
        if earlier == nil { logger.warning("\(trouble)", metadata: ["reason": "\(error)"]) }
      }
      try await TaskTimer.sleep(for: pause)
    }
  }
}
