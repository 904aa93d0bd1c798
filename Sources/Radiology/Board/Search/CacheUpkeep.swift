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
  private let store: any CacheStore
  private let logger: Logger
  private let troubles = Mutex<[String: String]>([:])

  init(_ target: PostgresTarget, ledger: CacheLedger, store: any CacheStore, logger: Logger) {
    self.target = target
    self.ledger = ledger
    self.store = store
    self.logger = logger
  }

  package var warnings: [String] { troubles.withLock { $0.values.sorted() } }

  /// It runs until the process ends.
  package func start() {
    Task { await (store as? RedisCacheStore)?.run { note($0, about: "redis") } }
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
    begin(source: listener.server)
    note(nil, about: "postgres")
    while true {
      let asked = ContinuousClock.now
      let tags = try listener.tags()
      if tags == nil { begin(source: listener.server) }
      ledger.invalidate(tags ?? [], upTo: asked)
      Pause.milliseconds(BoardLimits.newsGapMs)
      listener.wait(ms: BoardLimits.newsWaitMs)
    }
  }

  /// Earlier entries are never read again. They may be of an erased patient, so they leave the memory too.
  private func begin(source: String) {
    ledger.begin(source: source)
    Task { await (store as? MemoryCacheStore)?.removeAll() }
  }

  private func note(_ trouble: String?, about part: String) {
    guard troubles.withLock({ exchange(&$0[part], with: trouble) }) != trouble else { return }
    guard let trouble else { return logger.info("the cache is connected", metadata: ["to": "\(part)"]) }
    logger.warning("the cache has trouble", metadata: ["reason": "\(trouble)"])
  }
}
