import Environment
import Messages

/// One round of questions to the leaders of all shards: a probe, and then a cut if one is needed.
///
/// No leader pauses before all have answered the probe. So a shard that is down stops cuts, and slows no other shard.
struct CutRound {
  enum Stage { case probing, pausing, ending }

  let shards: [ShardID]
  let routes: [ShardRoute]
  /// The round of this second, and not one that somebody waits for.
  let isScheduled: Bool
  let startedAt: Instant
  let startedAtMs: UInt64
  private(set) var stage: Stage = .probing
  private(set) var deadline: Instant = .zero
  /// The tables that need a cut, each with the backups that were asked for before it began.
  var tables: [(id: TableID, backups: [String])] = []
  /// When all leaders were pausing.
  var cutAtMs: UInt64 = 0
  /// Whether that time can be trusted (``Archiver/canDateCuts``).
  var isDated: Bool = false
  /// In the order of `shards`.
  private(set) var requests: [UInt64] = []
  private(set) var answers: [Answer?] = []

  init(shards: [ShardID], routes: [ShardRoute], isScheduled: Bool, now: Instant, atMs: UInt64) {
    self.routes = routes
    self.shards = shards
    self.isScheduled = isScheduled
    startedAt = now
    startedAtMs = atMs
  }

  var isComplete: Bool { answers.allSatisfy { $0 != nil } }

  mutating func begin(_ stage: Stage, requests: [UInt64], until deadline: Instant) {
    self.stage = stage
    self.requests = requests
    self.deadline = deadline
    answers = requests.map { _ in nil }
  }

  /// Returns the position of the shard that answered; nil for the answer to an earlier request.
  mutating func take(_ response: Response) -> Int? {
    guard let place: Int = requests.firstIndex(of: response.id), answers[place] == nil else { return nil }
    answers[place] = response.answer
    return place
  }

  var metAClosedShard: Bool { answers.contains(.refused(.wrongShard)) }

  /// Nil unless every shard has reported, and together they own every hash (TRAPS 61).
  var reports: ShardReports? {
    let reports: [ArchiveReport] = answers.compactMap { $0.flatMap { ArchiveReport($0) } }
    guard reports.count == shards.count else { return nil }
    #if GANTRY_PLANTS
      if Plants.planted == .cutLacksAChild { return ShardReports(shards: shards, reports) }
    #endif
    return reports.tilesAllHashes ? ShardReports(shards: shards, reports) : nil
  }
}

/// The reports of all shards, by table.
struct ShardReports {
  private var parts: [TableID: [ShardPart]] = [:]
  private let shardCount: Int

  init(shards: [ShardID], _ reports: [ArchiveReport]) {
    shardCount = shards.count
    let committed: Set<TransactionID> = Set(reports.flatMap(\.committed))
    for (shard, report) in zip(shards, reports) {
      var decided: [TableID: [LockedChange]] = [:]
      for (owner, change) in report.locked where committed.contains(owner) {
        #if GANTRY_PLANTS
          if Plants.planted == .cutIgnoresDecisions { continue }
        #endif
        Probes.hit(.cutCompletesATransaction)
        decided[change.key.table, default: []].append(change)
      }
      for table: ArchiveReport.Table in report.tables {
        parts[table.id, default: []].append(
          ShardPart(shard: shard, hashes: report.hashes, table: table, decided: decided[table.id] ?? []))
      }
    }
  }

  /// Nil unless every shard has followed an order of that archive.
  func parts(of table: TableID, number: UInt64) -> [ShardPart]? {
    parts[table].flatMap { $0.count(where: { $0.table.progress?.number == number }) == shardCount ? $0 : nil }
  }

  /// The highest number that a shard has for that archive; 0 if none has begun it.
  func newestNumber(of table: TableID, in archive: ArchiveID) -> UInt64 {
    var newest: UInt64 = 0
    for part: ShardPart in parts[table] ?? [] where part.table.progress?.id == archive {
      newest = max(newest, part.table.progress?.number ?? 0)
    }
    return newest
  }

  func isDroppedSomewhere(_ table: TableID) -> Bool { parts[table]?.contains { $0.table.progress == nil } ?? false }
}
