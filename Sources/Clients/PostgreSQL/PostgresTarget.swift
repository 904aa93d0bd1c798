internal import CPostgreSQL
internal import Glibc
internal import Settings

/// Where PostgreSQL is and how to speak to it: what a URL says, with safe defaults for what it leaves out.
///
/// The URL may name several hosts. Of these the one counts that takes writes, unless the user asks for another
/// (`target_session_attrs`).
public struct PostgresTarget: Sendable, CustomStringConvertible {
  private static let attributes = "target_session_attrs"

  /// libpq's keywords, in its order.
  private(set) var keywords: [(name: String, value: String)]
  private let isForWritersByDefault: Bool
  /// Set where TLS was asked for in a way that does not prove who answers.
  public let warning: String?

  /// - Parameter url: `postgresql://user@host:port/database?…` or libpq's `key=value` form. A password belongs into
  ///   `PGPASSWORD` or a password file, since every user of a machine can read its processes' arguments.
  public init(_ url: String) throws {
    try self.init(
      url, environment: { name in getenv(name).map { String(cString: $0) } }, fileExists: { access($0, R_OK) == 0 })
  }

  init(_ url: String, environment: (String) -> String?, fileExists: (String) -> Bool) throws(PostgresError) {
    // libpq takes it for "wherever the environment says", which is mostly an unset variable of a script.
    guard url.contains(where: { !$0.isWhitespace }) else {
      throw PostgresError(kind: .settings, message: "the connection URL is empty")
    }
    let given = try Self.parse(url)
    func setting(_ keyword: String, _ variable: String) -> String? {
      given.last { $0.name == keyword }?.value ?? environment(variable)
    }
    var added: [(name: String, value: String)] = [
      ("application_name", "gantry-sink"), ("connect_timeout", "5"), ("keepalives_idle", "5"),
      ("keepalives_interval", "2"), ("keepalives_count", "3"), ("tcp_user_timeout", "10000"),
      ("client_encoding", "UTF8"),
    ]
    isForWritersByDefault = setting(Self.attributes, "PGTARGETSESSIONATTRS") == nil
    if isForWritersByDefault { added.append((Self.attributes, "read-write")) }
    let host = setting("host", "PGHOST")
    // Where a service file names the host, nobody knows here which.
    let isLocal =
      Self.isLocal(host: host ?? "", address: setting("hostaddr", "PGHOSTADDR") ?? "")
      && (host != nil || setting("service", "PGSERVICE") == nil)
    // The environment may ask for more than the default, never for less.
    let mode = given.last { $0.name == "sslmode" }?.value
    if mode == nil, !isLocal {
      added.append(("sslmode", "verify-full"))
      if setting("sslrootcert", "PGSSLROOTCERT") == nil,
        let roots = Self.roots(environment: environment, fileExists: fileExists)
      {
        added.append(("sslrootcert", roots))
      }
    }
    if environment("PGPASSWORD") != nil, let password = Self.passwordInFile(given) {
      added.append(("password", password))
    }
    keywords = added.filter { addition in !given.contains { $0.name == addition.name } } + given
    warning = mode.flatMap { mode in
      isLocal || mode == "verify-full"
        ? nil : "sslmode=\(mode) does not verify the server's identity; verify-full does"
    }
  }

  /// With another name in `pg_stat_activity`, unless the URL gives one.
  package func named(_ application: String) -> PostgresTarget {
    var copy = self
    copy.keywords = keywords.map { $0 == ("application_name", "gantry-sink") ? ($0.name, application) : $0 }
    return copy
  }

  /// A standby will do, unless the user asked for something else.
  private var acceptingStandby: PostgresTarget {
    guard isForWritersByDefault else { return self }
    var copy = self
    copy.keywords = keywords.map { (name: $0.name, value: $0.name == Self.attributes ? "any" : $0.value) }
    return copy
  }

  /// Runs `body`, which writes nothing, on a connection of its own: at a standby where no other server is there.
  package func read<Value: Sendable>(_ body: @escaping @Sendable (Connection) throws -> Value) async throws -> Value {
    do {
      return try await Self.run(on: self, body)
    } catch let error as PostgresError where error.isWithoutPrimary && isForWritersByDefault {
      return try await Self.run(on: acceptingStandby, body)
    }
  }

