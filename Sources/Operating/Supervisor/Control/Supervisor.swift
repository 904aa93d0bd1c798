internal import Glibc
public import OS
internal import Synchronization
internal import System
public import Topology

/// Owns the processes of one data folder: starts them, notes how they end, and does what the commands ask.
///
/// A child that ends stays down until it is started again. When the supervisor itself is killed its children live on;
/// the next `up` or `down` finds them.
public final class Supervisor: Sendable {
  let folder: DataFolder
  let log: SupervisorLog
  /// As it was read; what became of it since is in the folder's state.
  let topology: Topology
  let table: Mutex<ChildTable>
  let readFounders: FounderReader?
  let areApart: FoundingTest?
  /// Held open for as long as the process lives.
  private let lock: Int32
  private let control: ControlServer

  /// What a start found.
  public enum Start {
    case started(Supervisor)
    /// Another supervisor holds the folder.
    case alreadyRunning
  }

  /// Locks the folder, ends orphans of a former supervisor, writes every settings file and starts every process.
  ///
  /// The caller must have blocked the signals (``Signals/block(for:)``) before any thread was started.
  public static func start(
    _ folder: DataFolder, _ given: Topology, publicPort: Int?, readFounders: FounderReader? = nil,
    areApart: FoundingTest? = nil
  ) throws(CommandError) -> Start {
    let given = given.confined(to: folder)
    try folder.checkNames(for: given)
    guard let lock = try folder.lock() else { return .alreadyRunning }
    folder.keepFromCleaners()
    folder.removeUnfinishedFiles()
    let log = SupervisorLog(folder: folder)
    ChildLog.rotate(folder.supervisorLogPath)
    try Recovery.endOrphans(in: folder, log: log)
    if let postgres = given.postgres { _ = try PostgresServer(folder, postgres.name).programs() }
    if given.postgres?.failsOver == true { try FailoverGroup.checkPrograms() }
    let former: ClusterState? = try ClusterState.load(folder)
    let fitted: Topology = given.fitted(to: former)
    try folder.checkCopy(former, fitted)
    let state = try Recovery.state(folder, fitted, publicPort: publicPort)
    let topology: Topology
    do throws(CommandError) {
      topology = try SinkPassword.moved(fitted, to: folder)
      try folder.checkMasterKey(of: topology.following(state))
      try KeyFolder(of: folder).provide(for: topology.withKeys(in: folder))
    } catch {
      // A start without `--topology` must not load the one that was refused.
      try? former?.save(folder)
      throw error
    }
    let plan = ClusterPlan(folder.withFounders(topology.following(state), readFounders), state, folder)
    _ = OpenFiles.raiseLimit()
    try plan.write(folder)
    let archiver = try PostgresArchiver(folder, topology)
    if let server = plan.processes.first(where: { $0.role == .patroni }) {
      try FailoverGroup.load(folder.settingsPath(of: server.name)).prepare(
        in: folder, requiresTLS: topology.requiresTLS)
    }
    let control = try ControlServer(folder)
    var description = plan.description(state)
    description.isComplete = false
    description.noteHosts()
    description.faults.links = topology.following(state).linkImpairments
    let supervisor = Supervisor(
      folder, log, topology, ChildTable(plan, description: description), lock, control, readFounders, areApart)
    try supervisor.startAll()
    if let archiver { supervisor.runInBackground(archiver) }
    return .started(supervisor)
  }

  private init(
    _ folder: DataFolder, _ log: SupervisorLog, _ topology: Topology, _ table: ChildTable, _ lock: Int32,
    _ control: ControlServer, _ readFounders: FounderReader?, _ areApart: FoundingTest?
  ) {
    self.folder = folder
    self.log = log
    self.topology = topology
    self.table = Mutex(table)
    self.lock = lock
    self.control = control
    self.readFounders = readFounders
    self.areApart = areApart
  }

  private func startAll() throws(CommandError) {
    log.write("starting; process \(getpid())")
    do {
      try table.withLock { table throws(CommandError) in
        try table.hosted.open(table.children.map(\.plan), cluster: table.description.cluster)
        let names: [String] = try PostgresServer.settle(table.children.map(\.plan), in: folder, log: log)
        for name: String in names { try launch(name, &table) }
        try table.description.save(folder)
      }
    } catch {
      table.withLock { $0.isStopping = true }
      endChildren()
      control.close()
      throw error
    }
    BackgroundThread.start { self.control.serve { self.answer($0) } }
  }

  private func runInBackground(_ archiver: PostgresArchiver) {
    BackgroundThread.start {
      var archiver = archiver
      archiver.run { self.hasFolder && !self.table.withLock { $0.isStopping } }
    }
  }

  /// Why a supervisor has ended.
  public enum End: Sendable {
    case asked
    /// Somebody removed its folder, as cleaners of temporary folders do.
    case folderRemoved
  }

  /// A process that ended although nobody asked for it.
  package struct Crash: Equatable, Sendable {
    package var name: String
    package var role: ProcessRole
    package var cause: String
  }

  /// Of the processes that are still down.
  package var crashes: [Crash] { table.withLock { $0.children.compactMap(\.crash) } }

  package var nodeCount: Int { table.withLock { $0.children.count { $0.plan.role == .node } } }

