internal import Admin
internal import Client
internal import Glibc
internal import Items
public import OS
internal import Supervisor
public import Topology

/// The part of `gantry cluster up` that follows once the processes were started: by this process or another one.
public struct ClusterUp: Sendable {
  let folder: DataFolder
  package let topology: Topology
  let progress: @Sendable (String) -> Void
  private let drift: TopologyDrift

  public init(_ folder: DataFolder, _ topology: Topology, progress: @escaping @Sendable (String) -> Void) {
    let topology = topology.confined(to: folder)
    self.folder = folder
    self.topology = topology.fitted(to: try? ClusterState.load(folder))
    self.progress = progress
    drift = TopologyDrift(topology: topology, folder: folder)
  }

  /// Waits until every shard has a leader and the API answers, then makes tables and data unless a former start did.
  ///
  /// - Parameter staysUp: false: a cluster that this process started in the background ends with it, however it ends.
  public func complete(staysUp: Bool = true) async throws(CommandError) -> UpReport {
    try await HTTPClient.during { (http) async throws(CommandError) in
      let readiness = Readiness(folder: folder, http: http)
      try await readiness.wait()
      // Of two commands that start one cluster at once, the later one finds everything done.
      let held = try await CommandLock.wait(.alone, folder, progress)
      defer { FileLock.release(held) }
      let usersChanged: Bool = try await enrol()
      try await finishSalvages(http)
      let tablesChanged: Bool = try await load(http)
      let unbound: [String] = try await awaitSink(readiness, mayRestart: tablesChanged || usersChanged)
      try await awaitServices(readiness)
      await clearMembers(http)
      if staysUp { try tell(.completed) }
      guard let description = try ClusterDescription.load(folder) else { throw Readiness.takenDown }
      return UpReport(description, topology, isAlreadyUp: false, states: unbound.map { ($0, .down) })
    }
  }

  /// Returns whether the tables of the topology differed from those of an earlier start.
  private func load(_ http: HTTPClient) async throws(CommandError) -> Bool {
    guard let description = try ClusterDescription.load(folder), let region = description.regions.first,
      let endpoint = region.api, let state = try ClusterState.load(folder)
    else { throw Readiness.takenDown }
    let client = topology.setupClient(endpoint, region: region.name, http: http)
    let wasCurrent: Bool = TableRecord.load(folder, cluster: state.cluster).isCurrent(topology)
    try await TableLoader(client: client, folder: folder, topology: topology, progress: progress).run(state)
    for region in topology.regions {
      await DefaultRecovery(region, in: folder).apply(topology, http, progress: progress)
    }
    if !state.isLoaded || EmptyStart(topology, in: folder).isUnfinished { try tell(.loaded) }
    for advice in drift.nodes(state) { progress(advice) }
    return state.isLoaded && !wasCurrent
  }

  /// A sink that cannot work ends, and so does the start. One that waits for its PostgreSQL keeps nobody waiting for ever.
  ///
  /// - Returns: the sinks that stay down until somebody rebinds their mirror. That needs the cluster's own PostgreSQL to run.
  private func awaitSink(_ readiness: Readiness, mayRestart: Bool) async throws(CommandError) -> [String] {
    guard let description = try ClusterDescription.load(folder) else { throw Readiness.takenDown }
    var unbound: [String] = []
    for sink in description.processes where sink.role == .sink {
      do throws(CommandError) {
        if try await !isServing(sink.name, readiness, mayRestart: mayRestart) {
          progress("\(sink.name) does not mirror yet; see: \(folder.command("logs \(sink.name)"))")
        }
      } catch {
        guard let advice: String = rebindAdvice(for: sink, in: description) else { throw error }
        progress(advice)
        unbound.append(sink.name)
      }
    }
    return unbound
  }

  /// Nil unless the sink has ended because the cluster's own PostgreSQL mirrors an earlier table.
  func rebindAdvice(for sink: DescribedProcess, in description: ClusterDescription) -> String? {
    guard ChildLog.causeOfEnd(folder.logPath(of: sink.name)) == "other-table",
      description.processes.contains(where: \.role.isPostgresServer),
      let table: String = topology.sink?.table
    else { return nil }
    return """
      \(sink.name) stays down: its mirror holds an earlier table named \(table). These commands fill it from the new table. \
      What was written by SQL stays, and items that only the earlier table had move to gantry_former_items:
        gantry sink rebind --table \(table)\(folder.dataFlag)
        \(folder.command("start \(sink.name)"))
      """
  }

  /// A sink starts before the tables are changed, and ends if its table has no stream yet. So it gets a second start.
  private func isServing(_ sink: String, _ readiness: Readiness, mayRestart: Bool) async throws(CommandError) -> Bool {
    do throws(CommandError) {
      return try await readiness.isServing(sink, withinMs: Readiness.sinkTimeoutMs)
    } catch {
      guard mayRestart, case .done? = try? ControlClient.ask(ControlRequest(.start, sink), folder) else { throw error }
      return try await isServing(sink, readiness, mayRestart: false)
    }
  }

  /// The cluster serves without it: what hinders is told and no error.
  private func clearMembers(_ http: HTTPClient) async {
    do throws(CommandError) {
      let advice: String = "; run the interrupted add or replace again"
      _ = try await MemberRemains(folder: folder, http: http, progress: progress, advice: advice).clear()
    } catch {
      progress("a node that is not a member was not removed: \(error)")
    }
  }

