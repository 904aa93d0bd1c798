import Bytes
import Catalog
import Environment
import Messages

/// Which replica a request goes to, and what follows when it cannot answer.
extension Coordinator {
  /// - Parameter turn: the window that lets the call through after it has queued.
  func send(_ token: UInt64, now: Instant, turn: Int? = nil) {
    guard let call = calls[token] else { return }
    if case .procedure(let procedure) = call.call { return admit(procedure, of: call, turn: turn, now: now) }
    endCharge(of: call)
    guard let shard = shard(for: call) else {
      wait(token, now: now)
      return
    }
    call.shard = shard
    if let failure = failureByClosure(of: call) { return finish(token, .failed(failure)) }
    // After its time a change is never sent again: shards may have forgotten it when this process stood still for long.
    if call.changesState, call.deadline <= now + (call.isInDoubt ? .zero : configuration.lastSendMargin) {
      hold(token, until: call.deadline)
      return
    }
    if holdsCalls || call.changesState && call.stamp == nil && awaitsTime(now: now) {
      wait(token, now: now)
      return
    }
    let lags = mayLag(call, now: now)
    // Another choice would move the whole queue to the next node.
    let awaited = turn.map(node(ofWindow:)).flatMap { isSound($0, now: now) ? $0 : nil }
    guard let node = lags ? awaited ?? replica(of: shard, for: call, now: now) : target(for: shard) else {
      wait(token, now: now)
      return
    }
    if !lags, leaders[shard]?.isCertain != true, needsLeader(call), !scouts.ask(shard, now: now) {
      Probes.hit(.callWaitsForAScout)
      holdBack(token, for: shard)
      return
    }
    let charge = charge(for: call, to: node)
    // Others wait for the call that looks for their leader. Large ones would follow each other and flood the link.
    let isScout = !lags && leaders[shard]?.isCertain != true && !charge.isKnownLarge
    guard isScout || admits(call, charge, turn: turn, now: now) else { return }
    begin(charge, for: call)
    if call.changesState { stamp(call, now: now) }
    let operation: Operation
    if case .scan(let rest, _) = call.stage {
      operation = .range(clip(rest, to: shard))
    } else {
      operation = call.operation(knowing: catalog.version)
    }
    let stamp = call.changesState ? call.stamp : nil
    let request = enqueue(operation, shard: shard, stamp: stamp, wanted: call.wanted, to: node)
    requests[request] = token
    if traced.callCount > 0 { noteAttempt(request, of: call, to: node, now: now) }
    call.request = request
    call.sentAt = now
    call.sentTo = node
    call.firstHop = detours.relay(for: node) ?? node
    attempts.append((now + configuration.attemptTimeout, request, 0))
  }

  /// Replicas count their rows at different times. Sizes come from the known leader, so that they do not go back and forth.
  private func replica(of shard: ShardID, for call: PendingCall, now: Instant) -> NodeID? {
    guard case .sizes = call.call else {
      return call.isPage ? soundReplica(of: shard, now: now) : reader(of: shard, now: now)
    }
    return call.asksOthers ? anyReplica(of: shard, butFor: leaders[shard]?.node) : target(for: shard)
  }

  /// The gets of one turn go to the same node if it has their shards. Another frame would cost more than a get.
  private func reader(of shard: ShardID, now: Instant) -> NodeID? {
    if let node = readerOfTurn, isSound(node, now: now), directory[shard]?.nodes.contains(node) == true { return node }
    readerOfTurn = soundReplica(of: shard, now: now)
    return readerOfTurn
  }

  /// Chosen at random, so that reads are spread.
  private func soundReplica(of shard: ShardID, now: Instant) -> NodeID? {
    choose(from: (directory[shard]?.nodes ?? []).filter { isSound($0, now: now) }) ?? anyReplica(of: shard)
  }

  private func isSound(_ node: NodeID, now: Instant) -> Bool {
    link(to: node).map { links[$0].isUp && links[$0].avoidedUntil <= now } == true && !detours.isSilent(node)
  }

  /// Whether any replica will do. Soon after a change its leader is better: the others may not have heard of it.
  private func mayLag(_ call: PendingCall, now: Instant) -> Bool {
    call.isEventual && call.misses == 0
      && !recentChanges.has(call.shard, since: configuration.recentChangeSpan, before: now)
  }