  /// Serves signals and commands until SIGTERM, SIGINT or a `down`, or until its folder is gone; then ends every child
  /// and returns.
  ///
  /// - Parameters:
  ///   - atSignal: runs while the children still serve, if a signal ends the cluster.
  ///   - givesUp: is asked after a child has ended, and every second. True ends the cluster.
  @discardableResult
  public func run(atSignal: () -> Void = {}, givesUp: () -> Bool = { false }) -> End {
    var renewal = CertificateRenewal(log: log)
    let signal = Signals.wait(
      idleSeconds: 1,
      whenIdle: {
        let processes = self.table.withLock { $0.children.map(\.plan) }
        for process in processes { ChildLog.trim(self.folder.logPath(of: process.name)) }
        renewal.look(after: processes)
      },
      until: {
        self.reap()
        return !self.hasFolder || givesUp()
      })
    let hasFolder = hasFolder
    if hasFolder, signal != nil, !table.withLock({ $0.isDownRequested }) { atSignal() }
    log.write(hasFolder ? "stopping" : "stopping, because the folder was removed")
    control.close(removesSocket: hasFolder)
    table.withLock { $0.isStopping = true }
    // First, so that commands that wait for something hear at once that it will not come.
    if hasFolder { try? Files.removeTree(folder.descriptionPath) }
    endChildren()
    log.write("stopped")
    return hasFolder ? .asked : .folderRemoved
  }

  /// Whether the folder is still the one that this supervisor locked: a removed one may have been made anew by another.
  var hasFolder: Bool { Files.isOpen(lock, at: folder.lockPath) }

  /// Starts a process that is down and notes it; the caller saves the description.
  func launch(_ name: String, _ table: inout ChildTable) throws(CommandError) {
    guard let process = table.description.process(named: name) else {
      fatalError("The supervisor has no child \(name).")
    }
    // A command that was read before the end must not leave a process behind.
    guard !table.isStopping else { throw CommandError("the cluster is being taken down") }
    let logPath = folder.logPath(of: name)
    ChildLog.rotate(logPath)
    if process.role == .postgres { try PostgresServer(folder, name).prepare() }
    try Launcher.checkFolder(of: process, folder)
    let command: Program = try Launcher.command(
      process, folder, table.description.faults, in: table.description)
    let standIn: ProcessIdentity? = try table.hosted.start(name, command, in: folder)
    let identity: ProcessIdentity =
      if let standIn { standIn } else { try command.start(output: .file(logPath)) }
    table.started(name, identity)
    log.write("\(name): started as process \(identity.pid)")
  }

  /// Takes the end of every child that ended.
  func reap() {
    table.withLock { table in
      var isChanged = false
      for child in table.living {
        guard let identity = child.identity else { continue }
        var status: Int32 = 0
        guard waitpid(identity.pid, &status, WNOHANG) == identity.pid else { continue }
        table.ended(child.plan.name)
        if !child.isEndRequested {
          table.crashed(Crash(name: child.plan.name, role: child.plan.role, cause: Termination.describe(status)))
        }
        if child.plan.role.isKept, hasFolder { MemberKeeper.killRemains(of: child.plan.name, in: folder) }
        let cause = child.isEndRequested ? " on request" : ""
        log.write("\(child.plan.name): process \(identity.pid) \(Termination.describe(status))\(cause)")
        isChanged = true
      }
      if isChanged { save(table) }
    }
  }

  func save(_ table: ChildTable) {
    // From then on `cluster.json` is gone, or another supervisor's.
    guard !table.isStopping, hasFolder else { return }
    do {
      try table.description.save(folder)
    } catch {
      log.write("cluster.json is out of date: \(error)")
    }
  }

  /// Clients first, so that none sees a cluster without nodes; each group within a bound.
  private func endChildren() {
    for role in ProcessRole.endOrder {
      // Everything stops: no node need hand over what it leads, as it does at SIGTERM.
      end(role, with: SIGINT)
      if !waitUntilEnded(role, timeoutMs: Termination.stopTimeoutMs) {
        log.write("a \(role.rawValue) did not stop in time and is killed")
        end(role, with: SIGKILL)
        _ = waitUntilEnded(role, timeoutMs: Termination.killTimeoutMs)
      }
    }
    for host: String in table.withLock({ $0.hosted.close() }) {
      log.write("host \(host) does not answer; it cleans up when it notices that the connection has ended")
    }
  }

  private func end(_ role: ProcessRole, with signal: Int32) {
    table.withLock { table in
      for child in table.living where child.plan.role == role {
        table.endRequested(child.plan.name)
        guard let identity = child.identity else { continue }
        if table.hosted.release(child.plan.name) {
          // The stand-in ends with the node, or is killed with the host's prefix.
          kill(-identity.pid, signal == SIGKILL ? SIGKILL : SIGCONT)
        } else {
          role.deliver(signal, to: identity.pid)
        }
      }
    }
  }

  private func waitUntilEnded(_ role: ProcessRole, timeoutMs: Int) -> Bool {
    let deadline = ContinuousClock.now + .milliseconds(timeoutMs)
    while true {
      reap()
      if table.withLock({ table in !table.living.contains { $0.plan.role == role } }) { return true }
      if ContinuousClock.now > deadline { return false }
      usleep(2_000)
    }
  }

  /// Records where the operator's page is served, or why it is not. The cluster runs without it.
  public func notePage(_ start: () throws -> String) {
    do {
      let url: String = try start()
      table.withLock { table in
        table.description.page = url
        save(table)
      }
    } catch {
      log.write("the operator's page is not served: \(error)")
    }
  }
}
