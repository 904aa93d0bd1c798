import Catalog
import Environment
import Messages

/// A call under way: where it stands and what to do with the next answer.
final class PendingCall {
  /// What the current request to a shard is for. The large cases are indirect, so that the usual one is cheap to copy.
  enum Stage {
    case single
    /// The part of a scan that is still to be read, and what was read so far.
    indirect case scan(rest: RangeRead, collected: RangePage)
    /// The table was accepted; its catalog is read again until every shard serves it.
    indirect case awaitActive(Table)
    /// The alteration was accepted; the catalog is read again until every shard has followed.
    indirect case awaitFollowed(Table)
    /// The table was marked; its catalog is read again until every shard dropped it, so that a client that polls finds it
    /// gone at its first look.
    indirect case awaitGone(Table)
    /// The catalog is read once more so that this coordinator sees why a change was refused.
    indirect case awaitCatalog(CatalogOutcome)
  }

  let token: UInt64
  let call: Call
  let deadline: Instant
  var stage: Stage
  var shard: ShardID
  /// The last request that was sent for it, nil while it waits to be sent again.
  var request: UInt64?
  var sentTo: NodeID?
  var sentAt = Instant.zero
  /// The node on whose link that request left: ``sentTo``, or its relay.
  var firstHop: NodeID?
  /// Nil unless a request is under way.
  var charge: Coordinator.Charge?
  /// Nil if the coordinator numbers the change.
  var callerNumber: CallerNumber?
  /// Given when a change is first sent, and kept when it is sent again.
  var stamp: OperationStamp?
  /// A request for this change was sent and its answer lost: it may have been, or may still be, applied.
  var isInDoubt = false
  /// Requests that were answered by no leader, one after the other.
  var misses: UInt32 = 0
  /// The leader has not counted its rows since it started: another replica may have.
  var asksOthers = false

  init(token: UInt64, call: Call, deadline: Instant, stage: Stage, shard: ShardID) {
    self.token = token
    self.call = call
    self.deadline = deadline
    self.stage = stage
    self.shard = shard
  }

  /// True if a lost answer leaves open whether something changed.
  var changesState: Bool {
    switch call {
    case .write: true
    case .get: false
    case .createTable, .alterTable, .deleteTable, .putRecords, .changeBackups:
      if case .single = stage { true } else { false }
    default: has(.stamped)
    }
  }

  /// True for a read that any replica may answer which is not too far behind.
  var isEventual: Bool {
    switch call {
    case .get(_, let consistent, _): !consistent
    case .query(let range), .scan(let range): !range.consistent && !range.prefersLeader
    case .sizes: true
    case .write, .stream, .createTable, .alterTable, .deleteTable, .putRecords, .changeBackups, .refreshCatalog,
      .procedure, .step, .numbered:
      false
    }
  }

  /// True for a read that may take long.
  var isPage: Bool {
    switch call {
    case .query, .scan: true
    default: false
    }
  }

  var wanted: WantedAttributes? {
    switch call {
    case .get(_, _, let wanted): wanted
    case .query(let range), .scan(let range): range.wanted
    default: nil
    }
  }

  /// What was asked for is done; the call only waits to see it everywhere.
  var isAccepted: Bool {
    switch stage {
    case .awaitActive, .awaitFollowed, .awaitGone, .awaitCatalog: true
    case .single, .scan: has(.persistent)
    }
  }

  /// Whether the call is a step of a procedure, and its request has the trait.
  func has(_ trait: RequestTraits) -> Bool {
    if case .step(let step) = call { step.request.has(trait) } else { false }
  }

  /// - Parameter version: of the catalog that is already here.
  func operation(knowing version: UInt64) -> Operation {
    switch stage {
    case .scan(let rest, _): return .range(rest)
    case .awaitActive, .awaitFollowed, .awaitGone, .awaitCatalog: return .catalogRead(version: version)
    case .single: break
    }
    switch call {
    case .write(let write): return .write(write)
    case .get(let key, let consistent, _): return .get(key, consistent: consistent)
    case .query(let range), .scan(let range): return .range(range)
    case .stream(let read, _): return .stream(read)
    case .sizes(let tables, _): return .sizes(tables)
    case .createTable(let definition, let createdAtMs, let uniqueID):
      let command = CatalogCommand.createTable(definition, createdAtMs: createdAtMs, uniqueID: uniqueID)
      return .catalogCommand(command.encode())
    case .alterTable(let alteration): return .catalogCommand(CatalogCommand.alterTable(alteration).encode())
    case .deleteTable(let name): return .catalogCommand(CatalogCommand.deleteTable(name: name).encode())
    case .putRecords(let change): return .catalogCommand(CatalogCommand.putRecords(change).encode())
    case .changeBackups(let change): return .catalogCommand(CatalogCommand.changeBackups(change).encode())
    case .step(let step): return .feature(step.request)
    case .procedure: fatalError("A procedure is sent as its steps.")
    case .numbered: fatalError("A numbered change is sent as the change itself.")
    case .refreshCatalog: return .catalogRead(version: version)
    }
  }
}
