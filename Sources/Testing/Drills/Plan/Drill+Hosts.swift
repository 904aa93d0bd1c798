internal import Supervisor
internal import Topology

extension Drill {
  /// Why the drill cannot run with its nodes on other hosts. Nil if it can.
  public var obstacleOnHosts: String? {
    if isUpgrade { return "an upgrade needs two releases" }
    for step: DrillStep in timeline {
      if let obstacle = step.fault.obstacleOnHosts { return "the step in line \(step.line) \(obstacle)" }
    }
    return nil
  }

  /// Throws unless the hosts can do all that the drill needs.
  func checkHosts(_ topology: Topology) throws {
    guard let hosts else { return }
    if let obstacleOnHosts {
      throw DrillError("\(source) cannot run on hosts: \(obstacleOnHosts); run it without --hosts")
    }
    let cutsLinks = timeline.contains { ($0.fault as? any NetworkFault)?.cutsLinks == true }
    try hosts.check(topology, cutsLinks: cutsLinks)
  }
}
