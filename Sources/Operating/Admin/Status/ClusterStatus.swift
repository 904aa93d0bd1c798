internal import ServiceKit
internal import Topology

/// What the processes of a cluster say about themselves at one moment.
public struct ClusterStatus: Sendable {
  struct Process: Sendable {
    var described: DescribedProcess
    var region: String
    var state: ProcessState
    /// Nil where it did not answer.
    var isReady: Bool?
    /// Of a process that is down.
    var lastLines: [String] = []
    /// Nil where it keeps nothing.
    var disk: DiskUse?
    /// Why it did not answer.
    var silence: String?
    /// Nil if it did not say. Releases before 0.3.0 never do.
    var version: String?
    var postgresRole: FailoverRoles.Role?
    /// Of a sink or service that answers.
    var health: HealthReport?
  }

  struct Replica: Sendable {
    /// The node's name.
    var node: String
    /// `leader`, `follower`, `candidate`, `learner`; `unknown` for a node that did not answer.
    var role: String
    var term: UInt64 = 0
    var appliedIndex: UInt64?
    var logIndex: UInt64?
    var isHealthy = false
    /// Why it is not healthy, in the node's words.
    var reason: String?
    var checksum: String?
    var checksumIndex: UInt64?
    /// At that index too.
    var digests: [ReplicatedTableDigest] = []
    var load = ShardLoad()
    var isSumming: Bool?
  }

  struct Shard: Sendable {
    /// 0 for the metadata group.
    var id: Int
    /// First and last hash, hexadecimal; nil for the metadata group and a closed shard.
    var range: (first: String, last: String)?
    /// The name of the leader's node; nil where nobody leads.
    var leader: String?
    var term: UInt64
    var replicas: [Replica]
    /// The split that closed it; nil while it is open.
    var split: MembersView.Split?
    /// On how many nodes the members place it; nil before their first change.
    var copies: Int?

    /// How much it holds, as its leader last counted, and what all of its replicas are asked for.
    var load: ShardLoad {
      let counted =
        replicas.first { $0.node == leader && $0.load.items != nil } ?? replicas.first { $0.load.items != nil }
      var load = counted?.load ?? ShardLoad()
      load.readsPerSecond = replicas.reduce(0) { $0 &+ $1.load.readsPerSecond }
      load.writesPerSecond = replicas.reduce(0) { $0 &+ $1.load.writesPerSecond }
      return load
    }
  }

  struct Region: Sendable {
    var name: String
    var endpoint: String
    /// The metadata group first, then shards by number.
    var groups: [Shard]
    /// Who belongs to the region, and which replica moves; nil before the first change.
    var members: MembersView?
    /// Nodes that told of their replicas.
    var answering: [String] = []
    /// Members that have lost their data, and do not know yet which replicas they lack. No group lists them.
    var emptied: [String] = []
    /// How many replicas a group should have; 0 if unknown.
    var copies: Int = 0

    /// The open ones.
    var shards: [Shard] { groups.filter { $0.id != 0 && $0.split == nil } }
    var closedShards: [Shard] { groups.filter { $0.split != nil } }

    /// Groups differ while the number of replicas changes.
    func copies(of group: Shard) -> Int { group.copies ?? copies }
  }

  /// The verdict of `--checksums`.
  public enum Agreement: String, Sendable {
    case equal, unequal
    /// Not every living replica showed its sum in time.
    case incomplete
  }

  var cluster: String
  /// In the order of the topology; at least one. The quorum of strong tables counts as one.
  var regions: [Region]
  var processes: [Process]
  /// Without it the processes run on, and nodes can neither come nor go. Nil on several hosts, which have none.
  var supervisor: ProcessState? = .up
  var faults = ClusterFaults()
  /// Of every table with replicas in other regions.
  var replication: [ReplicationLag] = []
  /// By sink, how many seconds its slowest reader is behind.
  var mirrorLags: [String: Int] = [:]
  /// The nodes that say themselves that their log cannot grow.
  var outOfSpace: [String] = []
  var serviceWarnings: [String] = []
  /// A process only warns of its detour, because it still serves. For the cluster, the broken link is a problem.
  var detours: [String] = []
  /// From ``FolderHealth``.
  var folderHealth = HealthReport()
  /// The PostgreSQL servers that run and follow no other.
  var primaries: [String] = []
  var failoverProblems: [String] = []
  /// The worst first.
  package var backups: [BackupAge] = []
  var postgresBackup: PostgresBackupAge?
  var certificates: [CertificateExpiry] = []
  var reports: [NodeReport] = []
  /// The address of the operator's page.
  var page: String?
  var isTrial = false
  var isLikeAmazon = false
  public var agreement: Agreement?

  /// The only region that has services. Nil if there are none.
  var servicesRegion: String? { processes.first { $0.described.role.service != nil }?.region }

  /// Tables in several regions, where checksums were asked for.
  var globalTables: [GlobalTable] { agreement == nil ? [] : GlobalTable.all(in: regions, lags: replication) }
}
