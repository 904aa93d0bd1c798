internal import Digests
package import Items
package import Telemetry

package struct CacheValue: Sendable {
  package let value: JSONValue
  package fileprivate(set) var isCached = false
  fileprivate let tags: [Int]?
  fileprivate let source: String

  /// - Parameter tags: of the rows that it was made from. Nil if any change may outdate it.
  /// - Parameter source: the server that it was read from.
  package init(_ value: JSONValue, tags: [Int]?, source: String) {
    (self.value, self.tags, self.source) = (value, tags, source)
  }
}

/// Reads one kind of value from a store, and the missing ones from their source.
package struct ReadThrough: Sendable {
  static let keyPrefix = "gantry:"

  private let kind: String
  private let store: any CacheStore
  private let ledger: CacheLedger
  private let seconds: Int
  private let hits: Counter
  private let misses: Counter
  /// Keeps names out of a store's keys.
  private let secret = HMAC256(key: (0..<32).map { _ in .random(in: 0 ... .max) })

  package init(_ kind: String, store: any CacheStore, ledger: CacheLedger, seconds: Int, registry: inout MetricRegistry)
  {
    (self.kind, self.store, self.ledger, self.seconds) = (kind, store, ledger, seconds)
    let (name, help) = ("gantry_cache_\(kind)_total", "The cache's \(kind). A miss reads PostgreSQL.")
    hits = registry.counter(name, help: help, labels: [("result", "hit")])
    misses = registry.counter(name, help: help, labels: [("result", "miss")])
  }

  /// Returns the values that exist, in the order of their names.
  package func values(_ names: [String], read: ([String]) async throws -> [String: CacheValue]) async throws
    -> [CacheValue]
  {
    let start = ledger.now
    let cached = await cached(names, at: start)
    let missing = names.filter { cached[$0] == nil }
    hits.add(UInt64(cached.count))
    misses.add(UInt64(missing.count))
    let fresh = missing.isEmpty ? [:] : try await read(missing)
    if let start { await keep(fresh, readAt: start) }
    return names.compactMap { cached[$0] ?? fresh[$0] }
  }

  private func cached(_ names: [String], at moment: CacheLedger.Moment?) async -> [String: CacheValue] {
    guard let moment, !names.isEmpty else { return [:] }
    let keys = names.map { key($0, moment) }
    let stored = await store.get(keys)
    var found: [String: CacheValue] = [:]
    for (name, key) in zip(names, keys) {
      guard let bytes = stored[key], let entry = try? JSONValue(parsing: bytes), let value = entry["value"],
        let version = entry["version"]?.integer
      else { continue }
      let tags = entry["tags"]?.elements?.compactMap(\.integer)
      guard ledger.isValid(tags: tags, version: version, epoch: moment.epoch) else { continue }
      found[name] = CacheValue(value, tags: tags, source: moment.source)
      found[name]?.isCached = true
    }
    return found
  }

  private func keep(_ values: [String: CacheValue], readAt moment: CacheLedger.Moment) async {
    var entries: [String: [UInt8]] = [:]
    for (name, fresh) in values where fresh.source == moment.source {
      let tags = fresh.tags.map { JSONValue.array($0.map { .integer($0) }) }
      let entry = JSONValue(fields: ["version": .integer(moment.version), "tags": tags, "value": fresh.value])
        .serialized
      if entry.count <= CacheLimits.entryBytesMax { entries[key(name, moment)] = entry }
    }
    if !entries.isEmpty { await store.set(entries, seconds: seconds) }
  }

  private func key(_ name: String, _ moment: CacheLedger.Moment) -> String {
    let digest = secret.code(of: Array("\(moment.epoch) \(name)".utf8)).prefix(18)
    return "\(Self.keyPrefix)\(kind):" + String(decoding: Base64.encode(Array(digest)), as: UTF8.self)
  }
}
