internal import EmbeddedFiles
internal import OS
internal import ServiceList
public import Settings
internal import TimeZones

extension Topology {
  /// Reads a built-in topology by its name, or a file by its path. A path wins where both exist and it has a slash or
  /// ends in `.yaml`.
  public static func load(_ nameOrPath: String) throws(SettingsError) -> Topology { try load(nameOrPath, for: nil) }

  /// The same for the cluster in a folder. Relative paths keep the places that they had at its earlier starts.
  package static func load(_ nameOrPath: String, for folder: DataFolder?) throws(SettingsError) -> Topology {
    if let text = BuiltIn.topologies.text(nameOrPath) { return try parse(text, source: nameOrPath) }
    let isPath = nameOrPath.contains("/") || nameOrPath.hasSuffix(".yaml") || nameOrPath.hasSuffix(".yml")
    guard isPath || Files.exists(nameOrPath) else {
      let names = BuiltIn.topologies.names
      let hint = NearestName.of(nameOrPath, among: names).map { "; did you mean '\($0)'?" } ?? ""
      throw .unknown(
        nameOrPath, "is neither a file nor a built-in topology (\(names.joined(separator: ", ")))\(hint)")
    }
    let paths = RelativePaths(in: nameOrPath, for: folder)
    var section = try SettingsSection.load(path: nameOrPath, keys: keys)
    section.locate = { paths.locate($0) }
    var topology = try Topology(section, source: nameOrPath)
    topology.pathBases = paths.bases
    return topology
  }

  static func parse(_ text: String, source: String) throws(SettingsError) -> Topology {
    try Topology(try SettingsSection.parse(text, file: source, keys: keys), source: source)
  }

  private init(_ section: SettingsSection, source: String) throws(SettingsError) {
    self.source = source
    (regions, links, tables, rowFiles, residency) = ([], [], [], [], [])
    nodeSettings = NodeTuning()
    logFormat = try section.choice("logFormat", as: LogFormat.self)
    logLevel = try section.choice("logLevel", as: LogLevel.self)
    emulation = try EmulationSettings(section)
    traces = try TraceDestination.read(section)
    timeZone = try SiteZone.read(section)?.name
    backsUp = try section.flag(Self.backupKey.name)
    audits = try section.choice(AuditSettings.topologyKey.name) == "required"
    for region in try section.sections("regions", keys: Self.regionKeys) { regions.append(try Region(region)) }
    try readQuorum(section)
    for links in try section.sections("links", keys: Self.linkKeys) {
      self.links.append(try RegionLinks(links, among: regions.map(\.name)))
    }
    for table in try section.sections("tables", keys: TableKeys.table) { try add(table) }
    for data in try section.oneOrMoreSections("sampleData", keys: Self.sampleDataKeys) { try addSampleData(data) }
    if let own = try section.section("postgres", keys: Self.postgresKeys) { postgres = try Postgres(own) }
    if let mirror = try section.section("sink", keys: Self.sinkKeys) { try addSink(mirror) }
    for rule in try section.sections("residency", keys: ResidencySettings.keys) {
      residency.append(try ResidencySettings(rule))
    }
    authentication = try AuthenticationSettings(section)
    localUsers = try LocalUsers(section)
    for kind in ServiceList.all { try add(kind, from: section) }
    generatesMasterKey = (try? section.text("encryption")) == "generated"
    encryption = generatesMasterKey ? nil : try MasterKeySource.read(section)?.absolute
    if section.has("residencyKeyFile") {
      residencyKeyFile = Files.absolute(try section.path("residencyKeyFile"))
    }
    if let settings = try section.section("nodeSettings", keys: NodeTuning.keys) {
      nodeSettings = try NodeTuning(settings)
      try nodeSettings.validate(file: settings.file, line: settings.line)
      if nodeSettings.freshIndexes, regions.contains(where: { $0.shards > 1 || $0.replication > 1 }) {
        throw settings.refusal(of: "freshIndexes", "needs 'shards: 1' and 'replication: 1'")
      }
    }
    splits = try SplitSettings(in: section)
    repairAfterSeconds = try section.integer(NodeSettings.repairKey.name)
    stores = try StoreChoices(section)
    try readTLS(section)
    try validate(section)
  }