  /// A change keeps its number for life; what is said of other changes is as new as can be.
  private func stamp(_ call: PendingCall, now: Instant) {
    guard call.stamp != nil else {
      let timeMs: UInt64 = time.issueTimeMs(for: call.shard, now)
      call.stamp = call.callerNumber?.stamp(atMs: timeMs) ?? numbers.issue(atMs: timeMs)
      return
    }
    call.stamp?.isRetry = call.isInDoubt
    if call.callerNumber == nil { call.stamp?.answeredBelow = numbers.answeredBelow }
  }

  func enqueue(
    _ operation: Operation, shard: ShardID, stamp: OperationStamp? = nil, wanted: WantedAttributes? = nil,
    to node: NodeID
  ) -> UInt64 {
    let known = leaders[shard].flatMap { $0.node == node ? $0.term : nil }
    var request = Request(id: takeRequestNumber(), shard: shard, term: known ?? 0, stamp: stamp, operation: operation)
    if wanted != nil, directLinkOfThisRelease(to: node) != nil { request.wanted = wanted }
    transmit(request, to: node, through: detours.relay(for: node))
    return request.id
  }

  func takeRequestNumber() -> UInt64 {
    defer { nextRequest += 1 }
    return nextRequest
  }

  /// Nil while the shard map is unknown.
  private func shard(for call: PendingCall) -> ShardID? {
    if case .scan(let rest, _) = call.stage { return catalog.shardMap?.shard(for: rest.lower.hash).id }
    switch (call.call, call.stage) {
    case (.write(let write), .single): return catalog.shardMap?.shard(for: write.key.hash).id
    case (.get(let key, _, _), .single): return catalog.shardMap?.shard(for: key.hash).id
    case (.query(let range), .single): return catalog.shardMap?.shard(for: range.lower.hash).id
    case (.stream(_, let shard), .single), (.sizes(_, let shard), .single): return catalog.shardMap == nil ? nil : shard
    case (.step(let step), .single): return step.shard
    default: return .metadata
    }
  }

  /// The known leader, else any replica that can be reached, so that repeated tries go round.
  func target(for shard: ShardID) -> NodeID? {
    if let leader = leaders[shard], reaches(leader.node) { return leader.node }
    return anyReplica(of: shard)
  }

  /// Chosen at random among those that can be reached.
  func anyReplica(of shard: ShardID, butFor other: NodeID? = nil) -> NodeID? {
    let replicas = shard == .metadata ? metadataNodes : directory[shard]?.nodes ?? []
    // What is known of places may be old: any node may know better.
    return choose(from: replicas.filter { $0 != other && reaches($0) })
      ?? choose(from: links.filter(\.isUp).map(\.node))
  }

  private func choose(from nodes: [NodeID]) -> NodeID? {
    nodes.isEmpty ? nil : nodes[Int(random.below(UInt64(nodes.count)))]
  }

  /// Where the metadata group was last known to be. If it does not answer there, it may have moved to any node.
  private var metadataNodes: [NodeID] {
    guard catalogAsks < Self.catalogAsksMax else { return links.map(\.node) }
    return catalog.members?.nodes(of: .metadata) ?? configuration.nodes
  }

  private static let catalogAsksMax: Int = 3

  func link(to node: NodeID) -> Int? { links.indices.first { links[$0].node == node } }

  func wait(_ token: UInt64, now: Instant) {
    guard let call = calls[token] else { return }
    call.misses += 1
    hold(token, until: now + scouts.delay(after: Int(call.misses)))
  }

  private func hold(_ token: UInt64, until time: Instant) {
    guard withdraw(token) else { return }
    waiting.append(Waiting(token: token, at: time))
  }

  /// Until the leader of a shard, for which another call looks, has answered.
  private func holdBack(_ token: UInt64, for shard: ShardID) {
    guard withdraw(token) else { return }
    guard let place = held.firstIndex(where: { $0.shard == shard }) else {
      held.append(Held(shard: shard, tokens: [token]))
      return
    }
    held[place].tokens.append(token)
  }

  /// The call has no request any more; false if there is no such call.
  private func withdraw(_ token: UInt64) -> Bool {
    guard let call = calls[token] else { return false }
    endCharge(of: call)
    call.request = nil
    call.sentTo = nil
    return true
  }

