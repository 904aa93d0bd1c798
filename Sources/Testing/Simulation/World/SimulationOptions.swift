public import Environment
public import Node

/// What a simulated cluster is made of, and how bad its ordinary days are.
public struct SimulationOptions: Sendable {
  public var seed: UInt64
  public var nodes = 3
  /// So many of them, the last ones, are not there at first. They can be started and made members later.
  public var latecomers = 0
  /// The nodes lie in three zones, in turn.
  public var hasZones: Bool = false
  public var coordinators = 1
  public var shards = 2
  public var replication = 3
  /// Messages between processes that never arrive, of a thousand.
  public var lossPerMille: UInt64 = 0
  /// Messages that arrive twice, of a thousand (between nodes only).
  public var duplicatesPerMille: UInt64 = 0
  public var networkDelayMax = Span.milliseconds(2)
  /// Blocking work takes up to this long.
  public var jobDelayMax = Span.milliseconds(3)
  /// Memory after which overlays are flushed; small, so that flushes and checkpoints happen all the time.
  public var overlayBytesMax = 64 << 10
  public var storageFlushBytesMin = 4 << 10
  /// Records of changes after which they are written to their file, and the size of one.
  public var appendedBytesMax = 4 << 10
  public var appendedFileBytes: UInt64 = 32 << 10
  /// Bytes of a block of a sorted file, which also scale its other limits. Nil: as they are, and then there are none.
  public var sortedBlockBytes: Int?
  public var appendPause: Span = .zero
  /// Nil: groups never rest.
  public var restDelay: Span? = .seconds(1)
  /// As in ``NodeConfiguration``. Stalls and pauses make a node use it.
  public var overloadGraceMax = Span.zero
  public var expiryDelayMs: UInt64 = 0
  public var idleFlushDelay = Span.milliseconds(500)
  public var journalSegmentBytes = 256 << 10
  /// Log beyond which a member that lags gets a snapshot.
  public var journalBytesMax = 192 << 20
  /// How often traces of removed items are looked for that no region needs any more.
  public var traceInterval = Span.seconds(5)
  /// Small, so that a snapshot takes many messages.
  public var snapshotChunkBytes = 8 << 10
  public var tickInterval = Span.milliseconds(10)
  /// Bounds of Raft's batches, small ones force many messages; nil: as they are.
  public var appendBytesMax: Int?
  public var inflightAppendsMax: Int?
  public var applyBytesMax: Int?
  public var entryCacheBytesMax: Int?
  /// What the streams of a shard keep; nil: all. Little forces them to give records up.
  public var streamBytesMax: UInt64?
  /// Changes that wait for a region beyond which it gets what tables hold instead; nil: as it is.
  public var regionFeedBytesMax: UInt64?
  /// Page caches of stores; small ones read what large ones remember. Nil: as they are.
  public var storeCacheBytes: Int?
  /// Page size of stores; a row takes pages of its own where it is longer than a quarter of one. Nil: as it is.
  public var storePageBytes: Int?
  /// Elections after this time and a tenth more; nil: as they are. Long ones leave much time in which a lease may be wrong.
  public var electionTimeMin: Span?
  /// One machine's clock runs as slow as it may from the start, all others' as fast.
  public var clocksDriftApart = false
  /// Messages that take up to ``strayDelayMax``, of a million.
  public var straysPerMillion: UInt64 = 0
  public var strayDelayMax = Span.seconds(4)
  /// Whether the kernel proves to other nodes that a process has ended, as it does on one machine.
  public var deathIsProven = false
  /// Clocks of machines show different times from the start.
  public var clocksDiffer = false
  /// How often of a million a process stands still between reading a value and looking at the clock again.
  public var stallsPerMillion: UInt64 = 0
  public var stallMax = Span.seconds(1)
  /// What it takes a node's loop to go through a row, and what it takes besides where a client's read examines it: filters
  /// may be long, and items large.
  public var rowTime = Span.microseconds(5)
  public var examinedItemTime = Span.zero
  /// Messages between coordinators and nodes are lost as well, as on a connection that stalls.
  public var coordinatorsLoseMessages = false
  /// Coordinators find out within this time that a machine lost its power.
  public var crashShownAfterMax = Span.zero
  /// Whether the clients of a seed use transactions.
  public var hasTransactions: Bool = false
  /// How long shards remember client tokens. A generation of them is removed after twice this time.
  public var tokenLifetime: Span = .seconds(600)
  /// Nil: the nodes have no object store.
  public var archiving: ArchivePace?
  /// After this time the replicas of a dead node are rebuilt elsewhere; nil: never.
  public var repairAfter: Span?
  public var balancesLeaders = false
  /// Nodes measure their disks and keep a reserve. Otherwise only a failed write shows them that a disk is full.
  public var measuresDisks = false
  /// The cluster is the quorum of strong tables. Its nth node and its nth coordinator lie in the nth region.
  var isQuorum = false
  /// After this time a replica that does not leave is given up; nil: as it is.
  var replicaRemovalMs: UInt64?
  var encryption: SimulatedEncryption = .off

  public init(seed: UInt64) { self.seed = seed }
}
