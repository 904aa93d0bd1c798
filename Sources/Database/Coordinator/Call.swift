public import Catalog
public import Items
public import Messages

/// What the edge asks of the coordinator. One call becomes one request to a shard leader, or several for a scan.
///
/// Large cases are indirect, so that calls are cheap to copy.
public enum Call: Sendable {
  indirect case write(ItemWrite)
  /// With `wanted`, the outcome may be ``CallOutcome/itemPart(_:wholeBytes:)``.
  case get(RowKey, consistent: Bool, wanted: WantedAttributes? = nil)
  /// Within one partition, so within one shard.
  indirect case query(RangeRead)
  /// Any range of one table: walks the shards in the order of the hash space until the page is full.
  indirect case scan(RangeRead)
  /// Of one shard of the table.
  indirect case stream(StreamRead, ShardID)
  /// How much one shard holds of these tables and indexes.
  case sizes([TableID], ShardID)
  /// Answered when every shard serves the table. `uniqueID` is 16 random bytes.
  indirect case createTable(TableDefinition, createdAtMs: UInt64, uniqueID: [UInt8])
  /// Answered when every shard has followed.
  indirect case alterTable(TableAlteration)
  /// Answered when every shard dropped the table and its name is free.
  case deleteTable(name: String)
  /// Afterwards ``Coordinator/catalog`` shows the outcome.
  indirect case putRecords(RecordChange)
  /// Afterwards ``Coordinator/catalog`` shows the outcome.
  indirect case changeBackups(BackupChange)
  /// Fetches the newest catalog from the metadata group; afterwards ``Coordinator/catalog`` is at least that new.
  case refreshCatalog
  indirect case procedure(any Procedure)
  /// One request of a procedure.
  indirect case step(ProcedureStep)
  /// A write or a step that its caller has numbered.
  indirect case numbered(Call, as: CallerNumber)
}

public enum CallOutcome: Sendable {
  case written(WriteAnswer)
  /// `old` is present where it was asked for and the item existed.
  case conditionFailed(old: EncodedItem?, oldBytes: UInt32)
  case item(EncodedItem?)
  /// The wanted attributes of an item, and the size of all of it by DynamoDB's rules.
  indirect case itemPart(EncodedItem, wholeBytes: Int)
  indirect case page(RangePage)
  indirect case stream(StreamPage)
  /// Empty if the shard has not counted yet.
  case sizes([TableSize])
  indirect case catalog(CatalogOutcome)
  case refreshed
  indirect case step(Answer, by: NodeInTerm)
  indirect case transaction(TransactionOutcome)
  /// Nil if nothing can be restored (``AskArchive``).
  indirect case archive(ArchivePeriod?)
  /// The end of ``AwaitCheckpoint``.
  indirect case checkpoint(ArchiveAnswer)
  case failed(CallFailure)
}

/// What a get has found.
public struct FetchedItem {
  /// Perhaps only the wanted attributes; nil if there is no such item.
  public let item: EncodedItem?
  private let wholeBytes: Int?

  /// Nil for the outcome of another call, and for a failure.
  public init?(_ outcome: CallOutcome) {
    switch outcome {
    case .item(let whole):
      item = whole
      wholeBytes = nil
    case .itemPart(let part, let bytes):
      item = part
      wholeBytes = bytes
    default: return nil
    }
  }

  /// Of the whole item, by DynamoDB's rules. It may take a walk over the item.
  public var sizeBytes: Int { wholeBytes ?? item?.sizeBytes ?? 0 }
}

public enum CallFailure: Equatable, Sendable {
  /// The table id is not served any more: refresh the catalog, look the name up again, retry once if the id changed.
  case unknownTable
  /// DynamoDB's own text for a `ValidationException`.
  case invalid(String)
  /// The write may or may not have taken effect: `InternalServerError`.
  case outcomeUnknown
  /// A queue is full; the call had no effect.
  case overloaded
  /// A capacity limit, an error rule or a full disk refused the call, as the text says; the call had no effect.
  case throttled(String)
  /// No leader answered in time; the call had no effect. The text says what was waited for.
  case unavailable(String)
  /// A replica could not serve; the call had no effect.
  case failed(String)
  /// A transaction has locked the item; the write had no effect.
  case conflict
  /// Another region is writing the item of a strong table; the write had no effect.
  case replicatedWriteConflict
  /// The call names a shard that has split, and had no effect. ``Coordinator/catalog`` has the children. A read of a stream
  /// fails so only once the shard is retired.
  case shardClosed

  static func noLeader(of shard: ShardID) -> CallFailure {
    let group: String = shard == .metadata ? "the metadata group" : "shard \(shard.rawValue)"
    return .unavailable("No leader of \(group) answered in time.")
  }
}