  /// - Parameter all: whether the time that each was to wait does not matter.
  func retryWaiting(now: Instant, all: Bool) {
    var due = takeWaiting { all || $0.at <= now }
    for place in held.indices where !held[place].tokens.isEmpty {
      if leaders[held[place].shard]?.isCertain == true {
        due += held[place].take()
      } else if scouts.mayAsk(held[place].shard, now: now) {
        due.append(held[place].tokens.removeFirst())
      }
    }
    for token in due { send(token, now: now) }
  }

  /// Whoever waited for a leader that has answered since asks it.
  func sendToFound(now: Instant) {
    guard !found.isEmpty else { return }
    let shards = found
    found.removeAll()
    var due = takeWaiting { entry in calls[entry.token].map { shards.contains($0.shard) } ?? false }
    for place in held.indices where shards.contains(held[place].shard) { due += held[place].take() }
    for token in due { send(token, now: now) }
  }

  /// Takes out those that wait no longer.
  func takeWaiting(where isDue: (Waiting) -> Bool) -> [UInt64] {
    guard !waiting.isEmpty else { return [] }
    var due: [UInt64] = []
    waiting.removeAll { entry in
      guard isDue(entry) else { return false }
      due.append(entry.token)
      return true
    }
    return due
  }

  func learn(_ leader: Leader?, of shard: ShardID) {
    if leaders[shard] != leader { leaders[shard] = leader }
    if leader?.isCertain == true, scouts.end(shard) { found.append(shard) }
  }

  /// What a replica that does not lead says of who does, if it knows; itself it names where it leads but does not serve.
  func heard(of leader: NodeID?, from node: NodeID, term: UInt64, of shard: ShardID) {
    // A leader that has answered is not unseated by those who are behind it.
    if let known = leaders[shard], known.isCertain, known.node != node, known.term >= term { return }
    learn(leader == node ? nil : leader.map { Leader(node: $0, term: term, isCertain: false) }, of: shard)
  }

  /// The connection or the replica went away with the request, or nothing came back: it is sent again.
  func answerLost(_ token: UInt64, now: Instant) {
    guard let call = calls[token] else { return }
    Probes.hit(.answerIsLost)
    if let request = call.request {
      abandon(request, of: call)
      traced.ended(request, with: nil, now: now)
    }
    call.isInDoubt = call.isInDoubt || call.changesState
    wait(token, now: now)
  }

  /// Its answer will be ignored. The node is told, so that it drops a read which it has not served yet.
  private func abandon(_ request: UInt64, of call: PendingCall) {
    let isUnanswered = requests.removeValue(forKey: request) != nil
    guard isUnanswered, !call.changesState, let node = call.sentTo, call.firstHop == node,
      let position = directLinkOfThisRelease(to: node)
    else { return }
    links[position].abandoned.append(request)
  }

  func expire(_ token: UInt64) {
    guard let call = calls[token] else { return }
    if let request = call.request { abandon(request, of: call) }
    switch call.stage {
    // What was asked for is done, only not seen everywhere yet.
    case .awaitActive(let table), .awaitFollowed(let table), .awaitGone(let table):
      return finish(token, .catalog(.table(table)))
    case .awaitCatalog(let outcome): return finish(token, .catalog(outcome))
    case .single, .scan: break
    }
    if call.changesState && (call.request != nil || call.isInDoubt) {
      finish(token, .failed(.outcomeUnknown))
    } else {
      finish(token, .failed(.noLeader(of: call.shard)))
    }
  }

  func finish(_ token: UInt64, _ outcome: CallOutcome) {
    if case .failed(.outcomeUnknown) = outcome { Probes.hit(.outcomeStaysUnknown) }
    if let call = calls.removeValue(forKey: token) {
      endCharge(of: call)
      if let stamp = call.stamp { numbers.settle(stamp) }
    }
    guard token < RunningProcedures.stepTokensStart else { return procedures.stepEnded(token, outcome) }
    outcomes.append((token, outcome))
  }

  /// The part of a scan that lies in one shard.
  private func clip(_ range: RangeRead, to shard: ShardID) -> RangeRead {
    guard let hashes = directory[shard]?.hashes, hashes.upperBound < .max else { return range }
    var clipped = range
    clipped.upper = min(range.upper, RowKey(table: range.lower.table, hash: hashes.upperBound + 1))
    return clipped
  }
}
