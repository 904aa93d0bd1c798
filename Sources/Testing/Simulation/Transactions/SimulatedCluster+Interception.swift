import Messages

/// A request on its way from a coordinator to a node.
struct RoutedRequest {
  var request: Request
  var router: Int
  var life: UInt64
  var node: NodeID
}

/// A request of a transaction over several shards. Prepares and commits are those to a second participant.
enum TransactionStep: CaseIterable {
  case begin, prepare, decision, commit
}

/// Takes single requests of transactions off the network.
extension SimulatedCluster {
  /// Takes away the next request of that kind. `caught` gets it with the known keys of its transaction, in the middle of
  /// the coordinator's turn: it must schedule any harm to processes.
  ///
  /// - Parameter table: only transactions on this table count; nil: all do.
  func intercept(_ step: TransactionStep, on table: TableID?, _ caught: @escaping (RoutedRequest, [RowKey]) -> Void) {
    var keys: [TransactionID: [RowKey]] = [:]
    var firstShards: [TransactionID: ShardID] = [:]
    interceptor = { [unowned self] routed in
      guard case .feature(let feature) = routed.request.operation else { return false }
      if let prepare = feature as? PrepareTransaction, table == nil || prepare.actions[0].write.key.table == table {
        keys[prepare.id, default: []] += prepare.actions.map(\.write.key)
      }
      // A begin names no table and no keys.
      guard let id = step.transaction(of: feature), let known = step == .begin ? [] : keys[id] else { return false }
      firstShards[id] = firstShards[id] ?? routed.request.shard
      guard step == .begin || step == .decision || firstShards[id] != routed.request.shard else { return false }
      interceptor = nil
      caught(routed, known)
      return true
    }
  }

  /// Sends an intercepted request on, even if its coordinator has died.
  func forward(_ routed: RoutedRequest) {
    for frame in OperationFrame.encode([routed.request]) {
      let event: Event = .requests(router: routed.router, life: routed.life, to: routed.node, frame)
      sendRouted(event, from: .coordinator(routed.router), to: .node(routed.node))
    }
  }

  /// The frame without intercepted requests; nil if nothing is left.
  func passing(_ frame: [UInt8], from router: SimulatedRouter, to node: NodeID) -> [UInt8]? {
    guard interceptor != nil || snare != nil, case .requests(let requests) = try? OperationFrame(frame) else {
      return frame
    }
    let rest: [Request] = requests.filter { request in
      let routed = RoutedRequest(request: request, router: router.number, life: router.life, node: node)
      return ![snare, interceptor].contains { $0?(routed) == true }
    }
    if rest.count == requests.count { return frame }
    return rest.isEmpty ? nil : OperationFrame.encode(rest).first
  }
}

extension TransactionStep {
  /// Nil if the request is of another kind.
  fileprivate func transaction(of request: any FeatureRequest) -> TransactionID? {
    switch self {
    case .begin: (request as? BeginTransaction)?.id
    case .prepare: (request as? PrepareTransaction)?.id
    case .decision: (request as? DecideTransaction).flatMap { $0.commits ? $0.id : nil }
    case .commit: (request as? FinishTransaction).flatMap { $0.commits ? $0.id : nil }
    }
  }
}
