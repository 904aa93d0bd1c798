public import Bytes

// Requests to the home shard of a transaction, which holds its record and its token.

/// Creates the record of a transaction over several shards.
public struct BeginTransaction: FeatureRequest {
  public static let tag: UInt8 = 64
  public static let traits: RequestTraits = [.stamped, .needsRoom]

  public var id: TransactionID
  public var token: ClientToken?
  /// The hash of one item for each participating shard.
  public var participants: [UInt64]
  /// The home shard aborts the transaction if it is undecided for this long.
  public var patienceMs: UInt64

  public init(id: TransactionID, token: ClientToken?, participants: [UInt64], patienceMs: UInt64) {
    self.id = id
    self.token = token
    self.participants = participants
    self.patienceMs = patienceMs
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.token(token)
    writer.array(participants) { $0.u64($1) }
    writer.varint(patienceMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    token = try reader.token()
    participants = try reader.array { (input) throws(MalformedBytes) in try input.u64() }
    patienceMs = try reader.varint()
  }
}

/// Commits or aborts a pending transaction. The answer says which decision holds: the first one wins.
public struct DecideTransaction: FeatureRequest {
  public static let tag: UInt8 = 65
  public static let traits: RequestTraits = [.stamped, .persistent]

  public var id: TransactionID
  public var commits: Bool
  /// The sizes of the items, for the capacity that a repeat reports.
  public var sizes: [UInt32]

  public init(id: TransactionID, commits: Bool, sizes: [UInt32]) {
    self.id = id
    self.commits = commits
    self.sizes = sizes
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    writer.bool(commits)
    writer.sizes(sizes)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    commits = try reader.bool()
    sizes = try reader.sizes()
  }
}

/// Asks for the state of a transaction. A participant sends it when a lock has become old.
public struct AskDecision: FeatureRequest {
  public static let tag: UInt8 = 66
  public static let traits: RequestTraits = [.readOnly]

  public var id: TransactionID

  public init(id: TransactionID) {
    self.id = id
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
  }
}

/// Reports that every participant has applied a committed transaction, so that its record may be deleted.
public struct ConfirmTransaction: FeatureRequest {
  public static let tag: UInt8 = 67
  public static let traits: RequestTraits = []

  public var id: TransactionID

  public init(id: TransactionID) {
    self.id = id
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
  }
}

/// Binds a token to its request, for a transaction whose items all lie in one other shard.
public struct ClaimToken: FeatureRequest {
  public static let tag: UInt8 = 68
  public static let traits: RequestTraits = [.stamped, .needsRoom]

  public var id: TransactionID
  public var token: ClientToken

  public init(id: TransactionID, token: ClientToken) {
    self.id = id
    self.token = token
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    token.encode(into: &writer)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    token = try ClientToken(from: &reader)
  }
}

/// Withdraws the claim of an attempt that was cancelled: only success is remembered by token (TRAPS 37).
public struct ReleaseToken: FeatureRequest {
  public static let tag: UInt8 = 69
  public static let traits: RequestTraits = [.stamped, .needsRoom]

  public var id: TransactionID
  public var token: ClientToken

  public init(id: TransactionID, token: ClientToken) {
    self.id = id
    self.token = token
  }

  public func encode(into writer: inout ByteWriter) {
    id.encode(into: &writer)
    token.encode(into: &writer)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = try TransactionID(from: &reader)
    token = try ClientToken(from: &reader)
  }
}
