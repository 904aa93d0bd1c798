import Bytes
import Catalog
import Environment
import Items
import Messages

/// One call on a strong table. While the table moves to the quorum or back, both refuse it, and it is tried again.
final class StrongCall {
  private let call: Call
  private let table: TableID
  private let router: StrongRouter
  private let lanes: StrongRouter.Lanes
  private let deadline: Instant
  private let completion: (CallOutcome) -> Void

  private static let noQuorum = CallFailure.unavailable("The table's regions did not reach a majority in time.")
  private static let moving = CallFailure.unavailable("The table's strong consistency is being set up or removed.")
  private static let behind = CallFailure.unavailable("This region's replica is still catching up.")

  init(
    _ call: Call, on table: TableID, _ router: StrongRouter, _ lanes: StrongRouter.Lanes,
    _ completion: @escaping (CallOutcome) -> Void
  ) {
    (self.call, self.table, self.router, self.lanes, self.completion) = (call, table, router, lanes, completion)
    deadline = router.now + lanes.quorum.coordinator.configuration.callTimeout
  }

  func attempt() {
    guard let here = lanes.local.coordinator.catalog.table(table), here.status != .deleting else {
      return router.later { self.completion(.failed(.unknownTable)) }
    }
    guard here.replicatedTo.contains(StrongQuorum.name) else { return submitLocally(call) }
    guard let there = lanes.quorum.coordinator.catalog.table(uniqueID: here.uniqueID),
      Self.serves(there)
    else { return retry() }
    let type = here.definition.key.partition.type
    guard let moved = try? call.moved(to: there.id, type) else { return awaitArrival(from: there.id) }
    lanes.quorum.submit(moved) { [self] outcome in
      switch outcome {
      case .page(var page):
        do { page.last = try page.last?.moved(to: table, type) } catch {
          return completion(.failed(.failed("A replica gave a key that cannot be read.")))
        }
        completion(.page(page))
      case .failed(let failure): quorumFailed(failure)
      default: completion(outcome)
      }
    }
  }

  /// A table that is being deleted no longer shows whether it was ever filled.
  private static func serves(_ table: Table) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .strongQuorumUsedEarly { return true }
    #endif
    return table.offered.status != .creating && table.status != .deleting
  }

  private func submitLocally(_ call: Call) {
    lanes.local.submit(call) { [self] in
      if case .failed(.unknownTable) = $0 { retry() } else { completion($0) }
    }
  }

  private func quorumFailed(_ failure: CallFailure) {
    switch failure {
    case .unknownTable, .shardClosed: retry()
    case .conflict: completion(.failed(.replicatedWriteConflict))
    case .unavailable: completion(.failed(Self.noQuorum))
    default: completion(.failed(failure))
    }
  }

  private func retry() {
    for coordinator in [lanes.local.coordinator, lanes.quorum.coordinator] where coordinator.catalogRequest == nil {
      coordinator.catalogAskedAt = nil
    }
    router.later { [self] in
      guard router.now >= deadline else { return attempt() }
      completion(.failed(lanes.quorum.coordinator.isReady ? Self.moving : Self.noQuorum))
    }
  }

  /// The call uses the region's copy, once that has every write which the quorum has acknowledged so far.
  private func awaitArrival(from source: TableID) {
    #if GANTRY_PLANTS
      if Plants.planted == .strongScanSkipsWait { return submitLocally(call.followingArrival) }
    #endif
    let shards = lanes.quorum.coordinator.catalog.shardMap?.shards ?? []
    var (open, firstFailure) = (shards.count, CallFailure?.none)
    for shard in shards {
      poll(ProcedureStep(AskArrival(table: source, region: router.region), to: shard.id), for: nil) { [self] failure in
        open -= 1
        firstFailure = firstFailure ?? failure
        guard open == 0 else { return }
        guard let firstFailure else { return submitLocally(call.followingArrival) }
        if firstFailure == Self.behind { completion(.failed(Self.behind)) } else { quorumFailed(firstFailure) }
      }
    }
  }

  /// - Parameter end: where the shard's feed ended at the first answer.
  private func poll(_ step: ProcedureStep, for end: UInt64?, _ done: @escaping (CallFailure?) -> Void) {
    lanes.quorum.submit(.step(step)) { [self] outcome in
      if case .failed(let failure) = outcome { return done(failure) }
      guard case .step(let answer, _) = outcome, let feed = FeedArrival(answer) else { return done(Self.noQuorum) }
      let end = end ?? feed.end
      if let arrived = feed.arrived, arrived >= end { return done(nil) }
      if router.now < deadline { router.later { self.poll(step, for: end, done) } } else { done(Self.behind) }
    }
  }
}

extension Call {
  /// The same call for the quorum's table. Nil unless it stays in one partition: the two tables order partitions differently.
  fileprivate func moved(to table: TableID, _ type: KeyType) throws(MalformedBytes) -> Call? {
    switch self {
    case .write(var write):
      write.key = try write.key.moved(to: table, type)
      return .write(write)
    case .get(let key, let consistent, let wanted):
      return .get(try key.moved(to: table, type), consistent: consistent, wanted: wanted)
    case .query(var range) where range.lower < range.upper:
      var reader = ByteReader(range.lower.bytes, in: RowKey.headerBytes..<range.lower.bytes.count)
      let partition = RowKey(table: table, partition: try KeyCodec.readPartition(type, from: &reader))
      guard let end = RowKey.end(ofPrefix: partition.bytes) else { return nil }
      let endsInside = range.upper.bytes.starts(with: range.lower.bytes[..<reader.position])
      range.lower = try range.lower.moved(to: table, type)
      range.upper = endsInside ? try range.upper.moved(to: table, type) : RowKey(bytes: end)
      return .query(range)
    default: return nil
    }
  }

  fileprivate var followingArrival: Call {
    switch self {
    case .query(var range), .scan(var range):
      range.followsArrival = true
      return if case .query = self { .query(range) } else { .scan(range) }
    default: return self
    }
  }
}
