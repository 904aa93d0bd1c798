import Bytes
import Messages
import Raft
import Store

/// Locks items and stores what a commit makes of them. A large transaction takes several entries (TRAPS 34).
///
/// ```
/// transaction id | hash of its home (u64) | part (u8) | changes (array)
/// ```
struct LockItems: TransactionEntry {
  static let kind: UInt8 = 60
  static let changesItems: Bool = false

  var id: TransactionID
  var home: UInt64
  var part: UInt8
  var changes: [PlannedChange]

  var sizeHint: Int { changes.sizeHint }

  func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.u64(home)
    writer.u8(part)
    changes.encode(into: &writer)
  }

  func proposed(to shard: ShardMachine, at index: LogIndex) { shard.locks.propose(self, at: index) }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.locks.add(self, at: moment.position.index)
    return shard.locks.changes(of: id).answer
  }
}

extension LockItems {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    home = try reader.u64()
    part = try reader.u8()
    changes = try reader.plannedChanges()
  }
}

/// Ends a prepared transaction in this shard.
///
/// ```
/// transaction id | commits (bool) | hybrid time? (u64)
/// ```
struct UnlockItems: TransactionEntry {
  static let kind: UInt8 = 61
  static let usesReserve: Bool = true
  static let changesItems: Bool = true

  var id: TransactionID
  var commits: Bool
  /// The version of items that have replicas in other regions.
  var time: UInt64?

  func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.bool(commits)
    writer.optional(time) { $0.u64($1) }
  }

  func proposed(to shard: ShardMachine, at index: LogIndex) { shard.locks.releases[id] = index }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.locks.releases[id] = nil
    let changes: [PlannedChange] = shard.locks.remove(id)
    if commits { shard.write(changes, time: time, at: moment) }
    return .transaction(.done)
  }
}

extension UnlockItems {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    commits = try reader.bool()
    time = try reader.optional { (input) throws(MalformedBytes) in try input.u64() }
  }
}

/// Commits a transaction whose items all lie in this shard, and remembers its token.
///
/// ```
/// transaction id | token? | hybrid time? (u64) | changes (array)
/// ```
struct WriteItems: TransactionEntry {
  static let kind: UInt8 = 62
  static let changesItems: Bool = true

  var id: TransactionID
  var token: ClientToken?
  var time: UInt64?
  /// Empty if they are too large for one entry. They then stand in ``LockItems`` entries directly before this one.
  var changes: [PlannedChange]

  var sizeHint: Int { changes.sizeHint }

  func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.token(token)
    writer.optional(time) { $0.u64($1) }
    changes.encode(into: &writer)
  }

  func proposed(to shard: ShardMachine, at index: LogIndex) {
    for change in changes where change.writes { shard.proposed(change.key, change.image, time: time, at: index) }
    shard.tokens.propose(token, at: index)
  }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    let locked: [PlannedChange] = shard.locks.remove(id)
    let all: [PlannedChange] = changes.isEmpty ? locked : changes
    shard.write(all, time: time, at: moment)
    if let token {
      shard.tokens.applied(token, at: moment)
      shard.tokens.set(token, .committed(sizes: all.map(\.answer.largerBytes)), at: moment)
    }
    return all.answer
  }
}

extension WriteItems {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    token = try reader.token()
    time = try reader.optional { (input) throws(MalformedBytes) in try input.u64() }
    changes = try reader.plannedChanges()
  }
}

extension ShardMachine {
  fileprivate func write(_ changes: [PlannedChange], time: UInt64?, at moment: EntryMoment) {
    // The answer to this entry is stored with the remembered operations, in a form that earlier releases lack.
    store.requireFormat(StoreFormat.transactions)
    for (ordinal, change) in changes.enumerated() where change.writes {
      write(change.key, change.image, time: time, at: moment, ordinal: UInt64(ordinal))
    }
  }
}
