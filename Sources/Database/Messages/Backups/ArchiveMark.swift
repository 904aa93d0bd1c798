public import Bytes

/// Asks a node for its ``ArchiveMark``. No replica takes part.
public struct AskArchiveMark: FeatureRequest {
  public static let tag: UInt8 = 161
  public static let traits: RequestTraits = [.readOnly, .forService]

  public init() {}

  public func encode(into writer: inout ByteWriter) {}

  public init(from reader: inout ByteReader) {}
}

/// A hash that changes when a node restarts, or any of its replicas applies a change to an archived table.
public struct ArchiveMark: FeatureAnswer, Equatable {
  private let value: UInt64

  public init(value: UInt64) { self.value = value }

  public func encode(into writer: inout ByteWriter) { writer.u64(value) }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { value = try reader.u64() }
}
