internal import Digests
internal import Glibc
internal import Items
internal import OS
internal import Settings

/// Who may see the board. A session is a token that is signed with the password, so it outlasts a restart of the board
/// and ends when the password changes.
actor BoardLogins {
  struct Login: Sendable {
    let name: String
    let isForWall: Bool
    fileprivate let key: HMAC256

    var sessionSeconds: Int { isForWall ? BoardLimits.wallSessionSeconds : BoardLimits.sessionSeconds }

    /// `NAME.END.SIGNATURE`.
    func token(endingMs: Int) -> String {
      let claim: String = "\(name).\(endingMs)"
      return "\(claim).\(String(decoding: Base64.encode(key.code(of: Array(claim.utf8))), as: UTF8.self))"
    }
  }

  enum Attempt: Sendable {
    case accepted(Login)
    case wrong, locked
  }

  private typealias Entry = (SettingsSection, String, String, Bool)

  static let keys: [SettingKey] = [
    SettingKey("name", .text(ProcessName.form), "The name to log in with."),
    SettingKey("password", .text("\(BoardLimits.passwordCharactersMin) characters or more"), "Its password."),
    SettingKey("wall", .flag, default: "false", "Sees only shortened names, and stays logged in for a year."),
  ]

  private let logins: [String: Login]
  /// The times of recent wrong passwords. All unknown names share one entry.
  private var mistakes: [String: [Int]] = [:]

  init(path: String) throws {
    let entries: [Entry] = try Self.entries(in: path)
    var status: stat = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IRWXO == 0 else {
      throw SettingsError(file: path, "other users can read its passwords; run chmod 600 on it")
    }
    var found: [String: Login] = [:]
    for (entry, name, password, isForWall): Entry in entries {
      guard ProcessName.isValid(name) else { throw entry.refusal(of: "name", "takes \(ProcessName.form)") }
      guard found[name] == nil else { throw entry.refusal(of: "name", "is used twice") }
      guard password.count >= BoardLimits.passwordCharactersMin else {
        throw entry.refusal(of: "password", "takes \(BoardLimits.passwordCharactersMin) characters or more")
      }
      found[name] = Login(name: name, isForWall: isForWall, key: Self.key(password))
    }
    guard !found.isEmpty else { throw SettingsError(file: path, "'logins' lists nobody") }
    logins = found
  }

  /// Each with its name, password and `wall`. The reader's errors may quote a password, so only their line is kept.
  private static func entries(in path: String) throws -> [Entry] {
    do {
      let file: SettingsSection = try SettingsSection.load(
        path: path, keys: [SettingKey("logins", .sections("groups of keys (name, password, wall)"), "The logins.")])
      return try file.sections("logins", keys: keys).map { (entry: SettingsSection) throws -> Entry in
        (entry, try entry.text("name"), try entry.text("password"), try entry.flag("wall"))
      }
    } catch let error as SettingsError where error.line != nil {
      throw SettingsError(
        file: path, line: error.line, "expected 'logins:' and lines like: - {name: anna, password: \"…\", wall: false}")
    }
  }

  func attempt(name: String, password: String) -> Attempt {
    let account: String = logins[name]?.name ?? ""
    let recent: [Int] = mistakes[account, default: []].filter { abs(EpochTime.nowMs - $0) < BoardLimits.lockoutMs }
    guard recent.count < BoardLimits.wrongPasswordsMax else { return .locked }
    if let login: Login = logins[name], Self.areEqual(login.key.code(of: [0]), Self.key(password).code(of: [0])) {
      return .accepted(login)
    }
    mistakes[account] = recent + [EpochTime.nowMs]
    return .wrong
  }

  func login(ofToken token: Substring) -> Login? {
    let parts: [Substring] = token.split(separator: ".")
    guard parts.count == 3, let login: Login = logins[String(parts[0])], let endMs: Int = Int(parts[1]),
      endMs > EpochTime.nowMs, Self.areEqual(Array(token.utf8), Array(login.token(endingMs: endMs).utf8))
    else { return nil }
    return login
  }

  private static func key(_ password: String) -> HMAC256 { HMAC256(key: SHA256.hash(Array("board \(password)".utf8))) }

  /// Compares hashes, so that its time tells nothing about the secret.
  private static func areEqual(_ one: [UInt8], _ other: [UInt8]) -> Bool { SHA256.hash(one) == SHA256.hash(other) }
}
