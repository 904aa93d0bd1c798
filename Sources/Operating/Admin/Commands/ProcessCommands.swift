internal import Client
internal import Glibc
internal import Items
public import OS
internal import Settings
internal import Supervisor
public import Topology

/// `gantry cluster kill|stop|start|pause|resume NAME`: by the supervisor or, where it is gone, on the process itself.
public struct ProcessCommands: Sendable {
  let folder: DataFolder
  let name: String

  /// - Throws: with the names that there are, where `name` is none of them.
  public init(_ folder: DataFolder, _ name: String) throws(CommandError) {
    self.folder = folder
    self.name = name
    _ = try process()
  }

  /// Also takes `leader` for the node that leads the first shard, unless a process has that name. Waits out an election.
  public init(_ folder: DataFolder, orLeader name: String) async throws(CommandError) {
    let description = try ClusterDescription.ofRunning(folder)
    let isRole = name == "leader" && description.process(named: name) == nil
    try self.init(folder, isRole ? await Self.leader(in: folder) : name)
  }

  private static func leader(in folder: DataFolder) async throws(CommandError) -> String {
    let deadline = ContinuousClock.now + .seconds(5)
    while ContinuousClock.now < deadline {
      let status = try await StatusReader(folder).read(checksums: false)
      if let leader = status.regions.first?.shards.first?.leader,
        try ClusterDescription.ofRunning(folder).process(named: leader)?.state(in: folder) == .up
      {
        return leader
      }
      try? await TaskTimer.sleep(for: .milliseconds(100))
    }
    throw CommandError("the first shard has no leader; see: \(folder.command("status"))")
  }

  func process() throws(CommandError) -> DescribedProcess {
    try ClusterDescription.ofRunning(folder).known(name)
  }

  /// What happened, for people and as JSON.
  public struct Report: Sendable {
    public var text: String
    public var json: String

    init(_ text: String, _ process: DescribedProcess, _ state: ProcessState) {
      self.text = text
      json =
        JSONValue.members([
          "name": .text(process.name), "state": .text(state.rawValue),
          "pid": .integer(state == .down ? nil : process.identity?.pid),
        ]).compact + "\n"
    }
  }

  /// SIGKILL.
  public func kill() throws(CommandError) -> Report {
    let process = try process()
    guard let identity = living(process) else { return Report("\(name) was down already", process, .down) }
    try send(.kill, SIGKILL, process)
    guard Termination.waitUntilDead([identity], timeoutMs: Termination.killTimeoutMs) else {
      throw CommandError("\(name) (process \(identity.pid)) does not end although it was killed")
    }
    return Report("\(name) (process \(identity.pid)) was killed", process, .down)
  }

  /// SIGTERM and, after a while, SIGKILL.
  public func stop() throws(CommandError) -> Report {
    let process = try process()
    guard let identity = living(process) else { return Report("\(name) was down already", process, .down) }
    try send(.stop, process.role.stopSignal, process)
    if Termination.waitUntilDead([identity], timeoutMs: Termination.stopTimeoutMs) {
      return Report("\(name) (process \(identity.pid)) has stopped", process, .down)
    }
    _ = try kill()
    return Report("\(name) (process \(identity.pid)) did not stop in time and was killed", process, .down)
  }

  /// How far a process that was started has to be.
  public enum Start: Sendable { case running, serving }

  /// Returns when the process serves, or runs where no more is asked for or can be expected.
  public func start(until goal: Start = .serving) async throws(CommandError) -> Report {
    let held: Int32? = try self.process().role == .postgres ? await PostgresServer(folder, name).awaitDataLock() : nil
    defer { held.map(FileLock.release) }
    var process = try process()
    switch process.state(in: folder) {
    case .up: return Report("\(name) is up already", process, .up)
    case .paused: throw CommandError("\(name) is paused; resume it with: \(folder.command("resume \(name)"))")
    case .down: break
    }
    // Here, because a copy takes longer than a command waits for the supervisor.
    let change: String? = try process.role == .postgres ? PostgresServer(folder, name).rejoin() : nil
    let isEmpty: Bool = process.role == .node && !process.holdsReplicas
    switch try ControlClient.ask(ControlRequest(.start, name), folder) {
    case .done: break
    case .failed(let reason): throw CommandError("\(name) could not be started: \(reason)")
    case nil: try startAlone(process)
    }
    let obstacle = try obstacle(isEmptyNode: isEmpty)
    try await HTTPClient.during { (http) async throws(CommandError) in
      try await Readiness(folder: folder, http: http).wait(
        for: [name], until: goal == .serving && obstacle == nil ? .serving : .started)
    }
    process = try self.process()
    let note = obstacle.map { ", but \($0)" } ?? change.map { "; \($0)" } ?? ""
    return Report("\(name) is up (process \(process.identity?.pid ?? 0))\(note)", process, .up)
  }

