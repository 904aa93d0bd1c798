package import Logging
internal import OS

/// Runs a service's background work, and knows which of it fails.
package actor Chores {
  private let logger: Logger
  private var troubles: [String: String] = [:]

  package init(logger: Logger) { self.logger = logger }

  package var warnings: [String] { troubles.map { "\($0): \($1)" }.sorted() }

  /// Nil ends the trouble.
  package func note(_ trouble: String, _ error: (any Error)?) {
    if let error, troubles[trouble] == nil { logger.warning("\(trouble)", metadata: ["reason": "\(error)"]) }
    troubles[trouble] = error.map { "\($0)" }
  }

  /// Outlasts every failure, and shows it in ``warnings``.
  package func repeating(
    _ trouble: String, pause: Duration = .seconds(1), _ round: @Sendable () async throws -> Void
  ) async throws {
    while true {
      do {
        try await round()
        note(trouble, nil)
      } catch {
        note(trouble, error)
      }
      try await TaskTimer.sleep(for: pause)
    }
  }
}
