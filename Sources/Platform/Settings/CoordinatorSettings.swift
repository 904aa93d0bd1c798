/// Everything a coordinator process is told at its start.
public struct CoordinatorSettings: Equatable, Sendable {
  /// 32 lower-case hexadecimal digits.
  public var cluster: String
  public var region: String
  public var name: String
  /// `host:port` of the public DynamoDB API.
  public var listen: String
  /// `host:port` of the HTTP/1.1 admin listener.
  public var admin: String
  /// The nodes that it may ask.
  public var nodes: [NodeAddress]
  /// All regions of the topology, this one included; empty where it has only one.
  public var regions: [RegionEndpoints]
  /// Nil: strong tables are refused.
  public var quorum: QuorumSettings?
  /// 0: the process chooses by its cores.
  public var loops: Int
  public var callTimeoutMs: Int
  public var enableFaults: Bool
  public var insecureListen: Bool
  public var tls: TLSSettings?
  public var apiCertificate: APICertificate?
  /// Origins of web pages that may call the API, or `*` for all; empty: none.
  public var corsOrigins: [String]
  /// Values of `Host` accepted besides loopback names and the listen address.
  public var allowedHosts: [String]
  /// How long after a change of a table's time to live the next one is refused.
  public var timeToLiveIntervalMs: Int
  public var awaitsIndexRemoval = true
  public var emulation: EmulationSettings = EmulationSettings()
  public var authentication: AuthenticationSettings = AuthenticationSettings()
  public var localUsers = LocalUsers.owner
  public var audit: AuditSettings?
  /// Nil: backups are refused.
  public var archive: ArchiveSettings?
  /// Whether new tables start with point-in-time recovery.
  public var backsUp = false
  /// Nil: exports and imports are refused.
  public var buckets: StorePlace?
  /// Nil: no Kinesis destination can be enabled.
  public var kinesis: KinesisSettings?
  /// Nil: `traceparent` is ignored.
  public var traces: TraceDestination?
  public var logFormat: LogFormat
  public var logLevel: LogLevel

  public init(
    cluster: String, region: String, name: String, listen: String, admin: String, nodes: [NodeAddress],
    regions: [RegionEndpoints] = [], loops: Int = 0, callTimeoutMs: Int = 10_000, enableFaults: Bool = false,
    insecureListen: Bool = false,
    corsOrigins: [String] = [], allowedHosts: [String] = [],
    timeToLiveIntervalMs: Int = Self.timeToLiveIntervalMsDefault,
    logFormat: LogFormat = .text, logLevel: LogLevel = .info
  ) {
    self.cluster = cluster
    self.region = region
    self.name = name
    self.listen = listen
    self.admin = admin
    self.nodes = nodes
    self.regions = regions
    self.loops = loops
    self.callTimeoutMs = callTimeoutMs
    self.enableFaults = enableFaults
    self.insecureListen = insecureListen
    self.corsOrigins = corsOrigins
    self.allowedHosts = allowedHosts
    self.timeToLiveIntervalMs = timeToLiveIntervalMs
    self.logFormat = logFormat
    self.logLevel = logLevel
  }

