internal import CallAnalysis
internal import Settings

/// The processes and links that calls passed just before a fault. Pure.
///
/// A call passes its coordinator and its shard's leader. A write also reaches the shard's other replicas, the regions
/// that hold its table, and the mirror. A follower may serve a read too, but that cannot be seen, so it does not count.
struct CallRoutes: Sendable, Equatable {
  /// These always ask the leader of the metadata group. The calls of a clean-up do too, but they test nothing.
  private static let tableOperations: Set<String> = ["CreateTable", "UpdateTable"]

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

  /// Whether the call needed something that the fault broke.
  func meets(_ call: CallSighting, _ work: FaultWork) -> Bool {
    if case .errors(let rule) = work { return call.isInjected && Self.chooses(rule, call) }
    // An injected answer may never have reached a node.
    guard !call.isInjected else { return false }
    guard call.kind != .control else {
      return Self.tableOperations.contains(call.operation) && stopsAllNodes(work, of: call.region)
    }
    guard call.hash == nil else { return needs(call, work) }
    // Nobody knows which shards a scan or a read of an index used. It counts if any shard would have done.
    let possible: [ShardSeat] = shards.filter { $0.region == call.region }
    guard !possible.isEmpty else { return needs(call, work) }
    return possible.allSatisfy { seat in
      var placed: CallSighting = call
      placed.hash = seat.hashes.lowerBound
      return needs(placed, work)
    }
  }

  private func stopsAllNodes(_ work: FaultWork, of region: String) -> Bool {
    let nodes: [String] = shards.filter { $0.region == region }.flatMap(\.nodes)
    switch work {
    case .kill(let names), .stop(let names), .pause(let names):
      return !nodes.isEmpty && nodes.allSatisfy(names.contains)
    default: return false
    }
  }

  private func needs(_ call: CallSighting, _ work: FaultWork) -> Bool {
    switch work {
    case .kill(let names), .stop(let names), .restart(let names), .pause(let names), .corrupt(let names, _),
      .wipe(let names), .drain(let names), .clock(let names, _), .detach(let names), .promote(let names):
      return processes(of: call).contains(where: names.contains)
    case .fullDisk(let names), .slowDisk(let names, _):
      return call.kind == .write && processes(of: call).contains(where: names.contains)
    case .partition(let groups), .delay(let groups, _, _), .loss(let groups, _):
      return crosses(call, FaultWork.ways(groups))
    case .isolate(let from, let to): return crosses(call, FaultWork.ways(from: from, to: to))
    case .add, .replace, .scan, .rotate, .disaster: return true
    case .start, .resume, .heal, .wholeDisk, .errors, .endErrors: return false
    }
  }

  /// A call that uses no item or stream counts only if the rule names its operation.
  private static func chooses(_ rule: ErrorRule, _ call: CallSighting) -> Bool {
    (rule.operations.isEmpty ? call.kind != .control : rule.operations.contains(call.operation))
      && (rule.table == nil || rule.table == call.table)
  }

  private func seats(of call: CallSighting) -> [ShardSeat] {
    shards.filter {
      $0.region == call.region && call.touches($0.hashes) && (aimedLeader == nil || $0.leader == aimedLeader)
    }
  }

  private func processes(of call: CallSighting) -> [String] {
    let isMirrored: Bool = call.kind == .write && mirroredTable != nil && call.table == mirroredTable
    return call.coordinators + links(of: call).flatMap { [$0.from, $0.to] } + (isMirrored ? mirrorProcesses : [])
  }

  /// Answers take the same links back.
  private func crosses(_ call: CallSighting, _ broken: [(from: String, to: String)]) -> Bool {
    links(of: call).contains { link in broken.contains { $0 == link || ($0.from == link.to && $0.to == link.from) } }
  }

  private func links(of call: CallSighting) -> [(from: String, to: String)] {
    let regions: [String] = replicas[call.table ?? ""] ?? []
    let abroad: [ShardSeat] = shards.filter {
      $0.region != call.region && regions.contains($0.region) && call.touches($0.hashes)
    }
    return seats(of: call).flatMap { (seat: ShardSeat) -> [(from: String, to: String)] in
      // During an election any replica may become the leader.
      let leaders: [String] = seat.leader.map { [$0] } ?? seat.nodes
      let copies: [String] = call.kind == .write ? seat.nodes + abroad.flatMap(\.nodes) : []
      return FaultWork.ways(from: leaders, to: call.coordinators + copies)
    }
  }
}
