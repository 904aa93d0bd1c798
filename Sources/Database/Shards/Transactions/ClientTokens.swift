import Bytes
public import Messages
public import Raft
import Store

/// The client tokens that this shard remembers. They are rows, because ten minutes of them need not fit into memory.
///
/// A token's age is a log index: the leader says by an entry up to which index tokens have expired (TRAPS 33). Rows are
/// written into the current generation. The previous generation is removed as a whole once all its tokens have expired.
///
/// ```
/// key:   reserved table (u32) | generation (u32) | token
/// value: digest (u64) | log index (varint) | committed (bool) | sizes (array of varint), or the claiming transaction?
/// ```
public final class ClientTokens: ShardFeature {
  enum State: Equatable {
    /// The transaction runs in another shard, which knows whether it committed. Nil once several attempts have claimed it.
    case claimed(by: TransactionID?)
    case committed(sizes: [UInt32])
  }

  private struct Row {
    var digest: UInt64
    var index: LogIndex
    var state: State
  }

  private unowned let shard: ShardMachine
  private var generation: UInt32 = 1
  /// The entry that began the current generation.
  private var generationStart: LogIndex = 0
  /// The generations that have rows, ascending: at most the previous and the current one.
  private(set) var filled: [UInt32] = []
  public private(set) var expiredThrough: LogIndex = 0
  /// Tokens in entries that this leader has proposed.
  private var proposed: [[UInt8]: LogIndex] = [:]

  init(_ shard: ShardMachine) { self.shard = shard }

  public var isEmpty: Bool { filled.isEmpty }

  /// What a request with this token is told instead of being carried out; nil if it may go on.
  func answer(to token: ClientToken) throws -> TransactionAnswer? { answer(to: token, try find(token)) }

  private func answer(to token: ClientToken, _ row: Row?) -> TransactionAnswer? {
    if let answer = shard.transactions.answer(to: token) { return answer }
    guard let row else { return nil }
    // Both children inherit a claim, but it is released only at the token's home.
    if case .claimed = row.state, shard.splitting.parent != nil, shard.range?.contains(token.hash) == false {
      return nil
    }
    guard row.digest == token.digest else { return .tokenMismatch }
    guard case .committed(let sizes) = row.state else { return nil }
    return .repeated(sizes: sizes, unconfirmed: nil)
  }

  // MARK: As a leader

  /// The answer to ``AskToken``. The token's home judges a request with other parameters.
  public func commit(of token: ClientToken) -> Answer {
    guard shard.damage == nil else { return .refused(.notLeader(leader: nil)) }
    guard !shard.isClosed else { return .refused(.wrongShard) }
    do {
      guard let row = try find(token), row.digest == token.digest, case .committed(let sizes) = row.state else {
        return TransactionAnswer.done.encoded
      }
      return TransactionAnswer.repeated(sizes: sizes, unconfirmed: nil).encoded
    } catch {
      return .refused(shard.unreadable(error))
    }
  }

  func isProposed(_ token: ClientToken) -> Bool { proposed[token.text] != nil }

  func propose(_ token: ClientToken?, at index: LogIndex) {
    if let token { proposed[token.text] = index }
  }

  func applied(_ token: ClientToken, at moment: EntryMoment) {
    if proposed[token.text] == moment.position.index { proposed[token.text] = nil }
  }

  func stepDown() { proposed = [:] }

  // MARK: What entries do

  func set(_ token: ClientToken, _ state: State, at moment: EntryMoment) {
    put(token, Row(digest: token.digest, index: moment.position.index, state: state))
  }

  func claim(_ token: ClientToken, for id: TransactionID, at moment: EntryMoment) throws -> TransactionAnswer {
    let old: Row? = try find(token)
    if let answer = answer(to: token, old) { return answer }
    set(token, .claimed(by: old == nil ? id : nil), at: moment)
    return .done
  }

  /// A claim that another attempt shares stays: that attempt may have committed.
  func release(_ token: ClientToken, of id: TransactionID) throws {
    guard try find(token)?.state == .claimed(by: id) else { return }
    for generation in filled { shard.store.delete(Self.key(token, generation)) }
  }

  /// Returns rows that can be removed now.
  func expire(through index: LogIndex, at moment: EntryMoment) -> RowRange? {
    defer { keep() }
    expiredThrough = max(expiredThrough, index)
    guard expiredThrough >= generationStart else { return nil }
    let previous: UInt32 = generation - 1
    generation += 1
    generationStart = moment.position.index
    return filled.first == previous ? .tokens(of: filled.removeFirst()) : nil
  }

  // MARK: Rows

  private static func key(_ token: ClientToken, _ generation: UInt32) -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 8 + token.text.count)
    writer.table(.clientTokens)
    writer.u32(generation)
    writer.raw(token.text)
    return writer.bytes
  }

  /// Nil for a token that is unknown or has expired.
  private func find(_ token: ClientToken) throws -> Row? {
    for generation in filled.reversed() {
      guard let value = try shard.store.get(Self.key(token, generation)) else { continue }
      var reader: ByteReader = ByteReader(value)
      let (digest, index): (UInt64, LogIndex) = (try reader.u64(), try reader.varint())
      guard index > expiredThrough else { return nil }
      if try reader.bool() { return Row(digest: digest, index: index, state: .committed(sizes: try reader.sizes())) }
      let id: TransactionID? = try reader.optional { (input) throws(MalformedBytes) in try TransactionID(from: &input) }
      return Row(digest: digest, index: index, state: .claimed(by: id))
    }
    return nil
  }

  private func put(_ token: ClientToken, _ row: Row) {
    var writer: ByteWriter = ByteWriter(capacity: 40)
    writer.u64(row.digest)
    writer.varint(row.index)
    switch row.state {
    case .committed(let sizes):
      writer.bool(true)
      writer.sizes(sizes)
    case .claimed(let id):
      writer.bool(false)
      writer.optional(id) { $1.encode(into: &$0) }
    }
    shard.store.put(Self.key(token, generation), writer.bytes)
    guard filled.last != generation else { return }
    filled.append(generation)
    keep()
  }

  static let row: StateRow.Kind? = .tokens

  /// ```
  /// generation (u32) | its first entry (varint) | expired through (varint) | generations with rows (array of u32)
  /// ```
  private func keep() {
    var writer: ByteWriter = ByteWriter()
    writer.u32(generation)
    writer.varint(generationStart)
    writer.varint(expiredThrough)
    writer.array(filled) { $0.u32($1) }
    shard.store.requireFormat(StoreFormat.transactions)
    shard.store.put(StateRow.key(.tokens, .shardState).bytes, writer.bytes)
  }

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(value)
    generation = try reader.u32()
    generationStart = try reader.varint()
    expiredThrough = try reader.varint()
    filled = try reader.array { (input) throws(MalformedBytes) in try input.u32() }
    shard.store.requireFormat(StoreFormat.transactions)
  }
}

extension RowRange {
  static func tokens(of generation: UInt32) -> RowRange { .part(generation, of: .clientTokens) }
}
