internal import Glibc
internal import Items
internal import OS

/// The state of one trigger on disk. Every change is durable before it returns.
actor TriggerFolder {
  /// The raw value is the name of a subfolder.
  enum Shelf: String { case failed, gaps }

  private static let fileName: String = "checkpoints.json"

  private let path: String
  private(set) var checkpoints: TriggerCheckpoints
  /// Each shard's checkpoint when its batch was last repeated. This is not stored.
  private var repeatedAt: [String: TriggerCheckpoints.Shard] = [:]

  /// Locks the folder until the process ends.
  ///
  /// - Parameter first: the checkpoints of a new folder.
  init(_ path: String, first: TriggerCheckpoints) throws {
    try Files.makeFolder(path)
    guard flock(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), LOCK_EX | LOCK_NB) == 0 else {
      let cause: String =
        errno == EWOULDBLOCK ? "another trigger uses \(path); stop it, or" : "cannot open the folder \(path);"
      throw TriggerError("\(cause) choose another --name or --state")
    }
    for name in Files.names(in: path) where name.hasPrefix(Self.fileName) && name.hasSuffix(Files.unfinishedMark) {
      try Files.removeTree("\(path)/\(name)")
    }
    let found: TriggerCheckpoints = try Self.load("\(path)/\(Self.fileName)") ?? first
    guard found.table == first.table else {
      throw TriggerError("\(path) has the checkpoints of the table \(found.table); choose another --state")
    }
    try Self.write(found.json, as: Self.fileName, in: path)
    self.path = path
    checkpoints = found
  }

  /// Whether a trigger has ever run with this folder.
  static func exists(_ path: String) -> Bool {
    access("\(path)/\(fileName)", F_OK) == 0 || access("\(path)/\(Shelf.failed)", F_OK) == 0
  }

  /// Takes no lock, so the trigger may run. Nil if they are missing or damaged.
  static func checkpoints(in path: String) -> TriggerCheckpoints? { try? load("\(path)/\(fileName)") }

  func change(_ body: @Sendable (inout TriggerCheckpoints) -> Void) throws {
    let before: TriggerCheckpoints = checkpoints
    body(&checkpoints)
    if checkpoints != before { try Self.write(checkpoints.json, as: Self.fileName, in: path) }
  }

  /// Returns the file's path. Names sort by time.
  func keep(_ document: JSONValue, on shelf: Shelf) throws -> String {
    let name: String = "\(EpochTime.nowMs)-\(LambdaEvent.requestID().prefix(8)).json"
    try Files.makeFolder("\(path)/\(shelf)")
    try Self.write(document, as: name, in: "\(path)/\(shelf)")
    try Files.syncNames(in: path)
    return "\(path)/\(shelf)/\(name)"
  }

  func noteRepeat(in shard: String) { repeatedAt[shard] = checkpoints.shards[shard] }

  var warnings: [String] {
    [
      repeatedAt.contains { checkpoints.shards[$0.key] == $0.value } ? "repeats a batch (its log says why)" : nil,
      files(on: .failed).isEmpty ? nil : "gave up the batches in \(path)/failed (gantry trigger --retry-failed)",
      files(on: .gaps).isEmpty ? nil : "may have missed changes; read and remove the notes in \(path)/gaps",
    ].compactMap { $0 }
  }

  /// Oldest first.
  func files(on shelf: Shelf) -> [String] {
    Files.names(in: "\(path)/\(shelf)").filter { $0.hasSuffix(".json") }.map { "\(path)/\(shelf)/\($0)" }
  }

  private static func load(_ file: String) throws -> TriggerCheckpoints? {
    guard let bytes: [UInt8] = try Files.read(file) else { return nil }
    if let checkpoints: TriggerCheckpoints = TriggerCheckpoints(bytes) { return checkpoints }
    throw TriggerError("\(file) is damaged or of a newer release; remove it to read the stream from its start")
  }

  private static func write(_ document: JSONValue, as name: String, in folder: String) throws {
    try Files.replace("\(folder)/\(name)", with: document.compact + "\n")
    try Files.syncNames(in: folder)
  }
}
