internal import Glibc
public import OS

/// The folder of one local cluster and the names of what lies in it:
/// ```
/// lock             held by the supervisor
/// commands.lock    held by commands that take several steps, see CommandLock
/// members.lock     held by the command that makes or removes a node
/// drill.lock       held by a drill that breaks this cluster
/// state.json       cluster id, shape, ports, what was loaded; outlives the processes
/// tables.json      the tables that starts made, and as what
/// cluster.json     the running processes; only while there are any
/// supervisor.log, supervisor.sock
/// release.bin, release.log   only of a cluster that a drill upgrades, see EarlierRelease
/// keys.d           only with authentication or a generated master key, see KeyFolder
/// tls.d            only with TLS, see CertificateFolder
/// archive.d        backups, unless the topology names another place
/// archive-refusal.REGION   only while another cluster owns the region's archive
/// gantry-trial.json        only in a trial
/// pgbackrest.d     only with a backup of PostgreSQL, see PostgresBackup
/// buckets.d        exports and files to import; a wipe leaves them
/// NAME/settings.yaml, NAME/log, NAME/log.1, NAME/data
/// ```
public struct DataFolder: Sendable {
  package static let reservedNames = ["lock", "supervisor", "state", "cluster"]
  /// The folder that commands use where no other is named.
  public static let defaultPath = ".gantry"
  /// Below it a new cluster is refused: the logs of three nodes alone take a good part of it.
  package static let freeBytesMin: UInt64 = 256 << 20
  /// A cluster that has run has its logs. It must start on a full disk, so that data can be deleted.
  private static let restartFreeBytesMin: UInt64 = 1 << 20

  /// Absolute, without symbolic links.
  public let path: String

  /// Opens an existing folder.
  public init(existing path: String) throws(CommandError) {
    guard !Files.isMissing(path) else {
      let flag = path == Self.defaultPath ? "" : " --data \(ShellWord.quoted(path))"
      throw CommandError(
        "there is no cluster in \(path); name another folder with --data, or start one with: gantry cluster up --topology "
          + "local\(flag)")
    }
    self.path = try Files.resolved(path)
  }

  /// A folder that somebody removed while processes of its cluster may still run. Nil where it is there.
  public init?(removed path: String) {
    guard Files.isMissing(path) else { return nil }
    self.path = Files.resolvedParents(path)
  }

  /// Makes the folder where it is missing, and checks that it can hold a cluster.
  public init(making path: String) throws(CommandError) {
    try Files.makeFolder(path)
    self.path = try Files.resolved(path)
    if let status: stat = Files.status(self.path), status.st_mode & S_IFMT != S_IFDIR {
      throw CommandError("\(self.path) is a file; --data takes a folder")
    }
    guard access(self.path, W_OK | X_OK) == 0 else {
      let code: Int32 = errno
      var error: CommandError = .system("cannot write in \(self.path)", code)
      if code == EACCES { error.message += "; run the command as the folder's owner, or use another folder (--data)" }
      throw error
    }
    let needed: UInt64 = Files.exists(statePath) ? Self.restartFreeBytesMin : Self.freeBytesMin
    if let free = Files.freeBytes(self.path), free < needed {
      throw CommandError(
        "the disk of \(self.path) is full: \(free >> 20) MiB are free, a cluster needs at least "
          + "\(needed >> 20) MiB; make room, or choose another folder with --data")
    }
  }

  package var lockPath: String { "\(path)/lock" }
  var commandLockPath: String { "\(path)/commands.lock" }
  var newcomerLockPath: String { "\(path)/members.lock" }
  var drillLockPath: String { "\(path)/drill.lock" }
  package var statePath: String { "\(path)/state.json" }
  var tablesPath: String { "\(path)/tables.json" }
  package var descriptionPath: String { "\(path)/cluster.json" }
  package var supervisorLogPath: String { "\(path)/supervisor.log" }
  package static let passingPrefix = "gantry-in-memory-"
  /// Whether the folder and its data end with the cluster.
  package var isPassing: Bool { path.split(separator: "/").last?.hasPrefix(Self.passingPrefix) == true }
  /// A lasting folder may hold a user's file of that name.
  package var allowsResets: Bool { isPassing && Files.exists(baselinePath) }
  /// Keeps the state to which a reset returns.
  package var baselinePath: String { "\(path)/baseline.bin" }
  package var releasePath: String { "\(path)/release.bin" }
  package var releaseLogPath: String { "\(path)/release.log" }
  package var postgresBackupPath: String { "\(path)/pgbackrest.d" }
  package var socketPath: String { "\(path)/supervisor.sock" }

