public import Bytes

/// What one shard says of one table at a cut.
public struct ShardPart: Sendable {
  public let shard: ShardID
  public let hashes: ClosedRange<UInt64>
  public let table: ArchiveReport.Table
  /// Changes of transactions that were committed, and not yet applied in this shard (TRAPS 43).
  public let decided: [LockedChange]

  public init(shard: ShardID, hashes: ClosedRange<UInt64>, table: ArchiveReport.Table, decided: [LockedChange]) {
    self.shard = shard
    self.hashes = hashes
    self.table = table
    self.decided = decided
  }
}

/// Gives a cut that is not stored yet to another replica of the metadata group. If that one leads next, it stores the cut.
public struct ShareCut: FeatureRequest {
  public static let tag: UInt8 = 85
  public static let traits: RequestTraits = [.readOnly, .forService]

  public var archive: ArchiveID
  /// The cuts that begin up to this time are stored, and can be forgotten.
  public var storedMs: UInt64
  public var fromMs: UInt64
  public var untilMs: UInt64
  public var parts: [ShardPart]

  public init(archive: ArchiveID, storedMs: UInt64, fromMs: UInt64, untilMs: UInt64, parts: [ShardPart]) {
    self.archive = archive
    self.storedMs = storedMs
    self.fromMs = fromMs
    self.untilMs = untilMs
    self.parts = parts
  }

  public func encode(into writer: inout ByteWriter) {
    writer.string(archive.text)
    for time: UInt64 in [storedMs, fromMs, untilMs] { writer.varint(time) }
    writer.array(parts) { output, part in
      output.shard(part.shard)
      output.hashes(part.hashes)
      part.table.encode(into: &output)
      output.array(part.decided) { $1.encode(into: &$0) }
    }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    archive = ArchiveID(try reader.string())
    (storedMs, fromMs, untilMs) = try (reader.varint(), reader.varint(), reader.varint())
    parts = try reader.array { (input) throws(MalformedBytes) in
      try ShardPart(
        shard: input.shard(), hashes: input.hashes(), table: ArchiveReport.Table(from: &input),
        decided: input.array { (inner) throws(MalformedBytes) in try LockedChange(from: &inner) })
    }
  }
}
