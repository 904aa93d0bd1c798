internal import Cache
internal import Logging
internal import OS
internal import PostgreSQL
internal import Sink
internal import Synchronization

/// Passes the mirror's news to the cache, and keeps Redis connected.
package final class CacheUpkeep: Sendable {
  private let target: PostgresTarget
  private let ledger: CacheLedger
  private let redis: RedisCacheStore?
  private let logger: Logger
  private let troubles = Mutex<[String: String]>([:])

  init(_ target: PostgresTarget, ledger: CacheLedger, redis: RedisCacheStore?, logger: Logger) {
    (self.target, self.ledger, self.redis, self.logger) = (target, ledger, redis, logger)
  }

  package var warnings: [String] { troubles.withLock { $0.values.sorted() } }

  /// It runs until the process ends.
  package func start() {
    Task { await redis?.run { note($0, about: "redis") } }
    BackgroundThread.start { [self] in
      while true {
        do { try listen() } catch {
          ledger.end()
          let reason = (error as? PostgresError)?.isWithoutPrimary == true ? "PostgreSQL has no primary" : "\(error)"
          note("the cache is off, because it cannot follow the mirror: \(reason)", about: "postgres")
        }
        Pause.milliseconds(UInt32(BoardLimits.newsWaitMs))
      }
    }
  }

  private func listen() throws {
    let listener = try RowNewsListener(target, timeoutMs: BoardLimits.searchTimeoutMs)
    ledger.begin(source: listener.server)
    note(nil, about: "postgres")
    while true {
      let asked = ContinuousClock.now
      let tags = try listener.tags()
      if tags == nil { ledger.begin(source: listener.server) }
      ledger.invalidate(tags ?? [], upTo: asked)
      Pause.milliseconds(BoardLimits.newsGapMs)
      listener.wait(ms: BoardLimits.newsWaitMs)
    }
  }

  private func note(_ trouble: String?, about part: String) {
    guard troubles.withLock({ exchange(&$0[part], with: trouble) }) != trouble else { return }
    guard let trouble else { return logger.info("the cache is connected", metadata: ["to": "\(part)"]) }
    logger.warning("the cache has trouble", metadata: ["reason": "\(trouble)"])
  }
}