  public static let keys: [SettingKey] =
    CommonSettings.identity + [
      SettingKey("listen", .text("host:port"), "The public DynamoDB API, HTTP/1.1."),
      CommonSettings.admin,
      SettingKey("nodes", .sections("{name, node, address}"), "The nodes that it routes to."),
      SettingKey(
        "regions", .sections("{name, endpoints}"), default: "[]",
        "All regions, including this one. Requests are forwarded to the region that they are signed "
          + "for, or to the first if that region is unknown. If empty, all requests are served here."),
      QuorumSettings.key, loopsKey,
      SettingKey(
        "callTimeoutMs", .integer(unit: "milliseconds", 100...120_000), default: "10000",
        "How long a call may take, retries inside the cluster included, before it answers InternalServerError."),
      SettingKey(
        "awaitIndexRemoval", .flag, default: "true",
        "Whether UpdateTable waits until a deleted index is gone. Switch it off if the nodes have indexStatusMs."),
      CommonSettings.enableFaults, CommonSettings.insecureListen, TLSSettings.key, APICertificate.key,
      LocalUsers.key, corsOriginsKey, allowedHostsKey, timeToLiveIntervalMsKey,
      EmulationSettings.throttlingKey, EmulationSettings.autoScalingKey, EmulationSettings.accessKeysKey,
      EmulationSettings.validationKey, EmulationSettings.slowCallShareKey, EmulationSettings.slowCallTimeKey,
      EmulationSettings.tableChangeKey, EmulationSettings.localKey,
      AuthenticationSettings.key, AuthenticationSettings.staleKey, AuthenticationSettings.ringKey, AuditSettings.key,
      ArchiveSettings.key, StorePlace.bucketsKey, KinesisSettings.key, EmulationSettings.exportPeriodKey,
      TraceDestination.key,
      SettingKey(
        "backup", .flag, default: "false", "Created, restored and imported tables get point-in-time recovery."),
    ] + CommonSettings.logging

  /// Reads and checks a settings file; the flags add to what the file allows.
  public static func load(
    path: String, insecureListen: Bool = false, enableFaults: Bool = false
  ) throws(SettingsError) -> CoordinatorSettings {
    var settings = try CoordinatorSettings(try SettingsSection.load(path: path, keys: keys))
    settings.enableFaults = settings.enableFaults || enableFaults
    settings.insecureListen = settings.insecureListen || insecureListen
    try settings.validate(file: path)
    return settings
  }

  init(_ section: SettingsSection) throws(SettingsError) {
    var nodes: [NodeAddress] = []
    for node in try section.sections("nodes", keys: NodeAddress.keys) { nodes.append(try NodeAddress(node)) }
    var regions: [RegionEndpoints] = []
    for region in try section.sections("regions", keys: RegionEndpoints.keys) {
      regions.append(try RegionEndpoints(region))
    }
    self.init(
      cluster: try section.text("cluster"), region: try section.text("region"), name: try section.text("name"),
      listen: try section.text("listen"), admin: try section.text("admin"), nodes: nodes, regions: regions,
      loops: try section.integer("loops"), callTimeoutMs: try section.integer("callTimeoutMs"),
      enableFaults: try section.flag("enableFaults"), insecureListen: try section.flag("insecureListen"),
      corsOrigins: try section.texts("corsOrigins"), allowedHosts: try section.texts("allowedHosts"),
      timeToLiveIntervalMs: try section.integer("timeToLiveIntervalMs"),
      logFormat: try section.choice("logFormat", as: LogFormat.self),
      logLevel: try section.choice("logLevel", as: LogLevel.self))
    tls = try TLSSettings.read(section)
    apiCertificate = try APICertificate.read(section, hasTLS: tls != nil)
    awaitsIndexRemoval = try section.flag("awaitIndexRemoval")
    emulation = try EmulationSettings(section)
    authentication = try AuthenticationSettings(coordinator: section)
    localUsers = try LocalUsers(section)
    quorum = try QuorumSettings.read(section)
    audit = try AuditSettings.read(section)
    archive = try ArchiveSettings.read(section)
    backsUp = try section.flag("backup")
    if backsUp, archive == nil { throw section.refusal(of: "backup", "needs 'archive'") }
    buckets = try StorePlace.buckets(section)
    kinesis = try KinesisSettings.read(section)
    traces = try TraceDestination.read(section)
  }