  private func validate(_ section: SettingsSection) throws(SettingsError) {
    guard !regions.isEmpty else { throw section.refusal(of: "regions", "lists no region") }
    for (index, region) in regions.enumerated() {
      guard RegionName.isValid(region.name) else {
        throw section.refusal(of: "regions", "has a region '\(region.name)': a name takes \(RegionName.form)")
      }
      guard !regions[..<index].contains(where: { $0.name == region.name }) else {
        throw section.refusal(of: "regions", "has two regions named '\(region.name)'")
      }
    }
    var names: Set<String> = []
    for name in processNames {
      guard ProcessName.isValid(name), !DataFolder.reservedNames.contains(name) else {
        throw section.refusal(of: "regions", "has a process '\(name)': a name takes \(ProcessName.form)")
      }
      guard names.insert(name).inserted else {
        throw section.refusal(of: "regions", "has two processes named '\(name)'")
      }
    }
    let ports = regions.flatMap { $0.coordinators.map(\.port) }.filter { $0 != 0 }
    guard Set(ports).count == ports.count else {
      throw section.refusal(of: "regions", "gives one port to two coordinators")
    }
    try checkResidency(section)
    try checkResidencyTables(section)
    try checkBackup(section)
    try checkStores(section)
  }

  /// Of tables that are listed here it is known at once which attributes are keys; others are refused where they are made.
  private func checkResidency(_ section: SettingsSection) throws(SettingsError) {
    if emulation.separatesAccessKeys, !residency.isEmpty {
      throw section.refusal(of: "residency", "would not cover the tables of separate access keys; use 'shared'")
    }
    try ResidencySettings.check(
      residency, regions: regions.map(\.name), keyFile: residencyKeyFile, file: section.file)
    if let residencyKeyFile, residency.contains(where: \.hashes) {
      _ = try ResidencySettings.key(in: residencyKeyFile)
    }
    for rule in residency {
      guard let table = tables.first(where: { $0.name == rule.table }) else { continue }
      for name in table.definition.attributes.map(\.attribute) where (rule.drop + rule.hash + rule.mask).contains(name)
      {
        throw section.refusal(
          of: "residency",
          "withholds the attribute '\(name)' of \(rule.table), which is a key of the table or an index"
        )
      }
    }
  }

  /// Every key with its default, unit and meaning.
  public static var printConfig: String {
    let parts = [
      SettingKey.documentation(keys, title: "A topology file"),
      SettingKey.documentation(regionKeys, title: "Each of 'regions'"),
      SettingKey.documentation(nodeKeys, title: "Each of a region's 'nodes'"),
      SettingKey.documentation(coordinatorKeys, title: "Each of a region's 'coordinators'"),
      SettingKey.documentation(quorumKeys, title: "'strongTables'"),
      SettingKey.documentation(linkKeys, title: "Each of 'links'"),
      SettingKey.documentation(SplitSettings.keys, title: "'splits'"),
      SettingKey.documentation(NodeTuning.keys, title: "'nodeSettings'"),
      SettingKey.documentation(ResidencySettings.keys, title: "Each of 'residency'"),
      SettingKey.documentation(sampleDataKeys, title: "'sampleData', or each of a list of them"),
      SettingKey.documentation(MasterKeySource.keys, title: "'encryption'"),
      SettingKey.documentation(
        ArchiveSettings.placeKeys, title: "'archive' and 'buckets' (the last two keys only in 'archive')"),
      SettingKey.documentation(KinesisSettings.keys, title: "'kinesis'"),
      SettingKey.documentation(postgresKeys, title: "'postgres'"),
      SettingKey.documentation(sinkKeys, title: "'sink'"),
    ]
    return (parts + serviceDocumentation + TableKeys.documentation + [exampleText]).joined(separator: "\n")
  }

  private static let keys = contentKeys + serviceKeys + optionKeys

  private static let contentKeys = [
    SettingKey(
      "regions", .sections("regions"),
      "The regions and their processes. The tables are created in the first region. It also serves requests for unknown regions."
    ),
    quorumKey,
    SettingKey(
      "links", .sections("groups of keys (between, delayMs, jitterMs, lossPercent)"), default: "[]",
      "Delay and loss on the links between nodes of different regions. heal does not remove them."),
    SettingKey(
      "tables", .sections("CreateTable requests"), default: "[]",
      "The tables. Each start creates missing tables and applies changes made here since the last start."),
    SettingKey(
      "sampleData", .sections("groups of keys (table, file, encoding, numbers, seed, patients)"), default: "none",
      "Rows for new tables, each loaded once."),
    SettingKey(
      "postgres", .any("a group of keys (name, port, standby, failover, synchronous)"), default: "none",
      "The cluster's own PostgreSQL server. Its data is in the cluster's folder."),
    SettingKey(
      "sink", .any("a group of keys (name, table, mapping, postgres, createTables)"), default: "none",
      "Mirrors a table to PostgreSQL."),
  ]

