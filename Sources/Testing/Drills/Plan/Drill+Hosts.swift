internal import Supervisor
internal import Topology

extension Drill {
  /// Why the drill cannot run with its nodes on other hosts. Nil if it can.
  public var obstacleOnHosts: String? {
    if isUpgrade { return "an upgrade needs two releases" }
    for step: DrillStep in timeline {
      switch step.fault {
      case .corrupt, .wipe, .disaster: return "the step in line \(step.line) changes the files of nodes"
      case .add, .drain, .replace: return "the step in line \(step.line) changes which nodes there are"
      case .rotate: return "the step in line \(step.line) changes secrets"
      default: continue
      }
    }
    return nil
  }

  /// Throws unless the hosts can do all that the drill needs.
  func checkHosts(_ topology: Topology) throws {
    guard let hosts else { return }
    if let obstacleOnHosts {
      throw DrillError("\(source) cannot run on hosts: \(obstacleOnHosts); run it without --hosts")
    }
    let cutsLinks: Bool = timeline.contains {
      switch $0.fault {
      case .partition, .isolate: true
      default: false
      }
    }
    try hosts.check(topology, cutsLinks: cutsLinks)
  }
}
