internal import CallAnalysis

/// The processes and links that calls passed just before a fault. Pure.
///
/// A call passes its coordinator and its shard's leader. A write also reaches the shard's other replicas, the regions
/// that hold its table, and the mirror. A follower may serve a read too, but that cannot be seen, so it does not count.
struct CallRoutes: Sendable, Equatable {
  /// These always ask the leader of the metadata group. The calls of a clean-up do too, but they test nothing.
  private static let tableOperations: Set<String> = ["CreateTable", "UpdateTable"]
  private static let latestCallsMax = 100

  var shards: [ShardSeat]
  /// If the fault was meant for "the leader", only the shards that this node led count.
  var aimedLeader: String?
  /// The regions of each table that is in several.
  var replicas: [String: [String]] = [:]
  var mirroredTable: String?
  /// The sink and PostgreSQL.
  var mirrorProcesses: [String] = []

  /// A leader's name for each call that is known to have gone to it.
  func leaders(of calls: [CallSighting]) -> [String] {
    calls.filter { $0.hash != nil }.flatMap { seats(of: $0).compactMap(\.leader) }
  }

  /// The region of most of the latest reads and writes.
  static func activeRegion(of calls: [CallSighting]) -> String? {
    let latest = calls.filter { $0.kind != .control }.suffix(latestCallsMax)
    return Dictionary(grouping: latest, by: \.region).max { ($0.value.count, $0.key) < ($1.value.count, $1.key) }?.key
  }

  /// Whether the call needed something that the fault broke.
  func meets(_ call: CallSighting, _ fault: any DrillFault) -> Bool {
    if fault is InjectErrors { return fault.affects(call, on: self) }
    // An injected answer may never have reached a node.
    guard !call.isInjected else { return false }
    guard call.kind != .control else {
      // A description may come from a coordinator's cache, so it counts only if it had to wait.
      let hasWaited = call.isBlocked && (call.operation.hasPrefix("Describe") || call.operation == "ListStreams")
      return (hasWaited || Self.tableOperations.contains(call.operation)) && stopsAllNodes(fault, of: call.region)
    }
    guard call.hash == nil else { return fault.affects(call, on: self) }
    // Nobody knows which shards a scan or a read of an index used. It counts if any shard would have done.
    let possible: [ShardSeat] = shards.filter { $0.region == call.region }
    guard !possible.isEmpty else { return fault.affects(call, on: self) }
    return possible.allSatisfy { seat in
      var placed: CallSighting = call
      placed.hash = seat.hashes.lowerBound
      return fault.affects(placed, on: self)
    }
  }

  func stopsAllNodes(_ fault: any DrillFault, of region: String) -> Bool {
    let nodes: [String] = shards.filter { $0.region == region }.flatMap(\.nodes)
    return fault is any OutageFault && !nodes.isEmpty && nodes.allSatisfy(fault.struckProcesses.contains)
  }

  private func seats(of call: CallSighting) -> [ShardSeat] {
    shards.filter {
      $0.region == call.region && call.touches($0.hashes) && (aimedLeader == nil || $0.leader == aimedLeader)
    }
  }

  func passes(_ call: CallSighting, anyOf names: [String]) -> Bool {
    let isMirrored: Bool = call.kind == .write && mirroredTable != nil && call.table == mirroredTable
    let passed = call.coordinators + links(of: call).flatMap { [$0.from, $0.to] } + (isMirrored ? mirrorProcesses : [])
    return passed.contains(where: names.contains)
  }

  /// Answers take the same links back.
  func crosses(_ call: CallSighting, anyOf broken: [DirectedLink]) -> Bool {
    links(of: call).contains { link in broken.contains { $0 == link || ($0.from == link.to && $0.to == link.from) } }
  }

  private func links(of call: CallSighting) -> [DirectedLink] {
    let regions: [String] = replicas[call.table ?? ""] ?? []
    let abroad: [ShardSeat] = shards.filter {
      $0.region != call.region && regions.contains($0.region) && call.touches($0.hashes)
    }
    return seats(of: call).flatMap { (seat: ShardSeat) -> [DirectedLink] in
      // During an election any replica may become the leader.
      let leaders: [String] = seat.leader.map { [$0] } ?? seat.nodes
      let copies: [String] = call.kind == .write ? seat.nodes + abroad.flatMap(\.nodes) : []
      return DirectedLink.all(from: leaders, to: call.coordinators + copies)
    }
  }
}
