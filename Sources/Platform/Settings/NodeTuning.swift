/// Times and sizes of a node process: what a drill may want otherwise. A settings file has them beside its other keys, a
/// topology as the group `nodeSettings`.
public struct NodeTuning: Equatable, Sendable {
  public var heartbeatMs = 60
  public var electionMinMs = 300
  public var electionMaxMs = 600
  public var appendPauseUs: Int = 1_000
  public var memoryBytesMax = 1_073_741_824
  public var overlayBytesMax = 268_435_456
  public var journalSegmentBytes = 16_777_216
  public var journalBytesMax = 201_326_592
  public var indexDelayMs = 0
  public var indexStatusMs = 0
  public var expiryDelayMs = 0
  public var freshIndexes = false
  public var fixedScanOrder = false
  public var streamRetentionMs = 86_400_000
  public var streamBytesMax = 1_073_741_824
  public var regionFeedBytesMax = 1_073_741_824
  public var replicaRemovalMs = 72_000_000
  public var balanceLeaders = true
  public var gatherLeaders: Bool = false
  public var scrubIntervalMs = 3_600_000

  public init() {}

  /// What the overlays leave of the memory, but a quarter at least.
  public var cacheBytesMax: Int { max(memoryBytesMax - overlayBytesMax, memoryBytesMax / 4) }

  /// Larger overlays would stay empty, because the bound of the log forces flushes.
  private var usualOverlayBytes: Int { min(memoryBytesMax / 4, NodeTuning().overlayBytesMax) }

  public static let keys: [SettingKey] = [
    SettingKey(
      "heartbeatMs", .integer(unit: "milliseconds", 5...10_000), default: "60",
      "Time between a leader's heartbeats. A value too close to electionMinMs causes needless elections."),
    SettingKey(
      "electionMinMs", .integer(unit: "milliseconds", 20...60_000), default: "300",
      "Minimum election timeout. If it is too short, a busy machine loses its leaders."),
    SettingKey(
      "electionMaxMs", .integer(unit: "milliseconds", 40...120_000), default: "600",
      "Maximum election timeout. A value too close to electionMinMs causes split votes."),
    SettingKey(
      "appendPauseUs", .integer(unit: "microseconds", 0...5_000), default: "1000",
      "How long a busy leader may hold writes back to send more at once; 0: never. A shorter pause uses more CPU."),
    SettingKey(
      "memoryBytesMax", .integer(unit: "bytes", 16_777_216...1_099_511_627_776), default: "1073741824",
      "Memory for unflushed writes and the caches of all replicas. If it is too small, reads of large shards slow down."
    ),
    SettingKey(
      "overlayBytesMax", .integer(unit: "bytes", 1_048_576...68_719_476_736), default: "268435456",
      "The part of memoryBytesMax for unflushed writes; unless set, a quarter at most. At the limit, writes wait."),
    SettingKey(
      "journalSegmentBytes", .integer(unit: "bytes", 4_194_304...1_073_741_824), default: "16777216",
      "Size of one log segment. The log grows in steps of this size, and an entry must fit into one."),
    SettingKey(
      "journalBytesMax", .integer(unit: "bytes", 16_777_216...1_099_511_627_776), default: "201326592",
      "Log kept for lagging replicas; at least four segments. A replica further behind gets a snapshot."),
    SettingKey(
      "indexDelayMs", .integer(unit: "milliseconds", 0...60_000), default: "0",
      "Delay before changes are sent to global indexes. Use it to test readers against a lagging index."),
    SettingKey(
      "indexStatusMs", .integer(unit: "milliseconds", 0...60_000), default: "0",
      "Minimum time that an added global index is CREATING, and a removed one DELETING."),
    SettingKey(
      "expiryDelayMs", .integer(unit: "milliseconds", 0...2_592_000_000), default: "0",
      "How long an item stays after its time to live has ended. Use it to test readers against expired items."),
    SettingKey(
      "freshIndexes", .flag, default: "false",
      "Whether a read of a global index waits for earlier writes. Needs one shard with one replica."),
    SettingKey(
      "fixedScanOrder", .flag, default: "false",
      "Whether scans return the same keys in the same order in every table. Counts only at a cluster's first start."),
    SettingKey(
      "streamRetentionMs", .integer(unit: "milliseconds", 1_000...604_800_000), default: "86400000",
      "How long stream records are kept. A reader that pauses for longer finds them trimmed."),
    SettingKey(
      "streamBytesMax", .integer(unit: "bytes", 65_536...1_099_511_627_776), default: "1073741824",
      "Maximum size of one shard's stream records. At the limit, the oldest are trimmed early, even if unread."),
    SettingKey(
      "regionFeedBytesMax", .integer(unit: "bytes", 65_536...1_099_511_627_776), default: "1073741824",
      "Maximum backlog of a table's changes that one shard keeps for another "
        + "region. Beyond it, that region gets a full copy of the table."),
    SettingKey(
      "replicaRemovalMs", .integer(unit: "ms", 100...2_592_000_000), default: "72000000",
      "How long a table replica that is being removed may take to send its last writes. "
        + "After that it is abandoned, and becomes a separate table when its region returns."),
    SettingKey(
      "balanceLeaders", .flag, default: "true",
      "Whether leaders are spread over the nodes. If false, they may all end up on one node."),
    SettingKey(
      "gatherLeaders", .flag, default: "false",
      "Whether balancing moves all leaders to one node instead. Nodes that share a machine then do less work."),
    SettingKey(
      "scrubIntervalMs", .integer(unit: "milliseconds", 0...2_592_000_000), default: "3600000",
      "Time between comparisons of a changed shard's replicas; 0: never. If it is too "
        + "long, silent data loss may go unnoticed until the other copies are lost too."),
  ]

