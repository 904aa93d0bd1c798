/// Holds entries. It may lose any, or return an earlier one: ``CacheLedger`` decides which are valid.
package protocol CacheStore: Sendable {
  func get(_ keys: [String]) async -> [String: [UInt8]]
  func set(_ entries: [String: [UInt8]], seconds: Int) async
}

/// Keeps two halves. When the newer one is full, the older one is dropped. A read moves its entry to the newer one.
package actor MemoryCacheStore: CacheStore {
  private typealias Entry = (value: [UInt8], end: ContinuousClock.Instant)

  private let bytesMax: Int
  private var newer: [String: Entry] = [:]
  private var older: [String: Entry] = [:]
  private var newerBytes = 0

  package init(bytesMax: Int? = nil) { self.bytesMax = bytesMax ?? CacheLimits.memoryBytesMax }

  package func get(_ keys: [String]) -> [String: [UInt8]] {
    var found: [String: [UInt8]] = [:]
    for key in keys {
      guard let entry = newer[key] ?? older[key], entry.end > .now else { continue }
      if newer[key] == nil { keep(entry, as: key) }
      found[key] = entry.value
    }
    return found
  }

  package func set(_ entries: [String: [UInt8]], seconds: Int) {
    for (key, value) in entries { keep((value, .now + .seconds(seconds)), as: key) }
  }

  package func removeAll() {
    newer = [:]
    older = [:]
    newerBytes = 0
  }

  private func keep(_ entry: Entry, as key: String) {
    let bytes = key.utf8.count + entry.value.capacity + CacheLimits.entryOverheadBytes
    if newerBytes + bytes > bytesMax / 2 { (older, newer, newerBytes) = (newer, [:], 0) }
    newer[key] = entry
    newerBytes += bytes
  }
}