  private static func run<Value: Sendable>(
    on target: PostgresTarget, _ body: @escaping @Sendable (Connection) throws -> Value
  ) async throws -> Value {
    let session = Session(target)
    defer { session.end() }
    return try await session.run(body)
  }

  /// Of the file that the URL names; nil where it names none. One password is for all hosts: that of the first which the
  /// file knows.
  private static func passwordInFile(_ given: [(name: String, value: String)]) -> String? {
    func value(_ name: String) -> String? { given.last { $0.name == name }?.value }
    guard let file = value("passfile"), let text = try? TextFile.read(file) else { return nil }
    return servers(host: value("host"), port: value("port")).lazy.compactMap { host, port in
      PasswordFile.password(
        in: text, host: host ?? "localhost", port: port ?? "5432", database: value("dbname") ?? value("user") ?? "",
        user: value("user") ?? "")
    }.first
  }

  /// Each host with its port: libpq has them in two lists, and one port stands for all.
  private static func servers(host: String?, port: String?) -> [(host: String?, port: String?)] {
    func parts(_ text: String?) -> [String?] {
      (text ?? "").split(separator: ",", omittingEmptySubsequences: false).map { $0.isEmpty ? nil : String($0) }
    }
    let ports = parts(port)
    return parts(host).enumerated().map { index, host in
      (host, ports.indices.contains(index) ? ports[index] : ports.count == 1 ? ports[0] : nil)
    }
  }

  private static func roots(environment: (String) -> String?, fileExists: (String) -> Bool) -> String? {
    if let home = environment("HOME"), fileExists("\(home)/.postgresql/root.crt") { return nil }
    return ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"].first(where: fileExists)
  }

  /// Whether every host is this machine: a Unix socket or a loopback address. A name of another machine counts although
  /// its address is given too: it is whose certificate has to be shown, also at the end of a tunnel.
  static func isLocal(host: String, address: String) -> Bool {
    [host, address].flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.allSatisfy { host in
      host.isEmpty || host.hasPrefix("/") || host.hasPrefix("@") || HostPort(host: String(host), port: 0).isLoopback
    }
  }

  private static func parse(_ url: String) throws(PostgresError) -> [(name: String, value: String)] {
    let functions = try LibPQ.functions.get()
    var message: UnsafeMutablePointer<CChar>?
    guard let options = functions.conninfoParse(url, &message) else {
      let reason = message.map { String(cString: $0) } ?? "out of memory"
      if let message { functions.freemem(message) }
      // libpq quotes what it cannot read.
      let mayQuotePassword: Bool =
        (url.contains("@") || url.contains("password")) && !reason.hasPrefix("invalid URI query parameter")
      throw unusable(mayQuotePassword ? ConnectionText.formAdvice : Connection.line(reason))
    }
    defer { functions.conninfoFree(options) }
    var given: [(name: String, value: String)] = []
    var option = options
    while let keyword = option.pointee.keyword {
      if let value = option.pointee.val { given.append((String(cString: keyword), String(cString: value))) }
      option += 1
    }
    // A slash or an @ in a password makes a part of it the port or the host, which later errors name.
    let isSplit: Bool = given.contains { (name: String, value: String) in
      name == "port" ? !value.allSatisfy { $0.isNumber || ", ".contains($0) } : name == "host" && isUserInfo(value)
    }
    guard !isSplit, !ConnectionText(url).isMisread else { throw unusable(ConnectionText.formAdvice) }
    return given
  }

  /// The name of a socket may hold an @.
  private static func isUserInfo(_ hosts: String) -> Bool {
    hosts.split(separator: ",").contains { !$0.hasPrefix("/") && $0.dropFirst().contains("@") }
  }

  private static func unusable(_ reason: String) -> PostgresError {
    PostgresError(kind: .settings, message: "the connection URL cannot be used: \(reason)")
  }

  /// The URL without its password.
  public var description: String {
    func value(_ name: String) -> String { keywords.last { $0.name == name }?.value ?? "" }
    let user = value("user")
    let port = value("port")
    let servers = Self.servers(host: value("host"), port: port.isEmpty ? nil : port).map { host, port in
      (host ?? "") + (port.map { ":" + $0 } ?? "")
    }
    return
      "postgresql://\(user.isEmpty ? "" : user + "@")\(servers.joined(separator: ","))/\(value("dbname"))"
  }
}

extension Connection {
  package convenience init(_ target: PostgresTarget) throws(PostgresError) { try self.init(keywords: target.keywords) }
}
