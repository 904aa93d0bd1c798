import Bytes
import Environment

/// The links of a region that are cut or stalled. Each fault is known by its position in the schedule.
final class LinkFaults {
  enum Cut {
    case groups([Process], [Process], isCut: Bool)
    case way(Process, Process)
  }

  private let cluster: SimulatedCluster
  /// The ways that are cut now, by the position of their fault.
  private var cuts: [Int: Cut] = [:]
  /// Times in which one node was alone.
  private(set) var isolations: [Isolation] = []
  private var stalls: [Int: (from: Process, to: Process)] = [:]
  /// The isolation that each cut makes, by the position of its fault.
  private var isolationOf: [Int: Isolation] = [:]

  init(_ cluster: SimulatedCluster) { self.cluster = cluster }

  /// A lasting cut, which may isolate a node.
  func separate(_ left: [Process], _ right: [Process], _ position: Int) {
    cut(.groups(left, right, isCut: true), position)
    isolationOf[position] = isolation(left, right) ?? isolation(right, left)
  }

  /// The same between these processes and all others, by a firewall that rejects.
  func reject(around inside: [Process], _ position: Int) {
    separate(inside, cluster.processes.filter { !inside.contains($0) }, position)
    cluster.rejectAcrossCuts()
  }

  func stall(from: Process, to: Process, _ position: Int) {
    stalls[position] = (from, to)
    cluster.hold(from: from, to: to)
  }

  func cut(_ cut: Cut, _ position: Int) {
    cuts[position] = cut
    switch cut {
    case .groups(let left, let right, true): cluster.cut([left, right])
    case .groups: break
    case .way(let from, let to): cluster.cutOneWay(from: from, to: to)
    }
  }

  private func isolation(_ alone: [Process], _ others: [Process]) -> Isolation? {
    guard alone.filter(\.isNode).count == 1, case .node(let id)? = alone.first(where: \.isNode),
      others.filter(\.isNode).count == cluster.options.nodes - 1
    else { return nil }
    let coordinators = alone.compactMap { process in
      if case .coordinator(let number) = process { number } else { nil }
    }
    return Isolation(node: id, coordinators: coordinators, from: cluster.now, until: .distantFuture)
  }

  func lift(_ position: Int) {
    if var isolation = isolationOf.removeValue(forKey: position) {
      isolation.until = cluster.now
      isolations.append(isolation)
    }
    switch cuts.removeValue(forKey: position) {
    case .groups(let left, let right, true): cluster.lift([left, right])
    case .way(let from, let to): cluster.liftOneWay(from: from, to: to)
    case .groups, nil: break
    }
  }

  func release(_ position: Int) {
    guard let (from, to) = stalls.removeValue(forKey: position) else { return }
    cluster.release(from: from, to: to)
  }

  /// Lifts a cut or makes it again. Returns false if its fault has ended.
  func flip(_ position: Int) -> Bool {
    guard case .groups(let left, let right, let isCut) = cuts[position] else { return false }
    if isCut { cluster.lift([left, right]) } else { cluster.cut([left, right]) }
    cuts[position] = .groups(left, right, isCut: !isCut)
    return true
  }

  func endAll() {
    for position in cuts.keys.ordered() { lift(position) }
    for position in stalls.keys.ordered() { release(position) }
  }
}