  /// Reads the keys of ``keys`` in a section that knows them.
  public init(_ section: SettingsSection) throws(SettingsError) {
    heartbeatMs = try section.integer("heartbeatMs")
    electionMinMs = try section.integer("electionMinMs")
    electionMaxMs = try section.integer("electionMaxMs")
    appendPauseUs = try section.integer("appendPauseUs")
    memoryBytesMax = try section.integer("memoryBytesMax")
    overlayBytesMax = section.has("overlayBytesMax") ? try section.integer("overlayBytesMax") : usualOverlayBytes
    journalSegmentBytes = try section.integer("journalSegmentBytes")
    journalBytesMax = try section.integer("journalBytesMax")
    indexDelayMs = try section.integer("indexDelayMs")
    indexStatusMs = try section.integer("indexStatusMs")
    expiryDelayMs = try section.integer("expiryDelayMs")
    freshIndexes = try section.flag("freshIndexes")
    fixedScanOrder = try section.flag("fixedScanOrder")
    streamRetentionMs = try section.integer("streamRetentionMs")
    streamBytesMax = try section.integer("streamBytesMax")
    regionFeedBytesMax = try section.integer("regionFeedBytesMax")
    replicaRemovalMs = try section.integer("replicaRemovalMs")
    balanceLeaders = try section.flag("balanceLeaders")
    gatherLeaders = try section.flag("gatherLeaders")
    scrubIntervalMs = try section.integer("scrubIntervalMs")
  }

  /// Refuses combinations that no single key shows to be wrong.
  ///
  /// - Parameter line: of the group that has the keys; nil for a whole file.
  public func validate(file: String, line: Int? = nil) throws(SettingsError) {
    guard journalBytesMax >= 4 * journalSegmentBytes else {
      throw SettingsError(
        file: file, line: line,
        "'journalBytesMax' is \(journalBytesMax); it must be at least four segments (\(4 * journalSegmentBytes) bytes)")
    }
    guard balanceLeaders || !gatherLeaders else {
      throw SettingsError(
        file: file, line: line, "'gatherLeaders' needs 'balanceLeaders: true', which moves the leaders")
    }
    guard electionMinMs >= 3 * heartbeatMs else {
      throw SettingsError(
        file: file, line: line,
        "'electionMinMs' is \(electionMinMs) ms; it must be at least three heartbeats (\(3 * heartbeatMs) ms), "
          + "else one late heartbeat starts an election")
    }
    guard electionMaxMs * 2 >= electionMinMs * 3 else {
      throw SettingsError(
        file: file, line: line,
        "'electionMaxMs' is \(electionMaxMs) ms; it must be at least 1.5 times electionMinMs "
          + "(\(electionMinMs) ms), else votes split")
    }
  }

  /// As lines of a settings file. Defaults are left out.
  var yaml: String {
    var standard = NodeTuning()
    standard.overlayBytesMax = usualOverlayBytes
    var lines = ""
    func line<Value: Equatable>(_ name: String, _ value: KeyPath<NodeTuning, Value>) {
      if self[keyPath: value] != standard[keyPath: value] { lines += "\(name): \(self[keyPath: value])\n" }
    }
    line("heartbeatMs", \.heartbeatMs)
    line("electionMinMs", \.electionMinMs)
    line("electionMaxMs", \.electionMaxMs)
    line("appendPauseUs", \.appendPauseUs)
    line("memoryBytesMax", \.memoryBytesMax)
    line("overlayBytesMax", \.overlayBytesMax)
    line("journalSegmentBytes", \.journalSegmentBytes)
    line("journalBytesMax", \.journalBytesMax)
    line("indexDelayMs", \.indexDelayMs)
    line("indexStatusMs", \.indexStatusMs)
    line("expiryDelayMs", \.expiryDelayMs)
    line("freshIndexes", \.freshIndexes)
    line("fixedScanOrder", \.fixedScanOrder)
    line("streamRetentionMs", \.streamRetentionMs)
    line("streamBytesMax", \.streamBytesMax)
    line("regionFeedBytesMax", \.regionFeedBytesMax)
    line("replicaRemovalMs", \.replicaRemovalMs)
    line("balanceLeaders", \.balanceLeaders)
    line("gatherLeaders", \.gatherLeaders)
    line("scrubIntervalMs", \.scrubIntervalMs)
    return lines
  }
}
