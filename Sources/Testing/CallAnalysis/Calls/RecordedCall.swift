/// How a call ended, as far as the application can know.
enum CallEnding: Sendable {
  case done
  /// It had no effect, and sending it again would not help: a false condition, a wrong request.
  case refused
  /// It had no effect, and may succeed later: throttling, a conflict.
  case deferred
  /// It may have taken effect: no answer, or a server error.
  case unknown

  var isFailure: Bool { self == .deferred || self == .unknown }
}

/// An item or a range that a call uses. Keys are digests.
struct ItemUse: Sendable {
  var table: UsedTable
  /// Nil for a range, and where the table's keys are unknown.
  var item: Int?
  var partition: Int?
  /// The place of the partition among the shards.
  var hash: UInt64?
  /// The partition key, only if the user asked for keys.
  var key: String?
}

/// What the detectors know of a call. It holds no item values.
struct RecordedCall: Sendable {
  var operation: String
  var kind: CallKind
  var fromSeconds: Double
  var toSeconds: Double
  var ending: CallEnding
  var units: Double
  var uses: [ItemUse]
  /// The endpoint could not tell which items it uses.
  var isOpaque: Bool = false
  /// The most that global indexes took of a write's `units`. They have partitions of their own.
  var globalIndexUnits: Double = 0
  var instance = 1
  var error: String?
  var hasFailedCondition = false
  /// The `error` of each rule that changed the answer.
  var injected: [String] = []

  /// Equal for calls that ask the same, whatever their tokens.
  var request: Int = 0
  var likeness = CallLikeness()
  /// Equal for the attempts of one call of an SDK.
  var invocation: Int?
  var isMarkedAsRetry: Bool = false
  /// It may come from boto3's `batch_writer`, which sends unprocessed items again at once.
  var isOfBatchWriter: Bool = false
  var token: Int?
  /// How a second application would change the item again, which item, and which attributes.
  var accumulation: (form: String, use: ItemUse, names: [String])?
  /// Of that change.
  var protection: RepeatProtection = .certain

  var unprocessed: [ItemUse] = []
  /// The `request` of a batch of just the unprocessed items.
  var remainder: Int?

  /// The start key or shard iterator of the request. For `GetShardIterator`, the shard.
  var position: Int?
  /// The one that the answer gave.
  var nextPosition: Int?
  var hasLimit: Bool = false
  var isEmptyStreamRead: Bool = false
  var startsAtLatest = false
  /// The ``ItemAccess/item`` of each record in the answer.
  var streamedItems: [Int] = []
  var queryInstead: String?
}
