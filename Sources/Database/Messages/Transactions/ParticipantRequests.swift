public import Bytes

// Requests to the shards that hold the items of a transaction.

/// Evaluates and applies a transaction whose items all lie in this shard.
public struct WriteTogether: FeatureRequest {
  public static let tag: UInt8 = 70
  public static let traits: RequestTraits = [.stamped, .needsRoom, .changesItems, .takesSteps]

  public var id: TransactionID
  public var token: ClientToken?
  public var actions: [TransactionAction]

  public init(id: TransactionID, token: ClientToken?, actions: [TransactionAction]) {
    self.id = id
    self.token = token
    self.actions = actions
  }

  public var bytesCarried: Int { actions.reduce(0) { $0 + $1.write.bytesCarried } }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.token(token)
    writer.array(actions) { $1.encode(into: &$0) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    token = try reader.token()
    actions = try reader.array { (input) throws(MalformedBytes) in try TransactionAction(from: &input) }
  }
}

/// Evaluates this shard's part of a transaction. If every action passes, the shard locks the items and logs their new images.
public struct PrepareTransaction: FeatureRequest {
  public static let tag: UInt8 = 71
  public static let traits: RequestTraits = [.stamped, .needsRoom, .takesSteps]

  public var id: TransactionID
  /// A hash that the home shard owns.
  public var home: UInt64
  public var actions: [TransactionAction]

  public init(id: TransactionID, home: UInt64, actions: [TransactionAction]) {
    self.id = id
    self.home = home
    self.actions = actions
  }

  public var bytesCarried: Int { actions.reduce(0) { $0 + $1.write.bytesCarried } }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.u64(home)
    writer.array(actions) { $1.encode(into: &$0) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    home = try reader.u64()
    actions = try reader.array { (input) throws(MalformedBytes) in try TransactionAction(from: &input) }
  }
}

/// Writes or drops the prepared images, and releases the locks. A repeat does nothing.
public struct FinishTransaction: FeatureRequest {
  public static let tag: UInt8 = 72
  public static let traits: RequestTraits = [.persistent, .changesItems]

  public var id: TransactionID
  public var commits: Bool

  public init(id: TransactionID, commits: Bool) {
    self.id = id
    self.commits = commits
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.bool(commits)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    commits = try reader.bool()
  }
}

/// Reads items of this shard as of one log entry.
public struct ReadTogether: FeatureRequest {
  public static let tag: UInt8 = 73
  public static let traits: RequestTraits = [.readOnly]

  public var keys: [RowKey]
  /// Whether a ``ValidateRead`` follows.
  public var watches: Bool

  public init(keys: [RowKey], watches: Bool) {
    self.keys = keys
    self.watches = watches
  }

  public func encode(into writer: inout ByteWriter) {
    writer.array(keys) { $0.rowKey($1) }
    writer.bool(watches)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    keys = try reader.array { (input) throws(MalformedBytes) in try input.rowKey() }
    watches = try reader.bool()
  }
}

/// Asks whether watched items are unlocked and have not changed since they were read (TRAPS 35).
public struct ValidateRead: FeatureRequest {
  public static let tag: UInt8 = 74
  public static let traits: RequestTraits = [.readOnly]

  public var keys: [RowKey]
  /// The log index as of which they were read.
  public var index: UInt64

  public init(keys: [RowKey], index: UInt64) {
    self.keys = keys
    self.index = index
  }

  public func encode(into writer: inout ByteWriter) {
    writer.array(keys) { $0.rowKey($1) }
    writer.varint(index)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    keys = try reader.array { (input) throws(MalformedBytes) in try input.rowKey() }
    index = try reader.varint()
  }
}

extension FeatureRequests {
  static let transactions: [any FeatureRequest.Type] = [
    BeginTransaction.self, DecideTransaction.self, AskDecision.self, ConfirmTransaction.self, ClaimToken.self,
    ReleaseToken.self, WriteTogether.self, PrepareTransaction.self, FinishTransaction.self, ReadTogether.self,
    ValidateRead.self, AwaitShard.self, AskToken.self,
  ]
}
