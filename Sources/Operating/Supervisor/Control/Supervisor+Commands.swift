internal import Glibc
internal import OS
internal import Synchronization
internal import Topology

extension Supervisor {
  /// Does what a command asks; waits for no child but one that is dead already.
  func answer(_ request: ControlRequest) -> ControlAnswer {
    switch request.verb {
    case .shutDown:
      log.write("down was asked for")
      table.withLock { $0.isDownRequested = true }
      kill(getpid(), SIGTERM)
      return .done
    case .start: return start(request.name)
    case .stop: return signal(request.name, nil, endsIt: true)
    case .kill: return signal(request.name, SIGKILL, endsIt: true)
    case .pause: return signal(request.name, SIGSTOP, endsIt: false)
    case .resume: return signal(request.name, SIGCONT, endsIt: false)
    case .faults: return record(request.change)
    case .add:
      takeEnd(of: request.name.split(separator: "/").last.map(String.init) ?? "")
      return add(request.name)
    case .remove: return remove(request.name)
    case .checkRemoval: return table.withLock { foundingRefusal(of: request.name, $0) } ?? .done
    case .loaded: return noteLoaded()
    case .completed: return noteCompleted()
    case .abandon: return abandon()
    case .knowsEncryption: return .done
    }
  }

  private func start(_ name: String) -> ControlAnswer {
    takeEnd(of: name)
    return table.withLock { table in
      guard let child = table.child(named: name) else { return .failed("no process '\(name)'") }
      guard child.identity == nil else { return .done }
      do throws(CommandError) {
        try planLostRegion(of: name, table)
        try folder.checkFounders(of: name, readFounders)
        try launchAndRecord(name, &table)
      } catch {
        return .failed(error.message)
      }
      return .done
    }
  }

  func launchAndRecord(_ name: String, _ table: inout ChildTable) throws(CommandError) {
    guard hasFolder else { throw CommandError("the folder \(folder.path) was removed") }
    try launch(name, &table)
    try table.description.save(folder, orKill: name)
  }

  /// Who starts or removes what it has just seen end may be here before that end: the first thread of a process is dead
  /// before the others are, and only after them it can be reaped.
  func takeEnd(of name: String) {
    let deadline = ContinuousClock.now + .milliseconds(Termination.killTimeoutMs)
    while ContinuousClock.now < deadline {
      reap()
      guard let identity = table.withLock({ $0.child(named: name)?.identity }), !Orphans.isOurs(identity, name, folder)
      else { return }
      Pause.milliseconds(1)
    }
  }

  /// - Parameter signal: nil: what ends a process of its kind in order.
  private func signal(_ name: String, _ signal: Int32?, endsIt: Bool) -> ControlAnswer {
    table.withLock { table in
      guard let child = table.child(named: name) else { return .failed("no process '\(name)'") }
      guard let identity = child.identity else { return .done }
      if endsIt { table.endRequested(name) } else { log.write("\(name): \(signal == SIGSTOP ? "paused" : "resumed")") }
      // The id still names this child: it is reaped under the same lock.
      let sent: Int32 = signal ?? child.plan.role.stopSignal
      do throws(CommandError) {
        if try table.hosted.deliver(sent, to: name, standIn: identity.pid) { return .done }
      } catch {
        return .failed(error.message)
      }
      child.plan.role.deliver(sent, to: identity.pid)
      return .done
    }
  }

  /// From here on a process that starts is given the faults; the command tells those that run.
  private func record(_ change: FaultChange?) -> ControlAnswer {
    guard let change else { return .failed("no change of the faults was named") }
    return table.withLock { table in
      guard !table.isStopping else { return .failed("the cluster is being taken down") }
      var description = table.description
      description.faults.apply(change)
      do throws(CommandError) {
        try table.hosted.enforce(description.faults)
        try description.save(folder)
      } catch {
        try? table.hosted.enforce(table.description.faults)
        return .failed(error.message)
      }
      table.description = description
      log.write("faults: \(description.faults.isEmpty ? "none" : description.faults.text)")
      return .done
    }
  }
}

extension DescribedProcess {
  /// One that does not run yet.
  init(_ plan: ClusterPlan.Process) {
    self.init(
      name: plan.name, role: plan.role, node: plan.node, identity: nil, address: plan.listen, admin: plan.admin,
      dataDir: plan.dataDir, postgres: plan.postgres)
    certificates = plan.certificates
    keyFile = plan.keyFile
    (zone, host) = (plan.zone, plan.host?.name)
    details = plan.details
  }
}

extension ClusterPlan.Process {
  func write(_ folder: DataFolder, requiresTLS: Bool) throws(CommandError) {
    try Files.makeFolder(folder.folder(of: name))
    if role.isPostgresServer { try PostgresServer(folder, name).setTimeZone(timeZone) }
    if role == .postgres {
      let server = PostgresServer(folder, name)
      try server.meet(partner)
      try server.requireTLS(requiresTLS)
      try server.updateConnection()
    }
    if let settings { try Files.replace(folder.settingsPath(of: name), with: settings) }
  }
}

extension ClusterPlan {
  /// Every process's folder and settings file.
  func write(_ folder: DataFolder) throws(CommandError) {
    try processes.first?.certificates?.provide(for: processes)
    for process in processes { try process.write(folder, requiresTLS: process.certificates != nil) }
  }

  /// `cluster.json` before any process runs.
  func description(_ state: ClusterState) -> ClusterDescription {
    ClusterDescription(
      cluster: state.cluster, topology: state.topology, bootID: ProcessIdentity.bootID,
      supervisor: ProcessIdentity.current,
      regions: regions.map { region in
        ClusterDescription.Region(
          name: region.name, endpoint: endpoint(of: region),
          processes: region.processes.map { DescribedProcess($0) }, failover: region.failover)
      })
  }
}
