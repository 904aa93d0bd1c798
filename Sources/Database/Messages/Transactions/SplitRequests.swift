public import Bytes

// What a transaction asks once a shard of its region splits.

/// Answered with `done` when the shard has a leader that takes transactions. During a drain it gets `wrongShard`, so the
/// coordinator repeats it.
public struct AwaitShard: FeatureRequest {
  public static let tag: UInt8 = 145
  public static let traits: RequestTraits = [.readOnly]

  public init() {}

  public func encode(into writer: inout ByteWriter) {}

  public init(from reader: inout ByteReader) throws(MalformedBytes) {}
}

/// Asks a participant whether the token has committed in one of its ancestors. The answer is `repeated` or `done`.
public struct AskToken: FeatureRequest {
  public static let tag: UInt8 = 146
  public static let traits: RequestTraits = [.readOnly]

  public var token: ClientToken

  public init(_ token: ClientToken) { self.token = token }

  public func encode(into writer: inout ByteWriter) { token.encode(into: &writer) }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { token = try ClientToken(from: &reader) }
}
