/// What a command that changed faults tells people.
extension FaultChange {
  /// What is as it should be from now on; nil where the change breaks something.
  package var repair: String? {
    switch self {
    case .heal: return "all links are restored"
    case .disks(let disks):
      guard disks.allSatisfy(\.isWhole) else { return nil }
      let names = disks.map(\.name)
      return names.count == 1 ? "the disk of \(names[0]) works again" : "the disks of \(Self.list(names)) work again"
    case .clock(let names, offsetMs: 0):
      return names.count == 1
        ? "the clock of \(names[0]) is right again" : "the clocks of \(Self.list(names)) are right again"
    case .resumeReplication(let ways):
      let what = "replication of \(ways.first?.table ?? "all tables")"
      return ways.count == 1 ? "\(what) from \(ways[0].from) to \(ways[0].to) has resumed" : "\(what) has resumed"
    case .partition, .isolate, .impair, .clock, .pauseReplication: return nil
    }
  }

  private static func list(_ names: [String]) -> String {
    names.dropLast().joined(separator: ", ") + " and " + (names.last ?? "")
  }

  /// What gets through all the same where regions are cut off from each other.
  package func exception(in cluster: ClusterDescription) -> String? {
    let names: [String]
    switch self {
    case .partition(let groups, _): names = groups.flatMap { $0 }
    case .isolate(let from, let to): names = [from, to]
    default: return nil
    }
    let regions = cluster.regions.filter { region in region.processes.contains { names.contains($0.name) } }
    guard regions.count > 1 else { return nil }
    return
      "Requests that are signed for another region still get there, because coordinators "
      + "keep forwarding them. Replication of global tables waits until heal."
      + (cluster.quorum == nil ? "" : " Strong tables take writes only where two nodes of their quorum are in reach.")
  }
}
