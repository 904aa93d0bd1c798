internal import OS
internal import Settings
internal import Synchronization
internal import Topology

/// Nodes that come and go while the cluster runs.
extension Supervisor {
  /// Makes a node and starts it; what is to be on it others decide. One that is there already is started where it is down.
  ///
  /// - Parameter name: of the node, with a region before a slash where it is not to be of the first one.
  func add(_ name: String) -> ControlAnswer {
    table.withLock { table in
      do throws(CommandError) {
        try add(name, &table)
      } catch {
        return .failed(error.message)
      }
      return .done
    }
  }

  private func add(_ asked: String, _ table: inout ChildTable) throws(CommandError) {
    let parts = asked.split(separator: "/", maxSplits: 1).map(String.init)
    let (name, regionName) = parts.count == 2 ? (parts[1], parts[0]) : (asked, topology.regions[0].name)
    if let child = table.child(named: name) {
      guard child.plan.role == .node else { throw CommandError("\(name) is a \(child.plan.role.rawValue)") }
      if parts.count == 2, let home: String = table.description.region(with: name)?.name, home != regionName {
        throw CommandError("\(name) is a node of \(home), not of \(regionName); choose another name")
      }
      if child.identity == nil { try launchAndRecord(name, &table) }
      return
    }
    guard var state = try ClusterState.load(folder),
      let region = topology.following(state).regions.first(where: { $0.name == regionName })
    else { throw CommandError("there is no region '\(regionName)'") }
    guard topology.hosts.isEmpty else { throw CommandError("a drill's cluster on hosts takes no further nodes") }
    try checkNew(name, state)
    // The new node would count as a founder, unlike in the settings of the nodes that run.
    guard folder.hasData(of: region, readFounders) else {
      throw CommandError("no node of \(regionName) has data: start all its nodes before you add one")
    }
    state.change(region) {
      $0.numberMax += 1
      $0.nodes.append(ClusterState.Members.Node(name: name, number: $0.numberMax))
    }
    try givePorts(to: name, &state)
    let plan = try replan(state)
    guard let process = plan.processes.first(where: { $0.name == name }) else { return }
    table.description.faults.extend(to: name, beside: region.nodes)
    table.add(process, in: regionName)
    log.write("\(name): added as node \(process.node ?? 0)")
    try launchAndRecord(name, &table)
  }

  private func checkNew(_ name: String, _ state: ClusterState) throws(CommandError) {
    guard ProcessName.isValid(name), !DataFolder.reservedNames.contains(name) else {
      throw CommandError("'\(name)' cannot be a node's name: it takes \(ProcessName.form)")
    }
    guard !topology.reservesForCertificate(name) else {
      throw CommandError("\(name) is the name of a certificate; choose another name")
    }
    guard !topology.regions.contains(where: { $0.name == name }) else {
      throw CommandError("\(name) is a region; to add a node to it: \(folder.command("add NAME --region \(name)"))")
    }
    guard state.ports(of: name) == nil else {
      throw CommandError("\(name) is a process of an earlier start, whose data is kept; choose another name")
    }
    try folder.checkVacant(name)
  }

  /// A node that is down leaves, with its folder.
  func remove(_ name: String) -> ControlAnswer {
    takeEnd(of: name)
    return table.withLock { table in
      guard let child = table.child(named: name) else { return .done }
      guard child.identity == nil else { return .failed("\(name) still runs") }
      if let refusal: ControlAnswer = foundingRefusal(of: name, table) { return refusal }
      do throws(CommandError) {
        guard var state = try ClusterState.load(folder), let region = topology.following(state).region(with: name),
          child.plan.role == .node
        else { return .failed("\(name) is not a node of the cluster") }
        // First: were this broken off, the next start would find an empty node in the state, and take that out.
        try Files.removeTree(folder.folder(of: name))
        if let file: String = child.plan.certificates?.file(name) { try Files.removeTree(file) }
        state.change(region) { $0.remove(name) }
        state.ports.removeAll { $0.name == name }
        _ = try replan(state)
        table.remove(name)
        save(table)
      } catch {
        return .failed(error.message)
      }
      log.write("\(name): removed")
      return .done
    }
  }

  /// Keeps a node that the running ones would shut out: its directory may be the real one, and theirs the empty ones.
  func foundingRefusal(of name: String, _ table: ChildTable) -> ControlAnswer? {
    guard let areApart, let node: DescribedProcess = table.description.process(named: name), node.mayHoldReplicas,
      let nodes: [DescribedProcess] = table.description.region(with: name)?.nodes
    else { return nil }
    do {
      let running = nodes.filter { $0.identity?.isAlive == true }
      guard try running.contains(where: { try areApart(node.dataDir, $0.dataDir) }) else { return nil }
    } catch {
      return .failed(
        "\(name) may hold data from another founding, which would be deleted. A file cannot be read: \(error). "
          + "Remove the cause, or move \(node.dataDir) away, and repeat the command")
    }
    return .failed(
      "\(name) holds data from another founding, which would be deleted. Check that the disks of the other nodes are "
        + "mounted. If their data is the right one, move \(node.dataDir) away and repeat the command")
  }

  /// Before the first node of a region without any data starts: gives all its nodes the founders of a new region.
  func planLostRegion(of name: String, _ table: ChildTable) throws(CommandError) {
    guard table.child(named: name)?.plan.role == .node, let state: ClusterState = try? ClusterState.load(folder),
      let region: Topology.Region = folder.withFounders(topology.following(state), readFounders).region(with: name),
      !region.numbers.isEmpty,
      // A killed node stays in the table until its last thread has ended.
      region.nodes.allSatisfy({ table.child(named: $0)?.identity?.isAlive != true })
    else { return }
    // Also if the data was put back since.
    let planned = try? NodeSettings.load(path: folder.settingsPath(of: name))
    let hasShape = planned?.shards == region.shards && planned?.replication == region.replication
    if planned?.founders != region.founderNumbers || !hasShape { _ = try replan(state) }
  }

  /// Settings files are those of the next start: what runs learns of others from the cluster itself.
  private func replan(_ state: ClusterState) throws(CommandError) -> ClusterPlan {
    try state.save(folder)
    let plan = ClusterPlan(folder.withFounders(topology.following(state), readFounders), state, folder)
    try plan.write(folder)
    return plan
  }

  private func givePorts(to name: String, _ state: inout ClusterState) throws(CommandError) {
    var taken = Set(state.ports.flatMap { [$0.ports.listen, $0.ports.admin] })
    let listen = try Ports.pick(except: taken)
    taken.insert(listen)
    let ports = ClusterState.Ports(listen: listen, admin: try Ports.pick(except: taken))
    state.ports.append((name: name, ports: ports))
    state.ports.sort { $0.name < $1.name }
  }
}
