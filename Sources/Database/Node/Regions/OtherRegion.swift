import Bytes
import Catalog
import Environment
import Messages

/// What a node knows of another region: its tables, where its shards lie, who leads them.
struct OtherRegion {
  let name: String
  /// Its nodes, ascending: from the settings at first, then from its catalog.
  private(set) var nodes: [NodeID]
  private(set) var catalog: Catalog?
  /// Where each unique id is among the catalog's tables.
  private var positions: [[UInt8]: Int] = [:]
  private var leaders = LikelyLeaders()
  /// The newest request for the catalog; `request` is 0 once it is answered.
  private var asked: (request: UInt64, at: Instant)?
  /// The catalog should be read again soon: the last read failed, or the copy seems out of date.
  var isWanted = false
  /// Until then a request waits for the catalog.
  var urgentUntil = Instant.zero
  /// When it last gave its catalog, or said that it has not changed.
  private(set) var heardAt: Instant?
  /// When it was first asked for its catalog after that; nil if it was not.
  private(set) var silentSince: Instant?
  /// Nodes were introduced since it last answered, so the catalog's places may all be wrong.
  private var hasNewNodes: Bool = false
  /// The versions at which the shared records of both regions were found equal.
  var equalRecords: (own: UInt64, theirs: UInt64) = (0, 0)
  var recordsDueAt: Instant = .zero
  /// The last request for the whole catalog, and the version of the copy at that time.
  private var wholeRead: (request: UInt64, known: UInt64, at: Instant)?
  /// The copy is at least as new as the region's catalog was at this time.
  private var confirmedAt: Instant?
  /// A new sender waits for a whole read that begins after `since`. All reads from `first` on are such.
  private var confirming: (since: Instant, first: (request: UInt64, known: UInt64)?)?
  /// A read has failed or got no answer since the catalog was last read whole.
  private var isDoubted: Bool = false

  /// How old the catalog may grow, and how long an answer may take.
  private static let refreshInterval = Span.seconds(1)
  /// How old the catalog may grow if it is needed only for the list of members.
  private static let idleInterval = Span.seconds(10)
  private static let soon = Span.milliseconds(50)
  private static let patience = Span.milliseconds(500)
  private static let wholeReadInterval: Span = .seconds(2)

  init(_ configuration: NodeConfiguration.Region) {
    name = configuration.name
    nodes = configuration.nodes
  }

  /// The table with that unique id; nil until it is known to be there. A table that is being deleted still takes changes until
  /// its shards have dropped it: two regions that delete it wait for each other's changes.
  mutating func table(_ table: [UInt8]) -> TableElsewhere? {
    guard let catalog, let map = catalog.shardMap, let position = positions[table],
      catalog.tables[position].status != .creating
    else {
      isWanted = true
      return nil
    }
    let there = catalog.tables[position]
    return TableElsewhere(name: there.name, table: there.id, map: map, isDeleting: there.status == .deleting)
  }

  /// Whether the catalog was read whole after that time. If not, it will be.
  mutating func confirmCatalog(since time: Instant) -> Bool {
    if let confirmedAt, confirmedAt >= time { return true }
    if confirming.map({ $0.since < time }) ?? true { confirming = (time, nil) }
    isWanted = true
    return false
  }

  /// Adds a node that the catalog does not name. The region's next answer decides whether it stays.
  mutating func introduce(_ node: NodeID) {
    guard !nodes.contains(node) else { return }
    nodes = (nodes + [node]).ordered()
    hasNewNodes = true
  }

  /// Whom to ask for a shard.
  mutating func likelyLeader(of shard: ShardID, now: Instant) -> NodeID {
    let placed = catalog?.members?.nodes(of: shard) ?? catalog?.shardMap?.shards.first { $0.id == shard }?.nodes
    guard let node = leaders.target(of: shard, among: hasNewNodes ? nodes : placed ?? [], or: nodes, now: now) else {
      fatalError("The region \(name) has no nodes.")
    }
    return node
  }