  func tell(_ verb: ControlRequest.Verb) throws(CommandError) {
    switch try ControlClient.ask(ControlRequest(verb), folder) {
    case .done: try EmptyStart(topology, in: folder).end()
    case .failed(let reason): throw CommandError(reason)
    case nil: throw CommandError("the supervisor has ended; its log is \(folder.supervisorLogPath)")
    }
  }

  /// Follows nodes that were being added, drained or replaced when the cluster went down, and takes out who has left.
  public func finishChanges() async {
    await HTTPClient.during { http in
      do throws(CommandError) {
        try await MemberRemains(folder: folder, http: http, progress: progress).finish()
      } catch {
        progress("a change of the nodes was not finished: \(error)")
      }
    }
  }

  /// For a folder whose supervisor runs already. Where another command is starting the cluster, this one takes part.
  ///
  /// Returns nil where that start failed, or the cluster was taken down meanwhile.
  public func join() async throws(CommandError) -> UpReport? {
    guard var description = try await runningDescription() else { return nil }
    try drift.requireProtections(description)
    // The report must not count a node that an interrupted command left. A command that still runs holds the lock.
    if description.isComplete, let held: Int32 = try? CommandLock.take(.alone, folder) {
      await HTTPClient.during { http in await clearMembers(http) }
      FileLock.release(held)
      description = try ClusterDescription.load(folder) ?? description
    }
    let states = description.processes.map { (name: $0.name, state: $0.state(in: folder)) }
    let state = try ClusterState.load(folder)
    let idle: [String] = zip(description.processes, states).filter { !$0.role.isOptional && $1.state != .up }.map(
      \.0.name)
    var isUnfinished = false
    let report: UpReport = UpReport(
      description, drift.running(topology, description), isAlreadyUp: true, states: states)
    if let state, state.shape == topology.shape {
      isUnfinished = await self.isUnfinished(description, state, isServing: report.isServing)
    }
    if isUnfinished, idle.isEmpty {
      do throws(CommandError) {
        _ = try await complete()
      } catch {
        if try ClusterDescription.load(folder) == nil { return nil }
        throw error
      }
    } else if let state {
      if isUnfinished {
        let subject = idle.count == 1 ? "\(idle[0]) does" : "\(idle.joined(separator: ", ")) do"
        progress(
          "the tables differ from \(topology.source) and cannot be "
            + "updated while \(subject) not run; run this command again when all processes are up")
      }
      for advice in drift.nodes(state) { progress(advice) }
    }
    if let state { for advice in drift.processes(state, description) { progress(advice) } }
    return report
  }

  /// Whether a start has something to do in a cluster that runs.
  private func isUnfinished(_ description: ClusterDescription, _ state: ClusterState, isServing: Bool) async -> Bool {
    if !state.isLoaded || !description.isComplete { return true }
    if !TableRecord.load(folder, cluster: state.cluster).isCurrent(topology) { return true }
    return isServing ? await lacksTable(description) : false
  }

  /// Somebody may have deleted a table. A cluster that cannot tell is left as it is.
  private func lacksTable(_ description: ClusterDescription) async -> Bool {
    guard let region = description.regions.first, let endpoint = region.api else { return false }
    return await HTTPClient.during { http in
      let calls = TableCalls(client: topology.setupClient(endpoint, region: region.name, http: http))
      do {
        for table in topology.tables where try await calls.describe(table.name) == nil { return true }
      } catch {}
      return false
    }
  }

  /// Waits while another start has not written `cluster.json`, is still starting processes, or is being broken off. Nil where
  /// nobody holds the lock any more.
  private func runningDescription() async throws(CommandError) -> ClusterDescription? {
    let deadline = ContinuousClock.now + .milliseconds(Readiness.timeoutMs)
    while true {
      if let description = try ClusterDescription.load(folder) {
        let hasStarted: Bool =
          description.isComplete || description.processes.allSatisfy { $0.state(in: folder) == .up }
        // A supervisor that was killed leaves its file behind.
        if hasStarted && description.supervisor.isAlive || ContinuousClock.now >= deadline { return description }
      }
      if !folder.isLocked() { return nil }
      guard ContinuousClock.now < deadline else {
        throw CommandError(
          "another supervisor holds \(folder.path) but no cluster comes up there; its log is \(folder.supervisorLogPath). "
            + "To stop it, run: \(folder.command("down"))")
      }
      try? await TaskTimer.sleep(for: .milliseconds(20))
    }
  }

  /// After a start that failed or was broken off: ends what was started, unless another command has completed it.
  public func abandon() {
    while folder.isLocked() {
      if case .failed = (try? ControlClient.ask(ControlRequest(.abandon), folder)) ?? .done { return }
      Pause.milliseconds(10)
    }
  }
}

extension ClusterUp {
  /// Returns whether a user or a policy is new.
  func enrol() async throws(CommandError) -> Bool {
    guard folder.usersRing != nil else { return false }
    let keys: KeyFolder = KeyFolder(of: folder)
    var users: [(user: EnrolledUser, key: AWSCredentials)] = []
    for user in topology.enrolledUsers where keys.users.contains(user.name) {
      users.append((user, try .read(keys.keyFile(of: user.name))))
    }
    return try await Enrolment(of: folder).run(users)
  }
}