  private static let optionKeys = [
    tlsKey, APICertificate.key,
    ResidencySettings.listKey, ResidencySettings.keyFileKey, encryptionKey,
    AuthenticationSettings.key, AuthenticationSettings.staleKey, LocalUsers.key,
    EmulationSettings.throttlingKey, EmulationSettings.autoScalingKey, EmulationSettings.accessKeysKey,
    EmulationSettings.validationKey,
    EmulationSettings.tableChangeKey, EmulationSettings.slowCallShareKey, EmulationSettings.slowCallTimeKey,
    EmulationSettings.localKey, AuditSettings.topologyKey, backupKey,
    StoreChoices.archiveKey, StoreChoices.bucketsKey, KinesisSettings.key, EmulationSettings.exportPeriodKey,
    TraceDestination.key, SiteZone.key,
    SettingKey(
      "nodeSettings", .any("a group of keys (\(NodeTuning.keys.map(\.name).joined(separator: ", ")))"), default: "none",
      "Times and sizes of every node, as in its settings file (gantry node --print-config); for drills."),
    SplitSettings.key, NodeSettings.repairKey,
    SettingKey(
      "logFormat", .choice(LogFormat.allCases.map(\.rawValue)), default: "text",
      "Logs of all processes: lines for people (text) or one JSON object a line (json)."),
    SettingKey(
      "logLevel", .choice(LogLevel.allCases.map(\.rawValue)), default: "info", "The minimum level to log."),
  ]

  fileprivate static let regionKeys = [
    SettingKey("name", .text("a region name"), "Clients name it in their signatures."),
    SettingKey(
      "shards", .integer(unit: "shards", 1...4_096), default: "6", "Ranges of the key space at the first start."),
    SettingKey(
      "replication", .integer(unit: "replicas", 1...7), default: "3", "Replicas of each shard at the first start."),
    SettingKey("nodes", .sections("nodes (name, zone)"), "The node processes."),
    SettingKey(
      "coordinators", .sections("coordinators (name, port, loops, corsOrigins, allowedHosts, timeToLiveIntervalMs)"),
      "The coordinator processes."),
    StoreChoices.archiveKey, StoreChoices.bucketsKey, KinesisSettings.key,
  ]

  fileprivate static let linkKeys = [
    SettingKey(
      "between", .texts("two regions or more"), "The setting applies to each pair of these regions, both ways."),
    SettingKey(
      "delayMs", .integer(unit: "milliseconds", 0...LinkImpairment.delayMsMax), default: "0",
      "Added to each message, each way."),
    SettingKey(
      "jitterMs", .integer(unit: "milliseconds", 0...LinkImpairment.delayMsMax), default: "0",
      "Random variation of the delay, plus or minus. Messages stay in order."),
    SettingKey(
      "lossPercent", .decimal(unit: "percent", 0...100), default: "0", "The share of whole messages dropped."),
  ]

  fileprivate static let nodeKeys = [SettingKey("name", .text("a name"), "The node's name."), ZoneName.key]

  fileprivate static let coordinatorKeys = [
    SettingKey("name", .text("a name"), "The coordinator's name."),
    SettingKey("port", .integer(unit: "", 0...65_535), default: "0", "Its public API on loopback; 0: a free port."),
    CoordinatorSettings.loopsKey, CoordinatorSettings.corsOriginsKey, CoordinatorSettings.allowedHostsKey,
    CoordinatorSettings.timeToLiveIntervalMsKey,
  ]

  private static let sampleDataKeys = [
    SettingKey("table", .text("a table's name"), "One of the tables above."),
    SettingKey(
      "file", .text("a JSON or CSV file"), default: "none",
      "The rows: JSON objects (plain values or DynamoDB JSON), or CSV with the attributes' names in its first line. "
        + "A relative path counts from the current folder or from the topology's. Without it: synthetic patients."),
    SettingKey(
      "encoding", .text("a name that iconv knows"), default: "UTF-8",
      "The file's encoding, such as windows-1250. A byte-order mark overrules it."),
    SettingKey(
      "numbers", .texts("column names"), default: "[]",
      "Columns of a CSV file that hold numbers. Keys have their types from the table, all other columns are text."),
    SettingKey("seed", .integer(unit: "", 0...Int.max), default: "1", "The same seed generates the same patients."),
    SettingKey("patients", .integer(unit: "patients", 1...999_999), default: "200", "The number of patients."),
  ]