  /// Learns the shard's leader from an answer. True if another node should be asked at once.
  mutating func learn(_ answer: Answer, of shard: ShardID, by node: NodeID, now: Instant) -> Bool {
    // An unknown leader must have joined after the catalog was read.
    if case .refused(.notLeader(let leader?)) = answer, !nodes.contains(leader) { isWanted = true }
    if answer == .refused(.unknownTable) || answer == .refused(.wrongShard) { isWanted = true }
    return leaders.learn(answer, of: shard, by: node, now: now)
  }

  /// The node is late with an answer about the shard, so it may no longer lead it.
  mutating func doubt(_ node: NodeID, of shard: ShardID, now: Instant) { leaders.doubt(node, of: shard, now: now) }

  /// Whether it is time to ask for the catalog.
  ///
  /// - Parameter isBusy: this node sends the region changes, or tells it of tables.
  func isDue(isBusy: Bool, now: Instant) -> Bool {
    guard let asked else { return true }
    guard isBusy else { return now.since(asked.at) >= (silentSince == nil ? Self.idleInterval : Self.refreshInterval) }
    let interval = asked.request > 0 ? Self.patience : isWanted ? Self.soon : Self.refreshInterval
    return now.since(asked.at) >= interval
  }

  /// The next read asks for a catalog that is newer than this. A region that has lost all its data begins with low versions
  /// again, so a copy that seems wrong is now and then read whole.
  func versionToAsk(now: Instant) -> UInt64 {
    if confirming != nil { return 0 }
    let isWholeDue: Bool = wholeRead.map { now.since($0.at) >= Self.wholeReadInterval } ?? true
    return (isDoubted || isWanted) && isWholeDue ? 0 : catalog?.version ?? 0
  }

  mutating func asked(_ request: UInt64, now: Instant) {
    if let catalog, versionToAsk(now: now) == 0 { wholeRead = (request, catalog.version, now) }
    if let confirming, confirming.first == nil { self.confirming?.first = (request, catalog?.version ?? 0) }
    if silentSince != nil { isDoubted = true }
    asked = (request, now)
    silentSince = silentSince ?? now
    isWanted = false
  }

  /// False if the request was not for the catalog. A late catalog is accepted too, because the region may be far away.
  mutating func answered(_ request: UInt64, _ answer: Answer, by node: NodeID, now: Instant) -> Bool {
    if case .catalog(let bytes) = answer {
      _ = learn(answer, of: .metadata, by: node, now: now)
      asked = (0, now)
      heardAt = now
      silentSince = nil
      // The version that was known when this read began, if it asked for the whole catalog.
      var known: UInt64?
      if let wholeRead, wholeRead.request == request { (isDoubted, known) = (false, wholeRead.known) }
      if let confirming, let first = confirming.first, request >= first.request {
        (confirmedAt, known) = (confirming.since, known ?? first.known)
        self.confirming = nil
      }
      if let bytes, let read: Catalog = try? Catalog(bytes) {
        // Reads are strong, so only a region that was founded anew can fall behind what was known.
        if let known, read.version < known { (catalog, equalRecords) = (nil, (0, 0)) }
        adopt(read)
      }
      if hasNewNodes, let catalog { adopt(catalog) }
      hasNewNodes = false
      return true
    }
    guard asked?.request == request else { return false }
    let isNews = learn(answer, of: .metadata, by: node, now: now)
    asked = isNews ? nil : (0, now)
    isWanted = true
    return true
  }

  private mutating func adopt(_ newer: Catalog) {
    guard newer.version >= catalog?.version ?? 0 else { return }
    catalog = newer
    positions = Dictionary(zip(newer.tables.map(\.uniqueID), 0...)) { first, _ in first }
    guard let members = newer.members else { return }
    nodes = members.members.map(\.node)
    leaders.keep(nodes)
  }
}
