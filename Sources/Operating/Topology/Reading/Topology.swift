internal import Items
public import Settings

/// What `gantry cluster up` makes: processes, tables and data.
public struct Topology: Sendable {
  public struct Region: Sendable {
    public var name: String
    public var shards: Int
    public var replication: Int
    /// In the order of their numbers.
    public var nodes: [String]
    /// The number of each of `nodes`; empty: from 1.
    package var numbers: [UInt32] = []
    /// How many nodes the cluster was made with: those numbered from 1. Nil: `nodes`.
    var founders: Int?
    /// The founders' numbers according to the nodes' data. They count more than `founders`.
    var recordedFounders: [UInt32]?
    /// By the node's name. The members of a running cluster count more.
    public var zones: [String: String] = [:]
    public var coordinators: [Coordinator]
    var stores: StoreChoices = StoreChoices()
  }

  public struct Coordinator: Sendable {
    public var name: String
    /// Of the public API on loopback; 0: any free one.
    public var port: Int
    public var loops: Int
    /// Of web pages that may call the API, or `*` for all; empty: none.
    public var corsOrigins: [String]
    /// Names that clients may call it by besides those of this machine.
    public var allowedHosts: [String] = []
    /// How long after a change of a table's time to live the next one is refused.
    public var timeToLiveIntervalMs: Int = CoordinatorSettings.timeToLiveIntervalMsDefault
  }

  /// What the links between each two of some regions are like.
  public struct RegionLinks: Sendable, Equatable {
    public var between: [String]
    /// Each way.
    public var delayMs: Int
    public var jitterMs: Int
    public var lossPercent: Double
  }

  public struct Table: Sendable {
    package let definition: TopologyTable

    public var name: String { definition.name }
    /// A `CreateTable` request, JSON.
    public var request: [UInt8] { Array(definition.request.compact.utf8) }
  }

  /// Synthetic patients for a table with the keys of theirs.
  public struct SampleDataPlan: Sendable {
    public var table: String
    public var seed: UInt64
    public var patients: Int
  }

  /// A file with rows for one of the tables.
  public struct RowFilePlan: Sendable, Equatable {
    public var table: String
    public var path: String
    /// Columns of a CSV file that hold numbers.
    public var numbers: [String]
    /// As iconv names it.
    public var encoding: String?
  }

  /// A PostgreSQL server of the cluster's own, in its data folder.
  public struct Postgres: Sendable, Equatable {
    public var name: String
    /// On loopback; 0: any free one.
    public var port: Int
    /// The name of a second server that follows this one. Nil: there is none.
    public var standby: String?
    /// Whether three servers run under Patroni. Their names are `name` with 1, 2 and 3.
    public var failsOver = false
    /// Whether their commits wait for a replica, unless a session says otherwise.
    public var isSynchronous = true
    /// Whether it takes the place of the user's own server in a trial. The archive has no backup of it.
    package var isStandIn = false
  }

  /// A sink that mirrors one of the tables.
  public struct Sink: Sendable, Equatable {
    public var name: String
    public var table: String
    /// A built-in mapping or a file; nil mirrors items only.
    public var mapping: String?
    /// Where to, instead of the cluster's own PostgreSQL.
    public var postgres: String?
    /// Whether PostgreSQL tables of the mapping are made where they are missing.
    public var createsTables = true
  }

