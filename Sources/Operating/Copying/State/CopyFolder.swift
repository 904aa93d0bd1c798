internal import Glibc
internal import Items
internal import OS
internal import Synchronization

/// The state of a copy on disk: `checkpoints.json`, and the empty files by which a script and the copy signal.
final class CopyFolder: Sendable {
  /// The raw value is the file's name.
  enum Signal: String {
    case caughtUp = "caught-up"
    case writesStopped = "writes-stopped"
  }

  private static let format: Int = 1
  private static let fileName: String = "checkpoints.json"

  /// Empty if nothing is stored.
  let path: String
  /// By the name of the source table.
  let tables: Mutex<[String: CopyCheckpoint]> = Mutex([:])
  /// What the file has. Its lock keeps an older state from replacing a newer one.
  private let saved: Mutex<String> = Mutex("")

  /// For a comparison, which leaves nothing on disk.
  init() { path = "" }

  init(_ path: String, onlyReads: Bool) throws {
    self.path = path
    if !onlyReads { try claim() }
    if let bytes = try Files.read("\(path)/\(Self.fileName)") { try load(bytes) }
  }

  /// Locks the folder until the process ends.
  private func claim() throws {
    try Files.makeFolder(path)
    guard flock(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), LOCK_EX | LOCK_NB) == 0 else {
      let cause: String =
        errno == EWOULDBLOCK ? "another copy uses \(path); stop it, or" : "cannot open the folder \(path);"
      throw CopyError("\(cause) choose another --state")
    }
    for name in Files.names(in: path) where name.hasPrefix(Self.fileName) && name.hasSuffix(Files.unfinishedMark) {
      try Files.removeTree("\(path)/\(name)")
    }
    try set(.caughtUp, false)
  }

  private func load(_ bytes: [UInt8]) throws {
    let damage: CopyError = CopyError(
      "\(path)/\(Self.fileName) is damaged or of a newer release; remove it to start over")
    guard let json: JSONValue = try? JSONValue(parsing: bytes), json["format"]?.integer == Self.format,
      let listed: JSONValue = json["tables"]
    else { throw damage }
    for table in listed.fields {
      guard let checkpoint: CopyCheckpoint = CopyCheckpoint(table.value) else { throw damage }
      tables.withLock { $0[String(decoding: table.name, as: UTF8.self)] = checkpoint }
    }
  }

  /// Makes the checkpoints durable.
  func save() throws {
    guard !path.isEmpty else { return }
    try saved.withLock { (saved: inout String) in
      let listed: [JSONValue.Member] = try tables.withLock { $0 }.map {
        JSONValue.Member(name: Array($0.key.utf8), value: try $0.value.json())
      }
      let text: String = JSONValue(fields: ["format": .integer(Self.format), "tables": .object(listed)])
        .compact
      guard text != saved else { return }
      try Files.replace("\(path)/\(Self.fileName)", with: text + "\n")
      try Files.syncNames(in: path)
      saved = text
    }
  }

  func file(of signal: Signal) -> String { "\(path)/\(signal.rawValue)" }

  func isSet(_ signal: Signal) -> Bool { access(file(of: signal), F_OK) == 0 }

  func set(_ signal: Signal, _ value: Bool) throws {
    guard !path.isEmpty, value != isSet(signal) else { return }
    if value { try Files.replace(file(of: signal), with: "") } else { try Files.removeTree(file(of: signal)) }
  }
}
