/// Every bound of the cache.
package enum CacheLimits {
  package static let entrySeconds = 300
  /// No entry is used if the last proof of complete news is older.
  static let silenceMax = Duration.seconds(1)
  static let memoryBytesMax = 32 << 20
  /// What an entry in memory costs besides its key and value.
  static let entryOverheadBytes = 160
  static let entryBytesMax = 1 << 20
  static let redisTimeoutMs = 250
  /// How often a lost Redis is tried, and a connected one is checked.
  static let redisCheck = Duration.seconds(1)
}
