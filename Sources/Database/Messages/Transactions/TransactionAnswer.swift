import Bytes
public import Items

/// What a shard found for one item of a transaction.
public enum ItemFinding: Equatable, Sendable {
  /// Nothing about this item stops the transaction. Images that were asked for are missing if the transaction was
  /// cancelled, if they exceed 4 MB in one shard, or if the first answer was lost.
  case passed(WriteAnswer)
  /// `old` is present if it was asked for and the item exists.
  case conditionFailed(old: EncodedItem?, oldBytes: UInt32)
  /// Another transaction has locked the item, or the item changed while it was read.
  case conflict
  /// The action cannot be applied to the item. The text is DynamoDB's own.
  case invalid(String)

  /// An item that was only read, and stands in nobody's way.
  public static let unchanged: ItemFinding = .passed(WriteAnswer(oldBytes: 0, newBytes: 0))

  /// Nil unless the item passed.
  public var answer: WriteAnswer? {
    if case .passed(let answer) = self { answer } else { nil }
  }

  fileprivate func encode(into writer: inout ByteWriter) {
    let plain: Answer =
      switch self {
      case .passed(let answer): .written(answer)
      case .conditionFailed(let old, let oldBytes): .conditionFailed(old: old, oldBytes: oldBytes)
      case .conflict: .refused(.conflict)
      case .invalid(let text): .refused(.invalid(text))
      }
    plain.encode(into: &writer)
  }

  /// The finding that corresponds to the answer of a single write; nil if the answer is not about the item.
  public init?(_ answer: Answer) {
    switch answer {
    case .written(let answer): self = .passed(answer)
    case .conditionFailed(let old, let oldBytes): self = .conditionFailed(old: old, oldBytes: oldBytes)
    case .refused(.conflict): self = .conflict
    case .refused(.invalid(let text)): self = .invalid(text)
    default: return nil
    }
  }
}

/// The answer to any request about a transaction. It travels in ``Answer/feature(_:)``.
public enum TransactionAnswer: Equatable, Sendable {
  case done
  /// One for each action or key, in order. The request took effect only if all of them passed.
  case findings([ItemFinding])
  case items([EncodedItem?], index: UInt64)
  /// The transaction, or another attempt with its token, is not decided yet.
  case pending
  case committed
  case aborted
  /// The token belongs to a request with other parameters.
  case tokenMismatch
  /// An earlier attempt with this token has committed. `unconfirmed` names it while a participant may not have applied it.
  case repeated(sizes: [UInt32], unconfirmed: TransactionID?)
  /// The shard is about to split, and takes no new lock or record (TRAPS 57).
  case draining

  /// Stored with the remembered operations.
  private enum Tag: UInt8 {
    case done = 1
    case findings, items, pending, committed, aborted, tokenMismatch, repeated, draining
  }

  // Every replica makes these answers in each transaction that commits.
  private static let encodedDone: Answer = done.encode()
  private static let encodedCommitted: Answer = committed.encode()

  public var encoded: Answer {
    switch self {
    case .done: Self.encodedDone
    case .committed: Self.encodedCommitted
    default: encode()
    }
  }

  private func encode() -> Answer {
    var writer: ByteWriter = ByteWriter(capacity: 32)
    switch self {
    case .done: writer.u8(Tag.done.rawValue)
    case .pending: writer.u8(Tag.pending.rawValue)
    case .committed: writer.u8(Tag.committed.rawValue)
    case .draining: writer.u8(Tag.draining.rawValue)
    case .aborted: writer.u8(Tag.aborted.rawValue)
    case .tokenMismatch: writer.u8(Tag.tokenMismatch.rawValue)
    case .findings(let findings):
      writer.u8(Tag.findings.rawValue)
      writer.array(findings) { $1.encode(into: &$0) }
    case .items(let items, let index):
      writer.u8(Tag.items.rawValue)
      writer.array(items) { writer, item in writer.optional(item) { $0.item($1) } }
      writer.varint(index)
    case .repeated(let sizes, let unconfirmed):
      writer.u8(Tag.repeated.rawValue)
      writer.sizes(sizes)
      writer.optional(unconfirmed) { $1.encode(into: &$0) }
    }
    return .feature(writer.bytes)
  }

  /// Nil for a refusal, and for an answer that cannot be read.
  public init?(_ answer: Answer) {
    guard case .feature(let bytes) = answer else { return nil }
    var reader: ByteReader = ByteReader(bytes)
    guard let decoded = try? Self.read(&reader), reader.isAtEnd else { return nil }
    self = decoded
  }

  private static func read(_ reader: inout ByteReader) throws(MalformedBytes) -> TransactionAnswer {
    switch Tag(rawValue: try reader.u8()) {
    case .done: return .done
    case .pending: return .pending
    case .committed: return .committed
    case .draining: return .draining
    case .aborted: return .aborted
    case .tokenMismatch: return .tokenMismatch
    case .findings:
      return .findings(
        try reader.array { (input) throws(MalformedBytes) in
          guard let finding = ItemFinding(try Answer(from: &input)) else { throw MalformedBytes("an unknown finding") }
          return finding
        })
    case .items:
      let items: [EncodedItem?] = try reader.array { (input) throws(MalformedBytes) in
        try input.optional { (input) throws(MalformedBytes) in try input.item() }
      }
      return .items(items, index: try reader.varint())
    case .repeated:
      let sizes: [UInt32] = try reader.sizes()
      let id: TransactionID? = try reader.optional { (input) throws(MalformedBytes) in try TransactionID(from: &input) }
      return .repeated(sizes: sizes, unconfirmed: id)
    case nil: throw MalformedBytes("an unknown answer about a transaction")
    }
  }
}

extension WriteAnswer {
  /// The size by which capacity is counted.
  public var largerBytes: UInt32 { max(oldBytes, newBytes) }

  public var withoutImages: WriteAnswer { WriteAnswer(oldBytes: oldBytes, newBytes: newBytes) }
}
