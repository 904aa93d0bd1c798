internal import OS
internal import Settings
internal import Synchronization
package import Telemetry

/// Entries in Redis or Valkey. After a failure it is an empty store, until ``run(report:)`` has connected again.
package final class RedisCacheStore: CacheStore {
  private let address: RedisAddress
  private let connection = Mutex<Result<RedisConnection, any Error>>(.failure(RedisFailure.unreachable))
  private let failures: Counter

  package init(_ address: RedisAddress, registry: inout MetricRegistry) {
    self.address = address
    failures = registry.counter("gantry_cache_failures_total", help: "Reads and writes that Redis did not serve.")
  }

  package func get(_ keys: [String]) async -> [String: [UInt8]] {
    Dictionary(zip(keys, await send(keys.map { ["GET", $0] }))) { $1 }.compactMapValues { $0 }
  }

  package func set(_ entries: [String: [UInt8]], seconds: Int) async {
    _ = await send(entries.map { ["SET", $0, String(decoding: $1, as: UTF8.self), "EX", "\(seconds)"] })
  }

  /// Keeps the connection until its task is cancelled. Reports a warning or nil after each check.
  package func run(report: (String?) -> Void) async {
    while !Task.isCancelled {
      report(await BackgroundThread.run { self.check() }.map { "Redis at \(address.server) \($0)" })
      try? await TaskTimer.sleep(for: CacheLimits.redisCheck)
    }
  }

  private func check() -> String? {
    do {
      if case .failure(let last) = connection.withLock({ $0 }) {
        let opened = try RedisConnection(address)
        _ = try inspect(opened)
        connection.withLock { $0 = .success(opened) }
        // A full or read-only server takes connections, and refuses entries.
        if case RedisFailure.refused = last { throw last }
      }
      return try use(inspect)
    } catch {
      return "is not used: \(error)"
    }
  }

  private func inspect(_ connection: RedisConnection) throws -> String? {
    let persists = try connection.persists()
    if persists == true { throw RedisFailure.persists }
    let warnings = [
      persists == nil ? "refuses CONFIG GET, so make sure that it writes nothing to disk" : nil,
      address.server.isLoopback ? nil : "gets patients without TLS, so use a tunnel on loopback",
    ].compactMap { $0 }
    return warnings.isEmpty ? nil : warnings.joined(separator: "; it ")
  }

  private func send(_ commands: [[String]]) async -> [[UInt8]?] {
    let deadline = ContinuousClock.now + .milliseconds(CacheLimits.redisTimeoutMs)
    let replies = await BackgroundThread.run { try? self.use { .now < deadline ? try $0.send(commands) : nil } }
    if replies == nil { failures.add() }
    return replies ?? []
  }

  /// Drops the connection after a failure, because a late reply would answer the next command.
  private func use<Value: Sendable>(_ body: (RedisConnection) throws -> Value) throws -> Value {
    try connection.withLock { held in
      do {
        return try body(held.get())
      } catch {
        held = .failure(error)
        throw error
      }
    }
  }
}
