/// Everything a sink process is told at its start.
public struct SinkSettings: Equatable, Sendable {
  public var name: String
  /// URLs of the API that it reads, with commas between them: when one fails the next is asked.
  public var endpoint: String
  /// Where the table's stream is read; nil: at the same endpoint, or where Amazon has the streams of its own ones.
  public var streamsEndpoint: String?
  public var region: String
  public var table: String
  /// A connection URL without its password.
  public var postgres: String
  /// A built-in mapping or a file; nil mirrors items only.
  public var mapping: String?
  /// `host:port` of the HTTP/1.1 admin listener; nil: none.
  public var admin: String?
  /// Whether a table that is not there yet is waited for.
  public var awaitsTable: Bool
  /// Whether the mapping's tables are made in PostgreSQL where they are missing.
  public var createsTables: Bool
  /// Connections to PostgreSQL.
  public var connectionsMax: Int
  public var logFormat: LogFormat
  public var logLevel: LogLevel

  public init(
    name: String = "sink", endpoint: String, streamsEndpoint: String? = nil, region: String, table: String,
    postgres: String, mapping: String? = nil, admin: String? = nil, awaitsTable: Bool = false,
    createsTables: Bool = false, connectionsMax: Int = Self.connectionsMaxByDefault, logFormat: LogFormat = .text,
    logLevel: LogLevel = .info
  ) {
    self.name = name
    self.endpoint = endpoint
    self.streamsEndpoint = streamsEndpoint
    self.region = region
    self.table = table
    self.postgres = postgres
    self.mapping = mapping
    self.admin = admin
    self.awaitsTable = awaitsTable
    self.createsTables = createsTables
    self.connectionsMax = connectionsMax
    self.logFormat = logFormat
    self.logLevel = logLevel
  }

  public static let connectionsMaxByDefault = 8
  public static let connectionsMaxRange = 2...256

  public static let keys: [SettingKey] =
    [
      SettingKey("name", .text("a name"), default: "sink", "What it is called in logs."),
      SettingKey(
        "endpoint", .text("http://host:port[,…]"), "The API that it reads; when one endpoint fails the next is asked."),
      SettingKey(
        "streamsEndpoint", .text("http://host:port[,…]"), default: "the endpoint, or its counterpart at Amazon",
        "Where the table's stream is read."),
      SettingKey("region", .text("a region name"), "The region that requests are signed for."),
      SettingKey("table", .text("a table's name"), "What it mirrors; it needs a stream of new and old images."),
      SettingKey("postgres", .text("a connection URL without its password"), "Where it writes to."),
      SettingKey("mapping", .text("a built-in mapping or a file"), default: "none", "Which items become rows."),
      SettingKey(
        "admin", .text("host:port"), default: "none", "Its /healthz, /readyz and /metrics, on loopback."),
      SettingKey(
        "awaitsTable", .flag, default: "true", "Whether it waits for a table that is not there yet, or refuses it."),
      SettingKey(
        "createTables", .flag, default: "false",
        "Whether to create the mapping's missing tables. If false, the sink prints their CREATE TABLE."),
      SettingKey(
        "connectionsMax", .integer(unit: "connections", connectionsMaxRange), default: "\(connectionsMaxByDefault)",
        "Maximum connections to PostgreSQL, regardless of the number of stream shards."),
    ] + CommonSettings.logging

  /// Reads and checks a settings file.
  public static func load(path: String) throws(SettingsError) -> SinkSettings {
    let settings = try SinkSettings(try SettingsSection.load(path: path, keys: keys))
    try settings.validate(file: path)
    return settings
  }

  private init(_ section: SettingsSection) throws(SettingsError) {
    self.init(
      name: try section.text("name"), endpoint: try section.text("endpoint"),
      streamsEndpoint: section.has("streamsEndpoint") ? try section.text("streamsEndpoint") : nil,
      region: try section.text("region"),
      table: try section.text("table"), postgres: try section.text("postgres"),
      mapping: section.has("mapping") ? try section.text("mapping") : nil,
      admin: section.has("admin") ? try section.text("admin") : nil, awaitsTable: try section.flag("awaitsTable"),
      createsTables: try section.flag("createTables"), connectionsMax: try section.integer("connectionsMax"),
      logFormat: try section.choice("logFormat", as: LogFormat.self),
      logLevel: try section.choice("logLevel", as: LogLevel.self))
  }

  public func validate(file: String) throws(SettingsError) {
    guard let admin else { return }
    try CommonSettings.checkListener("admin", admin, insecure: false, file: file)
  }

  /// The settings as a file that ``load(path:)`` reads back.
  public func yaml() -> String {
    let quoted = SettingsValue.quoted
    let optional = [
      ("streamsEndpoint", streamsEndpoint), ("mapping", mapping), ("admin", admin),
    ].compactMap { name, value in
      value.map { "\(name): \(quoted($0))\n" }
    }
    return """
      name: \(quoted(name))
      endpoint: \(quoted(endpoint))
      region: \(quoted(region))
      table: \(quoted(table))
      postgres: \(quoted(postgres))
      \(optional.joined())\(createsTables ? "createTables: true\n" : "")awaitsTable: \(awaitsTable)
      connectionsMax: \(connectionsMax)
      logFormat: \(logFormat.rawValue)
      logLevel: \(logLevel.rawValue)

      """
  }

  /// Every key with its default, unit and meaning.
  public static var printConfig: String { SettingKey.documentation(keys, title: "Settings of a sink process") }
}