  /// Refuses combinations that no single key shows to be wrong.
  public func validate(file: String) throws(SettingsError) {
    try CommonSettings.checkCluster(cluster, file: file)
    try CommonSettings.checkName(name, file: file)
    let lacking: [String] =
      (tls == nil ? ["tls"] : []) + (authentication.isRequired ? [] : ["authentication: required"])
    try CommonSettings.checkListener("listen", listen, insecure: insecureListen, lacking: lacking, file: file)
    try CommonSettings.checkListener("admin", admin, insecure: insecureListen, lacking: lacking, file: file)
    try CommonSettings.checkNodes("nodes", nodes, file: file)
    try RegionEndpoints.check(regions, own: region, file: file)
    try quorum?.check(among: regions.map(\.name), file: file)
    guard listen != admin else { throw SettingsError(file: file, "'listen' and 'admin' are both \(listen)") }
    try Self.checkOrigins(corsOrigins, file: file)
    if emulation.imitatesLocal, regions.count > 1 || authentication.isRequired {
      throw SettingsError(file: file, "'imitateLocal' works only with one region and without authentication")
    }
  }

  /// The same in a topology.
  public static let allowedHostsKey = SettingKey(
    "allowedHosts", .texts("host names, e.g. dynamodb-local"), default: "[]",
    "Names that clients may call it by, besides localhost, loopback addresses and the listen address. '*' allows all.")

  /// As long as DynamoDB may take for one.
  public static let timeToLiveIntervalMsDefault = 3_600_000

  /// The same in a topology.
  public static let timeToLiveIntervalMsKey = SettingKey(
    "timeToLiveIntervalMs", .integer(unit: "milliseconds", 0...86_400_000), default: "\(timeToLiveIntervalMsDefault)",
    "Minimum time between changes of a table's time to live, as in DynamoDB; 0: no limit.")

  /// The same in a topology.
  public static let corsOriginsKey = SettingKey(
    "corsOrigins", .texts("origins, e.g. http://localhost:3000"), default: "[]",
    "Origins whose web pages may call the API. '*' allows all; an empty list allows none.")

  public static let everyOrigin = "*"

  public static func checkOrigins(_ origins: [String], file: String, line: Int? = nil) throws(SettingsError) {
    for origin in origins where !origin.hasPrefix("http://") && !origin.hasPrefix("https://") && origin != everyOrigin {
      throw SettingsError(
        file: file, line: line,
        "'corsOrigins' takes origins such as http://localhost:3000, or '*', but has '\(origin)'")
    }
  }

  /// The settings as a file that ``load(path:insecureListen:enableFaults:)`` reads back.
  public func yaml() -> String {
    let quoted = SettingsValue.quoted
    let stores = [backsUp ? "backup: true\n" : nil, archive?.yaml, buckets?.bucketsYAML, kinesis?.yaml].compactMap {
      $0
    }.joined()
    return """
      cluster: \(quoted(cluster))
      region: \(quoted(region))
      name: \(quoted(name))
      listen: \(quoted(listen))
      admin: \(quoted(admin))
      nodes:
      \(nodes.map(\.yaml).joined())regions: [\(regions.map(\.yaml).joined(separator: ", "))]
      \(loops == 0 ? "" : "loops: \(loops)\n")callTimeoutMs: \(callTimeoutMs)
      enableFaults: \(enableFaults)
      \(tls?.yaml ?? "")\(apiCertificate?.yaml ?? "")insecureListen: \(insecureListen)
      \(localUsers.yaml)corsOrigins: [\(corsOrigins.map(quoted).joined(separator: ", "))]
      allowedHosts: [\(allowedHosts.map(quoted).joined(separator: ", "))]
      timeToLiveIntervalMs: \(timeToLiveIntervalMs)
      awaitIndexRemoval: \(awaitsIndexRemoval)
      \(emulation.yaml)\(authentication.yaml)\(audit?.yaml ?? "")logFormat: \(logFormat.rawValue)
      \(quorum?.yaml ?? "")\(stores)\(traces?.yaml ?? "")logLevel: \(logLevel.rawValue)

      """
  }

  package static var loopsKey: SettingKey {
    SettingKey(
      "loops", .integer(unit: "event loops", 0...256), default: "0",
      "Threads that serve connections. 0 means two, or one on a machine with fewer than four cores.")
  }

  /// Every key with its default, unit and meaning.
  public static var printConfig: String {
    SettingKey.documentation(keys, title: "Settings of a coordinator process")
  }
}
