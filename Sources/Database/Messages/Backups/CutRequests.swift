public import Bytes

// What the leader of the metadata group asks the leaders of shards, to make a cut (TRAPS 42).

extension FeatureRequests {
  static let backups: [any FeatureRequest.Type] = [
    ProbeArchives.self, BeginCut.self, EndCut.self, ArchiveQuestion.self, DropKeepingStreams.self, ShareCut.self,
    ProbeParent.self, AskArchiveMark.self,
  ]
}

/// What the catalog wants of a shard for one table.
///
/// ```
/// table (u32) | archive (string) | number (varint) | duty (u8)
/// ```
public struct ArchiveOrder: Equatable, Sendable {
  public var table: TableID
  public var id: ArchiveID
  public var number: UInt64
  public var duty: ArchiveDuty

  public init(table: TableID, id: ArchiveID, number: UInt64, duty: ArchiveDuty) {
    self.table = table
    self.id = id
    self.number = number
    self.duty = duty
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.string(id.text)
    writer.varint(number)
    writer.u8(duty.rawValue)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(
      table: reader.table(), id: ArchiveID(reader.string()), number: reader.varint(), duty: ArchiveDuty(from: &reader))
  }
}

/// Tells a shard what to archive, and asks how far it is. The answer is an ``ArchiveReport`` without transactions.
public struct ProbeArchives: FeatureRequest {
  public static let tag: UInt8 = 80
  public static let traits: RequestTraits = [.readOnly, .forService]

  /// Changes up to `wantedThrough` are to be stored now.
  public var orders: [(order: ArchiveOrder, wantedThrough: UInt64)]

  public init(orders: [(order: ArchiveOrder, wantedThrough: UInt64)]) { self.orders = orders }

  public func encode(into writer: inout ByteWriter) {
    writer.array(orders) {
      $1.order.encode(into: &$0)
      $0.varint($1.wantedThrough)
    }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    orders = try reader.array { (input) throws(MalformedBytes) in try (ArchiveOrder(from: &input), input.varint()) }
  }
}

/// Makes a leader note the end of its log, and hold back transactions and writes to these tables. The answer is an ``EndCut``.
public struct BeginCut: FeatureRequest {
  public static let tag: UInt8 = 81
  public static let traits: RequestTraits = [.readOnly, .forService]

  public var tables: [TableID]
  /// After this time the leader goes on, and the cut is void.
  public var patienceMs: UInt64

  public init(tables: [TableID], patienceMs: UInt64) {
    self.tables = tables
    self.patienceMs = patienceMs
  }

  public func encode(into writer: inout ByteWriter) {
    writer.array(tables) { $0.table($1) }
    writer.varint(patienceMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    tables = try reader.array { (input) throws(MalformedBytes) in try input.table() }
    patienceMs = try reader.varint()
  }
}

/// Lets a leader go on. The answer is the ``ArchiveReport`` as of the noted entry, or `notYet` if the cut is void.
public struct EndCut: FeatureRequest {
  public static let tag: UInt8 = 82
  public static let traits: RequestTraits = [.readOnly, .forService]

  /// Names one pause. A delayed ``BeginCut`` starts another one, which must not pass for it.
  public var pause: UInt64

  public init(pause: UInt64) { self.pause = pause }

  public func encode(into writer: inout ByteWriter) { writer.u64(pause) }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { pause = try reader.u64() }
}

extension EndCut: FeatureAnswer {}