  package func folder(of name: String) -> String { "\(path)/\(name)" }
  package func settingsPath(of name: String) -> String { "\(path)/\(name)/settings.yaml" }
  package func logPath(of name: String) -> String {
    name == "supervisor" ? supervisorLogPath : "\(path)/\(name)/log"
  }
  package func dataPath(of name: String) -> String { "\(path)/\(name)/data" }

  /// The end of a printed command that reaches this cluster from any folder. It begins with a blank.
  package var dataFlag: String { " --data \(ShellWord.quoted(path))" }

  /// A command that reaches this cluster, as a person types it in the present folder.
  public func command(_ words: String) -> String {
    let isDefault = (try? Files.resolved(Self.defaultPath)) == path
    return "gantry cluster \(words)" + (isDefault ? "" : dataFlag)
  }

  /// The cluster's files, in the order of their removal. The state vouches for those before it. The lock is the last one:
  /// whoever waits for it begins anew (``lock()``).
  var filePaths: [String] {
    unfinishedPaths + [
      descriptionPath, tablesPath, supervisorLogPath, supervisorLogPath + ".1", socketPath, commandLockPath,
      newcomerLockPath, drillLockPath, statePath, lockPath,
    ]
  }

  /// What a process left that was killed while it replaced a file.
  private var unfinishedPaths: [String] {
    Files.names(in: path).map(folder(of:)).filter { file in
      [statePath, descriptionPath, tablesPath].contains {
        file == $0 + Files.unfinishedMark || file.hasPrefix($0 + ".") && Self.hasWriterNumbers(file)
      }
    }
  }

  /// Whether a drill created the folder. Only such a folder gets an earlier release.
  private var isOfDrill: Bool { path.split(separator: "/").last?.hasPrefix("gantry-drill-") == true }

  /// Removes what a cluster left here and nothing else; the folder itself goes when it is then empty.
  package func wipe(processes: [String]) throws(CommandError) {
    for name in processes { try Files.removeTree(folder(of: name)) }
    try CertificateFolder(of: self).wipe()
    try KeyFolder(of: self).wipe()
    if Files.exists("\(postgresBackupPath)/state.json") { try Files.removeTree(postgresBackupPath) }
    for file: String in [archivePath] + rescuedPaths where !processes.isEmpty { try Files.removeTree(file) }
    for file in [releasePath, releaseLogPath] where isOfDrill { try Files.removeTree(file) }
    for file in [salvagePath, erasuresPath] where !processes.isEmpty { try Files.removeTree(file) }
    for file in archiveNotePaths { try Files.removeTree(file) }
    for file in filePaths { try removeUnlessForeign(file) }
    // Last, so that an interrupted wipe leaves a trial.
    try Files.removeTree(trialPath)
    rmdir(path)
  }

  package func removeUnfinishedFiles() {
    for file in unfinishedPaths { _ = try? Files.removeTree(file) }
  }

  package func auditPath(of coordinator: String) -> String { "\(folder(of: coordinator))/audit" }

  func nodesWithData(_ topology: Topology) -> [String] {
    let added: [String] = (try? ClusterState.load(self))?.members.flatMap { $0.nodes.map(\.name) } ?? []
    return Set(topology.clusters.flatMap(\.nodes) + added).filter(hasData).sorted()
  }

  package func hasData(_ node: String) -> Bool { !Files.names(in: dataPath(of: node)).isEmpty }

  package var salvageAdvice: String {
    "If most disks of a region are lost for good, see: \(command("salvage --dry-run"))"
  }
}
