public import Settings

/// Everything a board is told at its start.
public struct BoardSettings: Sendable {
  public static let defaultTable: String = "ris-patient-tracking"
  public static let defaultListen: String = "127.0.0.1:8575"

  public var name: String = "board"
  public var endpoint: String
  public var streamsEndpoint: String?
  public var region: String?
  public var table: String = defaultTable
  public var listen: String = defaultListen
  public var admin: String?
  public var logins: String?
  public var certificate: String?
  public var key: String?
  public var allowedHosts: [String] = []
  public var insecureListen: Bool = false
  public var logFormat: LogFormat = .text
  public var logLevel: LogLevel = .info

  public init(endpoint: String) { self.endpoint = endpoint }

  private static let keys: [SettingKey] = [
    SettingKey("name", .text("a name"), default: "board", "What it is called in logs."),
    SettingKey("endpoint", .text("http://host:port[,…]"), "The API. If one endpoint fails, the next is used."),
    SettingKey("streamsEndpoint", .text("http://host:port[,…]"), default: "none", "The Streams API, if it differs."),
    SettingKey("region", .text("a region name"), default: "none", "The region that requests are signed for."),
    SettingKey("table", .text("a table's name"), default: defaultTable, "The patients' table."),
    SettingKey("listen", .text("host:port"), default: defaultListen, "Where the page is served."),
    SettingKey("admin", .text("host:port"), default: "none", "Its /healthz, /readyz and /metrics, on loopback."),
    SettingKey("logins", .text("a file"), default: "none", "Who may see the page. Needed off loopback."),
    SettingKey("certificate", .text("a PEM file"), default: "none", "Serves https. Needed off loopback."),
    SettingKey("key", .text("a PEM file"), default: "none", "The certificate's key, if it has its own file."),
    SettingKey("allowedHosts", .texts("host names"), default: "[]", "Names that browsers call the board by."),
    SettingKey("insecureListen", .flag, default: "false", "Allows plain http off loopback, behind a proxy with TLS."),
    SettingKey("logFormat", .choice(LogFormat.allCases.map(\.rawValue)), default: "text", "The form of log lines."),
    SettingKey("logLevel", .choice(LogLevel.allCases.map(\.rawValue)), default: "info", "The minimum level to log."),
  ]

  public static var printConfig: String {
    SettingKey.documentation(keys, title: "Settings of a board") + "\n"
      + SettingKey.documentation(BoardLogins.keys, title: "Each of 'logins' in the file of logins")
  }

  public init(path: String) throws {
    let file: SettingsSection = try SettingsSection.load(path: path, keys: Self.keys)
    func optional(_ name: String) throws -> String? { file.has(name) ? try file.text(name) : nil }
    name = try file.text("name")
    endpoint = try file.text("endpoint")
    streamsEndpoint = try optional("streamsEndpoint")
    region = try optional("region")
    table = try file.text("table")
    listen = try file.text("listen")
    admin = try optional("admin")
    logins = try optional("logins")
    certificate = try optional("certificate")
    key = try optional("key")
    allowedHosts = try file.texts("allowedHosts")
    insecureListen = try file.flag("insecureListen")
    logFormat = try file.choice("logFormat", as: LogFormat.self)
    logLevel = try file.choice("logLevel", as: LogLevel.self)
  }

  /// Where to listen. Throws if other machines could see patients without a login, or without TLS.
  public func address() throws(BoardError) -> HostPort {
    guard let address: HostPort = HostPort(listen) else { throw BoardError("--listen takes HOST:PORT.") }
    if let admin, HostPort(admin)?.isLoopback != true { throw BoardError("--admin takes HOST:PORT on loopback.") }
    if key != nil, certificate == nil { throw BoardError("--key needs --certificate.") }
    if logins == nil, !address.isLoopback || !allowedHosts.isEmpty {
      throw BoardError("Other machines could reach this board, so it needs --logins FILE.")
    }
    if certificate == nil, !address.isLoopback, !insecureListen {
      throw BoardError("Off loopback the board needs --certificate FILE, or --insecure-listen behind a proxy with TLS.")
    }
    return address
  }
}

/// Why a board cannot start or read.
public struct BoardError: Error, CustomStringConvertible {
  public let description: String

  init(_ description: String) { self.description = description }
}
