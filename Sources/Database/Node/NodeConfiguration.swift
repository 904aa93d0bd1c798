import Bytes
public import Catalog
public import Environment
public import Journal
public import Messages
public import Raft
public import Replicas
public import Store

public struct NodeConfiguration: Sendable {
  /// The cluster that the node's data must belong to, 32 hexadecimal digits.
  public var cluster: String
  public var node: NodeID
  /// Every node of the region, this one included, ascending. What the metadata group says of members counts more.
  public var nodes: [NodeID]
  /// The nodes that the cluster was made with, ascending: its first replicas were placed on them.
  public var founders: [NodeID]
  /// Names and addresses of `nodes`, for the list of members. A node that is missing here is named by its number.
  public var members: [Member] = []
  /// The other regions of the topology.
  public var regions: [Region] = []
  /// The shards and replicas of a cluster that is made new.
  public var shards: Int
  public var replication: Int
  public var dataDirectory: String
  /// Encrypts journal and stores; nil: they are not encrypted.
  public var cipher: (any Cipher)?
  /// Where archives and backups go; nil: there are none.
  public var archive: (any ObjectStore)?
  public var archiving: ArchivePace = ArchivePace()
  public var splitting = SplitConfiguration()
  /// How many files the node's process may have open (``FileBudget``); nil: any number.
  public var openFilesMax: Int?
  /// Nil: shards split only on request.
  public var automaticSplits: SplitPolicy?
  /// The replicas of a node that answers nobody for this long are rebuilt on other nodes; nil: never.
  public var repairAfter: Span?
  public var raft: RaftConfiguration
  public var journal: JournalConfiguration
  /// Log beyond which whoever keeps the oldest segment is flushed, and members that lag behind it get a snapshot.
  public var journalBytesMax = 192 << 20
  /// Rows of one item of a snapshot, in bytes; a larger row travels alone.
  public var snapshotChunkBytes = SnapshotFrame.itemBytesMax
  /// Memory of what is applied and not yet flushed, over all replicas of the node.
  public var overlayBytesMax: Int
  /// Memory of all page caches and caches of log entries (``CacheBudget``).
  public var cacheBytesMax = 768 << 20
  /// Most page cache of each of a replica's connections to its database, in bytes; nil: only the budget limits it.
  public var storeCacheBytes: Int?
  /// Page size of databases that are made new, in bytes; nil: as ``StoreConfiguration`` has it.
  public var storePageBytes: Int?
  public var sortedFiles: SortedFileLimits = SortedFileLimits()
  /// Tells the space of the data directory's file system, on a thread. Nil: the node keeps no ``DiskReserve``.
  public var measureDisk: (@Sendable () -> FileSystemSpace?)?
  /// How long a leader may hold entries back, so that more travel together (``AppendPacer``); zero: not at all.
  public var appendPause: Span = .zero
  /// A group without a new entry for this long rests (``RestService``); nil: none does.
  public var restDelay: Span?
  /// How much later elections may begin while the node's machine is overloaded (``TickDelays``).
  public var overloadGraceMax: Span = .zero
  /// A replica's overlay is not flushed for its size alone below this.
  public var storageFlushBytesMin = 1 << 20
  /// Records of changes are written to their file once they take so much memory, before the flush that they are part of.
  public var appendedBytesMax = 1 << 20
  /// Size of a file of such records, in bytes; nil: it follows the bound of ``streams``.
  public var appendedFileBytes: UInt64?
  /// A replica without a write for this long is flushed.
  public var idleFlushDelay: Span
  /// Changes are that old when they leave for the global indexes: to show what a reader of an index may find.
  public var indexDelay = Span.zero
  /// How long an expired item stays, in milliseconds: to show what a reader of Amazon's tables may find.
  public var expiryDelayMs: UInt64 = 0
  /// The least time that it takes to add or remove a global index.
  public var indexStatusTime = Span.zero
  /// Reads of global indexes wait for earlier writes. Only for one shard with one replica.
  public var hasFreshIndexes = false
  /// A new region gives its tables the ids of ``FixedOrder``.
  public var fixesScanOrder = false
  public var streams = Streams()
  public var pageEnd = PageEnd()
  /// What a shard keeps of a table for a region that does not take it, in bytes. Beyond it the region gets what the table
  /// holds, once it is there again.
  public var regionFeedBytesMax: UInt64 = 1 << 30
  /// How often a leader looks for tombstones that no region needs any more.
  public var traceInterval = Span.seconds(5)
  /// How long a replica that is to go may take to send what it took in, in milliseconds. Beyond it is given up. By default
  /// as long as DynamoDB waits for a region that is away.
  public var replicaRemovalMs: UInt64 = 20 * 3_600_000
  /// How long the client token of a transaction is remembered at least.
  public var tokenLifetime: Span = .seconds(600)
  /// Residency rules of tables, ascending by table; the same on every node of every region.
  public var residencies: [TableResidency] = []
  /// For rules that hash. Nil if the node has no key: what such rules concern stays here.
  public var residencyHash: ResidencyHash?
  /// How replicas are compared; nil: they are not.
  var scrub: Scrubber.Pace?
  /// Of a shard's rounds; zero: there are none.
  public var scrubInterval: Span {
    get { scrub?.interval ?? .zero }
    set { scrub = newValue > .zero ? Scrubber.Pace(interval: newValue) : nil }
  }
  /// Whether leaderships are spread evenly over the nodes, see ``LeaderBalance``.
  public var balancesLeaders = false
  /// Whether balancing moves all leaderships to one node instead.
  public var gathersLeaders: Bool = false
  /// Operations of one node that wait for a commit or a read; one more is refused as overloaded.
  public var operationsMax: Int

  public struct Region: Sendable {
    public var name: String
    /// At least one.
    public var nodes: [NodeID]

    public init(name: String, nodes: [NodeID]) {
      self.name = name
      self.nodes = nodes.ordered()
    }
  }

  /// What streams keep.
  public struct Streams: Sendable {
    /// Records older than this go, by the shard's logical time.
    public var retentionMs: UInt64 = 24 * 60 * 60 * 1_000
    /// Of one shard. Beyond it the oldest go early, and who has not read them finds them trimmed.
    public var bytesMax: UInt64 = 1 << 30

    public init() {}
  }

  public init(
    cluster: String, node: NodeID, nodes: [NodeID], founders: [NodeID]? = nil, shards: Int, replication: Int,
    dataDirectory: String,
    raft: RaftConfiguration = RaftConfiguration(), journal: JournalConfiguration = JournalConfiguration(),
    overlayBytesMax: Int = 256 << 20, idleFlushDelay: Span = .seconds(5), operationsMax: Int = 65_536
  ) {
    self.cluster = cluster
    self.node = node
    self.nodes = nodes.ordered()
    self.founders = (founders ?? nodes).ordered()
    self.shards = shards
    self.replication = replication
    self.dataDirectory = dataDirectory
    self.raft = raft
    self.journal = journal
    self.overlayBytesMax = overlayBytesMax
    self.idleFlushDelay = idleFlushDelay
    self.operationsMax = operationsMax
  }
}
