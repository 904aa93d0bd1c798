public import Bytes
public import Messages
public import Raft

// Entries of a transaction's home shard. Each decides when it is applied, so the order of the log settles every race.

extension BeginTransaction: TransactionEntry {
  public static var kind: UInt8 { 63 }
  public static var changesItems: Bool { false }

  public func proposed(to shard: ShardMachine, at index: LogIndex) {
    shard.tokens.propose(token, at: index)
    shard.transactions.proposed.insert(id)
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.transactions.proposed.remove(id)
    if let token {
      shard.tokens.applied(token, at: moment)
      do {
        if let answer = try shard.tokens.answer(to: token) { return .transaction(answer) }
      } catch {
        return shard.unknownOutcome(error)
      }
    }
    shard.transactions.begin(self)
    return .transaction(.done)
  }
}

extension DecideTransaction: TransactionEntry {
  public static var kind: UInt8 { 64 }
  public static var usesReserve: Bool { true }
  public static var changesItems: Bool { false }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    .transaction(shard.transactions.decide(self, at: moment))
  }
}

/// Deletes the records of transactions that every participant has applied.
///
/// ```
/// transaction ids (array)
/// ```
public struct ForgetTransactions: TransactionEntry {
  public static let kind: UInt8 = 65
  public static let usesReserve: Bool = true
  public static let changesItems: Bool = false

  private var ids: [TransactionID]

  public init(_ ids: [TransactionID]) { self.ids = ids }

  public func encode(into writer: inout ByteWriter) { writer.array(ids) { $1.encode(into: &$0) } }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    ids = try reader.array { (input) throws(MalformedBytes) in try TransactionID(from: &input) }
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    for id in ids { shard.transactions.remove(id) }
    return nil
  }
}

extension ClaimToken: TransactionEntry {
  public static var kind: UInt8 { 66 }
  public static var changesItems: Bool { false }

  public func proposed(to shard: ShardMachine, at index: LogIndex) { shard.tokens.propose(token, at: index) }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.tokens.applied(token, at: moment)
    do { return .transaction(try shard.tokens.claim(token, for: id, at: moment)) } catch {
      return shard.unknownOutcome(error)
    }
  }
}

extension ReleaseToken: TransactionEntry {
  public static var kind: UInt8 { 67 }
  public static var changesItems: Bool { false }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    do { try shard.tokens.release(token, of: id) } catch { return shard.unknownOutcome(error) }
    return .transaction(.done)
  }
}

/// Ends the life of all tokens that were written up to a log index.
///
/// ```
/// log index (varint)
/// ```
public struct ExpireTokens: TransactionEntry {
  public static let kind: UInt8 = 68
  public static let changesItems: Bool = false

  private var through: LogIndex

  public init(through: LogIndex) { self.through = through }

  public func encode(into writer: inout ByteWriter) { writer.varint(through) }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { through = try reader.varint() }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.tokens.expire(through: through, at: moment).map { .removeRows([$0]) }
  }
}

extension ShardMachine {
  /// This replica cannot apply an entry that the others apply. Only they know the answer.
  fileprivate func unknownOutcome(_ error: any Error) -> Effect {
    cannotApply(error)
    return .answer(.refused(.outcomeUnknown))
  }
}