  private static let postgresKeys = [
    SettingKey("name", .text("a name"), default: "postgres", "The server's name."),
    SettingKey("port", .integer(unit: "", 0...65_535), default: "0", "Where it listens on loopback; 0: a free port."),
    SettingKey(
      "standby", .text("a name"), default: "none", "A second server that follows the first one, and may take its place."
    ),
    SettingKey(
      "failover", .choice(["manual", "automatic"]), default: "manual",
      "With 'automatic', three servers (NAME1 to NAME3, ports from 'port' up) run under Patroni and etcd."),
    SettingKey(
      "synchronous", .flag, default: "true",
      "Only with automatic failover: commits wait for a replica. If false, a failover can lose commits."),
  ]

  private static let sinkKeys = [
    SettingKey("name", .text("a name"), default: "sink", "The sink's name."),
    SettingKey("table", .text("a table's name"), "One of the tables above; it needs a stream of new and old images."),
    SettingKey(
      "mapping", .text("a built-in mapping or a file"), default: "none",
      "Which items become rows of which tables; none: items are mirrored only."),
    SettingKey(
      "postgres", .text("a connection URL without its password"), default: "the cluster's own",
      "Another PostgreSQL to mirror to."),
    SettingKey(
      "createTables", .flag, default: "true",
      "Whether to create the mapping's missing tables. If "
        + "false, the sink prints their CREATE TABLE and exits."),
  ]
}

extension Topology.Postgres {
  fileprivate init(_ section: SettingsSection) throws(SettingsError) {
    name = try section.text("name")
    port = try section.integer("port")
    standby = section.has("standby") ? try section.text("standby") : nil
    failsOver = try section.choice("failover") == "automatic"
    isSynchronous = try section.flag("synchronous")
    if failsOver, standby != nil {
      throw section.refusal(of: "standby", "does not go with 'failover: automatic', which has its own replicas")
    }
    if !failsOver, section.has("synchronous") {
      throw section.refusal(of: "synchronous", "needs 'failover: automatic'")
    }
  }
}

extension Topology.RegionLinks {
  fileprivate init(_ section: SettingsSection, among regions: [String]) throws(SettingsError) {
    between = try section.texts("between")
    delayMs = try section.integer("delayMs")
    jitterMs = try section.integer("jitterMs")
    lossPercent = try section.decimal("lossPercent")
    for name in between where !regions.contains(name) {
      let hint = NearestName.of(name, among: regions).map { "; did you mean '\($0)'?" } ?? ""
      throw section.refusal(of: "between", "names '\(name)', which is not a region of the topology\(hint)")
    }
    guard between.count >= 2, Set(between).count == between.count else {
      throw section.refusal(of: "between", "takes two different regions or more")
    }
  }
}

extension Topology.Region {
  fileprivate init(_ section: SettingsSection) throws(SettingsError) {
    name = try section.text("name")
    shards = try section.integer("shards")
    replication = try section.integer("replication")
    (nodes, coordinators) = ([], [])
    for node in try section.sections("nodes", keys: Topology.nodeKeys) {
      let (name, zone): (String, String) = (try node.text("name"), try ZoneName.read(node))
      nodes.append(name)
      if !zone.isEmpty { zones[name] = zone }
    }
    for coordinator in try section.sections("coordinators", keys: Topology.coordinatorKeys) {
      coordinators.append(
        Topology.Coordinator(
          name: try coordinator.text("name"), port: try coordinator.integer("port"),
          loops: try coordinator.integer("loops"), corsOrigins: try coordinator.texts("corsOrigins"),
          allowedHosts: try coordinator.texts("allowedHosts"),
          timeToLiveIntervalMs: try coordinator.integer("timeToLiveIntervalMs")))
      try CoordinatorSettings.checkOrigins(
        coordinators.last!.corsOrigins, file: coordinator.file, line: coordinator.line)
    }
    stores = try StoreChoices(section)
    guard !nodes.isEmpty else { throw section.refusal(of: "nodes", "lists no node") }
    guard !coordinators.isEmpty else { throw section.refusal(of: "coordinators", "lists no coordinator") }
    guard replication <= nodes.count else {
      throw section.refusal(
        of: "replication",
        "is \(replication), but there are only \(nodes.count) nodes; add nodes, or set a lower 'replication'")
    }
    guard replication % 2 == 1 else {
      throw section.refusal(
        of: "replication", "is \(replication); an even number survives no more failures than \(replication - 1)")
    }
  }
}
