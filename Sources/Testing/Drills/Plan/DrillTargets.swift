internal import Admin
internal import Settings
internal import Topology

/// What a drill can name in a cluster: checked before anything starts, since a fault finds its target only when its time has
/// come.
struct DrillTargets: Sendable {
  /// For messages: `the topology ha`.
  var cluster: String
  /// Names of all processes.
  var processes: [String]
  var nodes: [String]
  var regions: [String]
  var zones: [String] = []
  var hasMirror: Bool
  /// Those that the cluster has, of the roles that any ``SideTraffic`` needs.
  var roles: [String]
  /// Leaders change by themselves.
  var balancesLeaders = false

  init(_ topology: Topology) {
    cluster = "the topology \(topology.source)"
    nodes = topology.clusters.flatMap(\.nodes)
    let mirror = (topology.postgres?.processNames ?? []) + [topology.sink?.name].compactMap { $0 }
    processes = nodes + topology.regions.flatMap { $0.coordinators.map(\.name) } + mirror + topology.serviceNames
    regions = topology.regions.map(\.name)
    zones = Set(topology.regions.flatMap(\.zones.values)).sorted()
    hasMirror = topology.sink != nil
    roles = allTraffic.flatMap { $0.roles }.filter(topology.hasService) + (hasMirror ? ["sink"] : [])
    if topology.postgres?.failsOver == true { roles += DrillTarget.failoverRoles }
    balancesLeaders = topology.nodeSettings.balanceLeaders
  }

  /// - Parameter folder: of the running cluster.
  init(_ view: ClusterView, in folder: String) {
    cluster = "the cluster in \(folder)"
    processes = view.processes.map(\.name)
    nodes = view.nodes
    regions = view.regions
    zones = Set(view.processes.compactMap(\.zone)).sorted()
    hasMirror = view.mirror != nil
    roles = view.processes.map(\.role)
  }

  /// Throws where a drill names or expects what the cluster does not have.
  func check(_ drill: Drill) throws(SettingsError) {
    var known = Set(processes + regions + zones + DrillTarget.words)
    if DrillTarget.failoverRoles.allSatisfy(roles.contains) { known.insert(DrillTarget.primary) }
    for step in drill.timeline {
      for (key, target) in step.fault.targets {
        guard target != .leaderZone || !zones.isEmpty else {
          throw SettingsError(file: drill.source, line: step.line, "'\(key)' names a zone, and \(cluster) has none")
        }
        guard case .names(let names) = target else { continue }
        for name in names where !known.contains(name) && !(step.fault is AddNode) {
          throw refusal(name, of: key, in: step, drill)
        }
        known.formUnion(names)
      }
      try checkGroups(step, drill)
      try checkRoles(step, drill)
      // The new node's name follows from those that there are: the old one's with another number.
      if step.fault is ReplaceNode { for node in nodes { known.formUnion(Self.successors(of: node)) } }
    }
    guard regions.count > 1 || !drill.needsRegions else {
      throw SettingsError(
        file: drill.source,
        "'\(drill.load.globalTables == .none ? "regions_equal" : "global_tables")' asks for several regions, and \(cluster) has one"
      )
    }
    guard drill.load.globalTables != .strong || regions.count == 3 else {
      throw SettingsError(file: drill.source, "strong tables need three regions, and \(cluster) has \(regions.count)")
    }
    guard !balancesLeaders || !drill.asks(.electionsMax) else {
      throw SettingsError(
        file: drill.source,
        "'elections_max' counts how often leaders change, and those of \(cluster) change to balance the load: set "
          + "'nodeSettings: {balanceLeaders: false}' in its topology")
    }
    try checkTraffic(of: drill)
    guard hasMirror || !drill.asks(.sinkEqual) else {
      throw SettingsError(file: drill.source, "'sink_equal' asks for a mirror, and \(cluster) has no sink")
    }
  }

  private func checkTraffic(of drill: Drill) throws(SettingsError) {
    for traffic in drill.traffic {
      let missing = traffic.roles.filter { !roles.contains($0) }.joined(separator: " and ")
      guard !missing.isEmpty, let asked = traffic.expectations.first(where: drill.asks) else { continue }
      throw SettingsError(file: drill.source, "'\(asked.rawValue)' needs \(missing), which \(cluster) lacks")
    }
  }

  /// Faults of disks and changes of members concern nodes only.
  private func checkRoles(_ step: DrillStep, _ drill: Drill) throws(SettingsError) {
    guard step.fault.needsNodes, let target = step.fault.targets.first?.1 else { return }
    var named: [String] = target == .coordinators ? ["coordinators"] : target == .activeRegion ? ["active-region"] : []
    if case .names(let names) = target { named = names }
    let others: [String] = processes.filter { !nodes.contains($0) } + regions + ["coordinators", "active-region"]
    guard let name = named.first(where: others.contains) else { return }
    throw SettingsError(file: drill.source, line: step.line, "'target' names '\(name)', but this fault needs a node")
  }

  /// A process is on one side of a link.
  private func checkGroups(_ step: DrillStep, _ drill: Drill) throws(SettingsError) {
    let sides = step.fault.targets.filter { $0.key != "target" }
    let names = sides.flatMap { side -> [String] in
      if case .names(let names) = side.1 { names } else { [] }
    }
    guard let twice = names.first(where: { name in names.count { $0 == name } > 1 }) else { return }
    let keys = sides[0].key == "groups" ? "'groups' names" : "'from' and 'to' name"
    throw SettingsError(file: drill.source, line: step.line, "\(keys) '\(twice)' twice")
  }

  private func refusal(_ name: String, of key: String, in step: DrillStep, _ drill: Drill) -> SettingsError {
    var words = DrillTarget.words.filter { key == "target" ? $0 != "others" : true }
    let instances = drill.application.instances
    if instances > 1 { words += ["holder", "waiter"] }
    let numbers = instances > 1 ? ", and the instances 1 to \(instances)" : ""
    let hint = NearestName.of(name, among: words + processes + regions).map { "; did you mean '\($0)'?" } ?? ""
    return SettingsError(
      file: drill.source, line: step.line,
      "'\(key)' names '\(name)', which \(cluster) does not have: it has "
        + "\((processes + zones + (regions.count > 1 ? regions : [])).joined(separator: ", ")), and a drill knows "
        + "\(words.joined(separator: ", "))\(numbers)\(hint)")
  }

  private static let numberMax = 99

  private static func successors(of node: String) -> [String] {
    let stem = String(node.reversed().drop { $0.isNumber }.reversed())
    return (1...numberMax).map { "\(stem)\($0)" }
  }
}