  /// Why the process cannot be expected to serve; nil where it can.
  private func obstacle(isEmptyNode: Bool) throws(CommandError) -> String? {
    let description = try ClusterDescription.ofRunning(folder)
    let role = try description.known(name).role
    switch role {
    case .postgres: return nil
    case .patroni, .etcd: return FailoverRoles.obstacle(to: try process(), in: description, folder)
    case .sink:
      let isUp = description.processes.first { $0.role == .postgres }.map { $0.state(in: folder) == .up } ?? true
      let stopped = description.processes.count { $0.role == .patroni && $0.state(in: folder) != .up }
      if !isUp || stopped > 1 { return "it cannot mirror before PostgreSQL runs" }
    case .service:
      if role.isOptional { return nil }
      let coordinators: [DescribedProcess] = description.regions[0].processes.filter { $0.role == .coordinator }
      if !coordinators.contains(where: { $0.state(in: folder) == .up }) { return "it needs a running coordinator" }
    case .node, .coordinator: break
    }
    let region = description.region(with: name)
    let nodes = region?.processes.filter { $0.role == .node } ?? []
    let running = nodes.filter { $0.state(in: folder) == .up }
    if !description.faults.cuts(of: name).isEmpty {
      return "some of its links are cut: it may not serve until they are healed"
    }
    guard running.count > nodes.count / 2 else { return "it cannot serve before a majority of the nodes runs" }
    let absent: [String] = nodes.filter { !running.contains($0) && $0.name != name }.map(\.name)
    guard let first: String = absent.first else { return nil }
    // An empty node asks all others whether the cluster is new, and is no part of a majority.
    let planned = (try? NodeSettings.load(path: folder.settingsPath(of: first)))?.replication ?? nodes.count
    guard isEmptyNode || absent.count > (region?.copies(planned: planned) ?? planned) / 2 else { return nil }
    return "it may not serve before \(absent.joined(separator: " or ")) runs"
  }

  func living(_ process: DescribedProcess) -> ProcessIdentity? {
    process.identity.flatMap { Orphans.isOurs($0, name, folder) ? $0 : nil }
  }

  /// To a process that lives.
  func send(_ verb: ControlRequest.Verb, _ signal: Int32, _ process: DescribedProcess) throws(CommandError) {
    switch try ControlClient.ask(ControlRequest(verb, name), folder) {
    case .done: return
    case .failed(let reason): throw CommandError(reason)
    case nil:
      guard let pid = process.identity?.pid else { return }
      guard process.role.deliver(signal, to: pid) == 0 || errno == ESRCH else {
        throw .system("cannot signal \(name) (process \(pid))", errno)
      }
    }
  }

  /// Without a supervisor: as it would have done it. Nobody notes how the process ends.
  private func startAlone(_ process: DescribedProcess) throws(CommandError) {
    guard process.host == nil else {
      throw CommandError(
        "the hosts removed their nodes when the supervisor ended; run: \(folder.command("down --wipe"))")
    }
    guard let held = try folder.lock() else {
      throw CommandError("the supervisor of \(folder.path) is starting or stopping; try again")
    }
    defer { FileLock.release(held) }
    var description = try ClusterDescription.ofRunning(folder)
    let logPath = folder.logPath(of: name)
    ChildLog.rotate(logPath)
    if process.role == .postgres { try PostgresServer(folder, name).vacate() }
    try Launcher.checkFolder(of: process, folder)
    let identity = try Launcher.command(process, folder, description.faults, in: description).start(
      output: .file(logPath))
    description.update(name, identity)
    try description.save(folder, orKill: name)
  }
}
