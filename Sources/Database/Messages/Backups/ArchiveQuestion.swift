public import Bytes

/// What a question about an archive waits for. The raw values are sent.
public enum ArchiveWait: UInt8, Sendable {
  case nothing = 1
  /// A cut that is newer than the question.
  case cut = 2
  /// The same cut, in the object store.
  case stored = 3
  /// A checkpoint of all tables with recovery that is newer than the question. Protocol 18 lacks it.
  case checkpoint = 4
}

/// The times to which a table can be restored, in milliseconds since 1970. Its retention may make the period shorter.
public struct ArchivePeriod: Equatable, Sendable {
  public var earliestMs: UInt64
  public var latestMs: UInt64
  /// Not sent. The coordinator gave up waiting, so acknowledged writes may be newer than `latestMs`.
  public var isBehind: Bool = false

  public init(earliestMs: UInt64, latestMs: UInt64) {
    self.earliestMs = earliestMs
    self.latestMs = latestMs
  }
}

/// Asks the leader of the metadata group for a table's period. The answer is an ``ArchiveAnswer``.
public struct ArchiveQuestion: FeatureRequest {
  public static let tag: UInt8 = 83
  public static let traits: RequestTraits = [.readOnly, .forService]

  public var table: TableID
  public var wait: ArchiveWait
  /// When the question was first asked, as an earlier answer said; nil: now.
  public var askedAtMs: UInt64?

  public init(table: TableID, wait: ArchiveWait) {
    self.table = table
    self.wait = wait
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.u8(wait.rawValue)
    writer.optional(askedAtMs) { $0.varint($1) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    guard let wait: ArchiveWait = ArchiveWait(rawValue: try reader.u8()) else {
      throw MalformedBytes("an unknown question about an archive")
    }
    self.wait = wait
    askedAtMs = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
  }
}

/// A node answers before the coordinator takes it for silent, even if the wait is not over.
public struct ArchiveAnswer: FeatureAnswer, Sendable {
  /// Nil if nothing can be restored.
  public var period: ArchivePeriod?
  public var isWaiting: Bool
  public var askedAtMs: UInt64?

  public init(period: ArchivePeriod?, isWaiting: Bool, askedAtMs: UInt64?) {
    self.period = period
    self.isWaiting = isWaiting
    self.askedAtMs = askedAtMs
  }

  public func encode(into writer: inout ByteWriter) {
    writer.optional(period) {
      $0.varint($1.earliestMs)
      $0.varint($1.latestMs)
    }
    writer.bool(isWaiting)
    writer.optional(askedAtMs) { $0.varint($1) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    period = try reader.optional { (input) throws(MalformedBytes) in
      try ArchivePeriod(earliestMs: input.varint(), latestMs: input.varint())
    }
    isWaiting = try reader.bool()
    askedAtMs = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
  }
}
