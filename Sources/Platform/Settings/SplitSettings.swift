/// When shards split by themselves.
public struct SplitSettings: Equatable, Sendable {
  public var bytes: Int
  public var requestsPerSecond: Int
  public var forSeconds: Int
  public var shardsMax: Int

  public static let key = SettingKey(
    "splits", .any("a group of keys (bytes, requestsPerSecond, forSeconds, shardsMax)"), default: "none",
    "When shards split by themselves. Without it, only gantry cluster split splits them.")

  public static let keys = [
    SettingKey(
      "bytes", .integer(unit: "bytes", 0...1_099_511_627_776), default: "2147483648",
      "A shard with more data splits; 0: never."),
    SettingKey(
      "requestsPerSecond", .integer(unit: "requests", 0...10_000_000), default: "0",
      "A shard whose leader gets more requests splits; 0: never. A key that gets most of them does not count."),
    SettingKey("forSeconds", .integer(unit: "seconds", 5...86_400), default: "60", "How long that load must last."),
    SettingKey(
      "shardsMax", .integer(unit: "shards", 2...4_096), default: "256",
      "No shard splits by itself once its region has so many."),
  ]

  /// Nil if the section does not have ``key``.
  public init?(in outer: SettingsSection) throws(SettingsError) {
    guard let section = try outer.section(Self.key.name, keys: Self.keys) else { return nil }
    bytes = try section.integer("bytes")
    requestsPerSecond = try section.integer("requestsPerSecond")
    forSeconds = try section.integer("forSeconds")
    shardsMax = try section.integer("shardsMax")
    guard bytes == 0 || bytes >= 1 << 20 else {
      throw section.refusal(
        of: "bytes", "is \(bytes); it must be 0 or at least 1048576, because splits cannot be undone")
    }
  }

  var yaml: String {
    "splits: {bytes: \(bytes), requestsPerSecond: \(requestsPerSecond), forSeconds: \(forSeconds), "
      + "shardsMax: \(shardsMax)}\n"
  }
}
