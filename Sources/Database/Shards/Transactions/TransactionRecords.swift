import Bytes
import Environment
public import Messages
import Store

/// The records of the transactions whose home is this shard. A record holds the only decision (TRAPS 14).
///
/// A committed record stays until every participant has confirmed (TRAPS 30), and an abort deletes the record. So a
/// participant that finds no record is told "aborted". If the begin is merely late, the leader then refuses it.
public final class TransactionRecords: ShardFeature {
  /// ```
  /// the request that began it | sizes of the items? (array of varint)
  /// ```
  public struct Record: Sendable {
    public var begin: BeginTransaction
    /// Set by the commit.
    var sizes: [UInt32]?
    fileprivate let rowKey: [UInt8]

    fileprivate init(begin: BeginTransaction, sizes: [UInt32]? = nil) {
      self.begin = begin
      self.sizes = sizes
      rowKey = StateRow.record(begin.id)
    }

    public var isCommitted: Bool { sizes != nil }
  }

  private unowned let shard: ShardMachine
  private var records: [TransactionID: Record] = [:]
  private var byToken: [[UInt8]: TransactionID] = [:]
  /// Transactions that every participant has applied. The leader deletes their records in batches.
  public var confirmed: [TransactionID] = []
  /// Begins that this leader has proposed and not applied.
  var proposed: Set<TransactionID> = []
  /// For each coordinator, the highest number of a transaction that this leader has reported as aborted.
  private var abortedThrough: [UInt64: UInt64] = [:]

  init(_ shard: ShardMachine) { self.shard = shard }

  public var count: Int { records.count }

  /// Ascending by id.
  public var all: [Record] { records.values.ordered { $0.begin.id < $1.begin.id } }

  public func state(of id: TransactionID) -> TransactionAnswer {
    guard let record = records[id] else { return .aborted }
    return record.isCommitted ? .committed : .pending
  }

  /// The leader's answer to a participant that holds locks.
  public func report(_ id: TransactionID) -> TransactionAnswer {
    guard !proposed.contains(id) else { return .pending }
    if records[id] == nil { abortedThrough[id.origin] = max(abortedThrough[id.origin] ?? 0, id.sequence) }
    return state(of: id)
  }

  /// False if a participant may have dropped the transaction's locks already.
  public func mayBegin(_ id: TransactionID) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .lateBeginAccepted { return true }
    #endif
    return abortedThrough[id.origin].map { id.sequence > $0 } ?? true
  }

  /// What a request with this token is told because of a record; nil if no record has the token.
  func answer(to token: ClientToken) -> TransactionAnswer? {
    guard let id = byToken[token.text], let record = records[id] else { return nil }
    guard record.begin.token == token else { return .tokenMismatch }
    return record.sizes.map { .repeated(sizes: $0, unconfirmed: id) } ?? .pending
  }

  func stepDown() {
    confirmed = []
    proposed = []
    abortedThrough = [:]
  }

  // MARK: What entries do

  func begin(_ request: BeginTransaction) { keep(Record(begin: request)) }

  func decide(_ decision: DecideTransaction, at moment: EntryMoment) -> TransactionAnswer {
    #if GANTRY_PLANTS
      if Plants.planted == .decisionTakenTwice, records[decision.id] == nil, decision.commits { return .committed }
    #endif
    guard var record = records[decision.id], !record.isCommitted else { return state(of: decision.id) }
    guard decision.commits else {
      remove(decision.id)
      return .aborted
    }
    record.sizes = decision.sizes
    keep(record)
    if let token = record.begin.token { shard.tokens.set(token, .committed(sizes: decision.sizes), at: moment) }
    return .committed
  }

  func remove(_ id: TransactionID) {
    guard let record = records.removeValue(forKey: id) else { return }
    if let token = record.begin.token { byToken[token.text] = nil }
    shard.store.delete(record.rowKey)
  }

  private func keep(_ record: Record) {
    hold(record)
    var writer: ByteWriter = ByteWriter(capacity: 128)
    record.begin.encode(into: &writer)
    writer.optional(record.sizes) { $0.sizes($1) }
    shard.store.put(record.rowKey, writer.bytes)
  }

  private func hold(_ record: Record) {
    shard.store.requireFormat(StoreFormat.transactions)
    records[record.begin.id] = record
    if let token = record.begin.token { byToken[token.text] = record.begin.id }
  }

  static let row: StateRow.Kind? = .transaction

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(value)
    let begin: BeginTransaction = try BeginTransaction(from: &reader)
    hold(Record(begin: begin, sizes: try reader.optional { (input) throws(MalformedBytes) in try input.sizes() }))
  }
}
