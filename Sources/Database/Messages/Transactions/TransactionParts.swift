public import Bytes

/// Names one attempt at a transaction. A repeat by the client, or by the coordinator after an abort, is another attempt.
public struct TransactionID: Hashable, Comparable, Sendable {
  /// One coordinator for one life, as in ``OperationStamp``.
  public var origin: UInt64
  public var sequence: UInt64

  public init(origin: UInt64, sequence: UInt64) {
    self.origin = origin
    self.sequence = sequence
  }

  public static func < (left: TransactionID, right: TransactionID) -> Bool {
    (left.origin, left.sequence) < (right.origin, right.sequence)
  }

  public func encode(into writer: inout ByteWriter) {
    writer.u64(origin)
    writer.u64(sequence)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    origin = try reader.u64()
    sequence = try reader.u64()
  }
}

/// A `ClientRequestToken`, with a digest of the request that it came with.
public struct ClientToken: Equatable, Sendable {
  public var text: [UInt8]
  /// Equal for requests with equal parameters.
  public var digest: UInt64

  public init(text: [UInt8], digest: UInt64) {
    self.text = text
    self.digest = digest
  }

  /// The place in the hash space that picks the token's home shard.
  public var hash: UInt64 { Hash64.hash(text) }

  public func encode(into writer: inout ByteWriter) {
    writer.blob(text)
    writer.u64(digest)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    text = try reader.blob()
    digest = try reader.u64()
  }
}

/// One action of `TransactWriteItems`.
public struct TransactionAction: Sendable {
  public var write: ItemWrite
  /// True for a `ConditionCheck`: the condition counts, and the item stays as it is.
  public private(set) var onlyChecks: Bool

  public init(_ write: ItemWrite) {
    self.write = write
    onlyChecks = false
  }

  /// A `ConditionCheck` with the key and condition of `write`. Its action is ignored.
  public init(checking write: ItemWrite) {
    self.write = write
    self.write.action = .delete
    onlyChecks = true
  }

  func encode(into writer: inout ByteWriter) {
    write.encode(into: &writer)
    writer.bool(onlyChecks)
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    write = try ItemWrite(from: &reader)
    onlyChecks = try reader.bool()
  }

  /// What the action counts towards ``TransactionLimits/bytesMax``. The old item counts only if the action depends on it.
  public func bytes(_ finding: ItemFinding) -> Int {
    switch finding {
    case .passed(let answer): Int(max(answer.newBytes, write.readsItem ? answer.oldBytes : 0))
    case .conditionFailed(_, let oldBytes): Int(oldBytes)
    case .conflict, .invalid: 0
    }
  }
}

public enum TransactionLimits {
  public static let itemsMax: Int = 100
  /// The sum of the sizes of a transaction's items.
  public static let bytesMax: Int = 4 << 20
  /// DynamoDB's text for a transaction beyond ``bytesMax``.
  public static let tooLarge: String = "Transaction request cannot be larger than 4 MB"
}

extension ByteWriter {
  public mutating func token(_ token: ClientToken?) { optional(token) { $1.encode(into: &$0) } }

  /// Sizes of items in bytes.
  public mutating func sizes(_ sizes: [UInt32]) { array(sizes) { $0.varint(UInt64($1)) } }
}

extension ByteReader {
  public mutating func token() throws(MalformedBytes) -> ClientToken? {
    try optional { (input) throws(MalformedBytes) in try ClientToken(from: &input) }
  }

  public mutating func sizes() throws(MalformedBytes) -> [UInt32] {
    try array { (input) throws(MalformedBytes) in UInt32(truncatingIfNeeded: try input.varint()) }
  }
}
