internal import Cache
internal import DepartmentKit
package import ImageKit
package import ServiceKit
public import Settings
internal import TimeZones

/// Everything a board is told at its start.
public struct BoardSettings: Sendable {
  public static let defaultTable: String = "ris-patient-tracking"
  public static let defaultListen: String = "127.0.0.1:8575"

  package var process = ProcessSettings(name: "board")
  public var endpoint: String
  public var streamsEndpoint: String?
  public var region: String?
  public var table: String = defaultTable
  public var listen: String = defaultListen
  public var logins: String?
  public var certificate: String?
  public var key: String?
  public var allowedHosts: [String] = []
  public var insecureListen: Bool = false
  var localUsers = LocalUsers.owner
  package var postgres: String?
  package var redis: String?
  package var redisPasswordFile: String?
  package var cacheSeconds = CacheLimits.entrySeconds
  package var documents: String?
  package var imaging: String?
  package var links = ImageLinks()
  /// Nil: each browser's own.
  package var timeZone: String?

  public init(endpoint: String) { self.endpoint = endpoint }

  package static let keys =
    ProcessSettings.keys(name: "board") + [
      SettingKey("endpoint", .text("http://host:port[,…]"), "The API. If one endpoint fails, the next is used."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "none", "The region that requests are signed for."),
      SettingKey("table", .text("a table's name"), default: defaultTable, "The patients' table."),
      SettingKey("listen", .text("host:port"), default: defaultListen, "Where the page is served."),
      SettingKey("logins", .text("a file"), default: "none", "Who may see the page. Needed off loopback."),
      SettingKey("certificate", .text("a PEM file"), default: "none", "Serves https. Needed off loopback."),
      SettingKey("key", .text("a PEM file"), default: "none", "The certificate's key, if it has its own file."),
      SettingKey("allowedHosts", .texts("host names"), default: "[]", "Names that browsers call the board by."),
      SettingKey("insecureListen", .flag, default: "false", "Allows plain http off loopback, behind a proxy with TLS."),
      SettingKey("postgres", .text("a URL without its password"), default: "none", "The mirror, for the search."),
      SettingKey("documents", .text("http://host:port"), default: "none", "The S3 service that holds the documents."),
      SettingKey("imaging", .text("http://host:port"), default: "none", "The imaging service, for previews."),
      SiteZone.key, LocalUsers.key,
    ] + ImageLinks.keys(defaultDICOMweb: "that of 'imaging'") + BoardService.cacheKeys

  public static var printConfig: String {
    SettingKey.documentation(keys, title: "Settings of a board") + "\n"
      + SettingKey.documentation(BoardLogins.keys, title: "Each of 'logins' in the file of logins")
  }

  public init(path: String) throws {
    let file: SettingsSection = try SettingsSection.load(path: path, keys: Self.keys)
    process = try ProcessSettings(file)
    endpoint = try file.text("endpoint")
    streamsEndpoint = try file.given("streamsEndpoint")
    region = try file.given("region")
    table = try file.text("table")
    listen = try file.text("listen")
    logins = try file.given("logins")
    certificate = try file.given("certificate")
    key = try file.given("key")
    allowedHosts = try file.texts("allowedHosts")
    insecureListen = try file.flag("insecureListen")
    (postgres, documents) = (try file.given("postgres"), try file.given("documents"))
    imaging = try file.given("imaging")
    localUsers = try LocalUsers(file)
    links = try ImageLinks(file)
    timeZone = try SiteZone.read(file)?.name
    (redis, redisPasswordFile) = (try file.given("redis"), try file.given("redisPasswordFile"))
    cacheSeconds = try file.integer("cacheSeconds")
  }

  package func checkCache() throws(BoardError) {
    guard BoardService.cacheSecondsRange.contains(cacheSeconds) else {
      throw BoardError("--cache-seconds takes 1 to \(BoardService.cacheSecondsRange.upperBound).")
    }
    if redisPasswordFile != nil, redis == nil { throw BoardError("--redis-password-file needs --redis.") }
    if let redis, RedisAddress(redis) == nil {
      throw BoardError("--redis takes \(RedisAddress.form). Give a password with --redis-password-file.")
    }
    if redis != nil, postgres == nil { throw BoardError("--redis needs --postgres.") }
  }

  /// Where to listen. Throws if other machines could see patients without a login, or without TLS.
  public func address() throws(BoardError) -> HostPort {
    guard let address: HostPort = HostPort(listen) else { throw BoardError("--listen takes HOST:PORT.") }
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
