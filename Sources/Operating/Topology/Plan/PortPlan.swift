package import OS
internal import ServiceKit

/// Gives every process of a topology its ports.
package struct PortPlan {
  private var taken: Set<Int> = []
  private let former: ClusterState?

  package init(former: ClusterState?) { self.former = former }

  /// Internal and admin ports stay as they were while they are free. Public ports are the topology's; `publicPort`
  /// replaces that of the first coordinator, and its followers count up from there.
  package mutating func assign(
    _ topology: Topology, publicPort: Int?
  ) throws(CommandError) -> [(name: String, ports: ClusterState.Ports)] {
    var result: [(name: String, ports: ClusterState.Ports)] = []
    let coordinators = topology.regions.flatMap(\.coordinators)
    var publicPorts: [String: Int] = [:]
    for (index, coordinator) in coordinators.enumerated() {
      let wanted = publicPort.map { $0 == 0 ? 0 : $0 + index } ?? coordinator.port
      publicPorts[coordinator.name] = try publicListen(wanted, coordinator.name)
    }
    if let postgres = topology.postgres {
      for (index, name) in postgres.servers.enumerated() where name != postgres.standby {
        publicPorts[name] = try publicListen(postgres.port == 0 ? 0 : postgres.port + index, name)
      }
    }
    var granted: [String: [String: Int]] = [:]
    for process in topology.services where publicPort != 0 {
      granted[process.name] = process.ports.filter { $1 != 0 && Ports.isFree($1) && taken.insert($1).inserted }
    }
    for name in topology.processNames {
      let before = former?.ports(of: name)
      let keys = topology.services.first { $0.name == name }?.kind.ports ?? []
      let wanted = publicPorts[name] ?? keys.first.flatMap { granted[name]?[$0] }
      let listen = if let wanted { wanted } else { try kept(before?.listen) }
      var ports = ClusterState.Ports(listen: listen, admin: try kept(before?.admin))
      for key in keys.dropFirst() {
        ports.more[key] = if let port = granted[name]?[key] { port } else { try kept(before?.more[key]) }
      }
      result.append((name: name, ports: ports))
    }
    // What is left out this time keeps its data, and its ports for the next.
    result += (former?.ports ?? []).filter { entry in !result.contains { $0.name == entry.name } }
    return result.sorted { $0.name < $1.name }
  }

  private mutating func publicListen(_ wanted: Int, _ name: String) throws(CommandError) -> Int {
    if wanted == 0 { return try kept(former?.ports(of: name)?.listen) }
    guard (1...65_535).contains(wanted) else {
      throw CommandError("\(wanted) is not a port; it takes 0 (any free one) to 65535", exitCode: 2)
    }
    guard Ports.isFree(wanted) else {
      throw CommandError(
        "port \(wanted) on 127.0.0.1, meant for \(name), is taken or not allowed; end the program that uses it, or "
          + "choose another with --port (0: any free one)")
    }
    taken.insert(wanted)
    return wanted
  }

  private mutating func kept(_ port: Int?) throws(CommandError) -> Int {
    let isUsable = port.map { Ports.range.contains($0) && !taken.contains($0) && Ports.reserve($0) } ?? false
    let chosen = isUsable ? port! : try Ports.pick(except: taken)
    taken.insert(chosen)
    return chosen
  }
}