  /// The built-in name or the path that it was read from.
  public var source: String
  /// Of the relative paths in its file.
  package var pathBases: [PathBase] = []
  public var regions: [Region]
  /// The cluster that orders the writes of strong tables.
  package var quorum: Region?
  /// How slow and lossy the links between regions are; of two that speak of one pair the later one counts.
  public var links: [RegionLinks]
  public var tables: [Table]
  public var sampleData: SampleDataPlan?
  public var rowFiles: [RowFilePlan]
  /// Those of `tables` that the command line gave, with their items.
  var startingTables = StartingTables()
  public var postgres: Postgres?
  /// Of the first region.
  public var sink: Sink?
  var services: [TopologyService] = []
  /// What regions may hold of tables with replicas.
  public var residency: [ResidencySettings]
  /// Holds the key of its hashes.
  public var residencyKeyFile: String?
  /// The master key for encryption at rest.
  public var encryption: MasterKeySource?
  /// The first start makes a master key in the cluster's folder.
  var generatesMasterKey: Bool = false
  public var authentication: AuthenticationSettings = AuthenticationSettings()
  var localUsers = LocalUsers.owner
  public var requiresTLS: Bool = false
  public var apiCertificate: APICertificate?
  /// Of every coordinator.
  public var traces: TraceDestination?
  public var emulation: EmulationSettings = EmulationSettings()
  public var audits: Bool = false
  /// Whether everything is kept in the archive.
  public var backsUp = false
  /// The name of the site's time zone.
  package var timeZone: String?
  var exposure: APIExposure = APIExposure()
  var stores: StoreChoices = StoreChoices()
  /// The host of each node, by its name. Empty: all run on this machine.
  package var hosts: [String: DrillHost] = [:]
  /// Times and sizes of every node.
  public var nodeSettings: NodeTuning
  var splits: SplitSettings?
  package var repairAfterSeconds = 0
  /// How every process writes its log.
  public var logFormat: LogFormat
  public var logLevel: LogLevel

  /// As the folder's cluster has become since: nodes were added or taken away.
  package func following(_ state: ClusterState) -> Topology {
    var changed = self
    for index in changed.regions.indices {
      guard let members = state.members(of: changed.regions[index].name) else { continue }
      changed.regions[index].founders = changed.regions[index].nodes.count
      changed.regions[index].nodes = members.nodes.map(\.name)
      changed.regions[index].numbers = members.nodes.map(\.number)
      changed.regions[index].shards = members.shards ?? regions[index].shards
      changed.regions[index].replication = members.replication ?? regions[index].replication
      for node in members.nodes where regions[index].zones[node.name] == nil {
        changed.regions[index].zones[node.name] = node.zone
      }
    }
    return changed
  }

  /// The same for processes. Clients of a region, and coordinators that pass requests on, have no such links.
  package var linkImpairments: [LinkImpairment] {
    links.map { links in
      LinkImpairment(
        groups: links.between.map { name in
          regions.filter { $0.name == name }.flatMap { $0.nodes + $0.coordinators.map(\.name) } + quorumNodes(in: name)
        },
        delay: LinkImpairment.Delay(ms: links.delayMs, jitterMs: links.jitterMs),
        lossPerMillion: Int((links.lossPercent * 10_000).rounded()))
    }
  }

  /// The processes beside the regions' own.
  var otherNames: [String] { (postgres?.processNames ?? []) + [sink?.name].compactMap { $0 } + serviceNames }

  package var processNames: [String] { clusters.flatMap { $0.nodes + $0.coordinators.map(\.name) } + otherNames }

  /// The region that has the process; nil where none has.
  package func region(with process: String) -> Region? {
    regions.first { $0.nodes.contains(process) || $0.coordinators.contains { $0.name == process } }
  }

  /// What a data folder is bound to: a later start may change everything else.
  package var shape: String {
    regions.map { region in
      "\(region.name): nodes \(region.nodes.joined(separator: ",")), \(region.shards) shards, "
        + "replication \(region.replication)"
    }.joined(separator: "; ")
  }
}

extension Topology.Region {
  /// Its nodes with their numbers, ascending.
  var numbered: [(name: String, number: UInt32)] {
    nodes.enumerated().map { (name: $1, number: numbers.isEmpty ? UInt32($0 + 1) : numbers[$0]) }
  }

  /// The numbers of the nodes that the cluster was made with.
  package var founderNumbers: [UInt32] { recordedFounders ?? (1...UInt32(founders ?? nodes.count)).map { $0 } }
}
