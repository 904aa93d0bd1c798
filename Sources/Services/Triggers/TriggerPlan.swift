/// What Lambda calls an event source mapping, together with its function.
public struct TriggerPlan: Sendable {
  public enum Target: Sendable {
    /// Started for each batch.
    case command([String])
    /// Stays running, and fetches batches from Lambda's runtime API.
    case runtime([String])
    /// Takes Lambda's Invoke call.
    case url(String)
  }

  public var table: String
  public var name: String
  public var target: Target
  /// For runtimes that read it from `_HANDLER`.
  public var handler: String?
  /// Holds the function's access key. Nil: it inherits the trigger's variables.
  var keyFile: String?
  /// The folder of checkpoints and failed batches.
  public var state: String
  /// For retrying failed batches: a new folder would have none, and that would look like success.
  public var needsState: Bool = false
  /// Counts only at the first start.
  public var startsAtLatest: Bool = false
  public var batchSize = TriggerTuning.batchSize.standard
  public var batchWindowMs = TriggerTuning.batchWindowSeconds.standard * 1_000
  public var timeoutMs = TriggerTuning.timeoutSeconds.standard * 1_000
  public var concurrency = TriggerTuning.concurrency.standard
  /// Nil: no limit.
  public var retriesMax: Int?
  /// Nil: no limit.
  public var recordAgeMsMax: Int?
  /// After so many calls with one batch, the trigger ends with an error.
  package var callsMax = Int.max
  public var bisects: Bool = false
  public var readsItemFailures: Bool = false

  public init(table: String, name: String, target: Target, state: String) {
    self.table = table
    self.name = name
    self.target = target
    self.state = state
    // A second call at the same time crashes AWS's runtime interface emulator.
    if case .url = target { concurrency = 1 }
  }

  func functionARN(in region: String) -> String { "arn:aws:lambda:\(region):000000000000:function:\(name)" }
}

/// The numbers that the command's options and a topology's keys share.
package enum TriggerTuning {
  package static let batchSize = (standard: 100, range: 1...10_000)
  package static let batchWindowSeconds = (standard: 0, range: 0...300)
  package static let timeoutSeconds = (standard: 30, range: 1...900)
  package static let concurrency = (standard: 8, range: 1...100)
  package static let retries = 0...10_000
  package static let recordAgeSeconds = 1...604_800
}

enum TriggerLimits {
  /// Lambda's bound of an event, and of an answer.
  static let payloadBytesMax: Int = 6 << 20
  static let errorBytesMax: Int = 8 << 10
  /// Until a runtime asks for its event.
  static let runtimeStartMsMax: Int = 60_000
  /// How long DynamoDB keeps a stream record.
  static let retentionMs = 86_400_000
  /// The precision of a checkpoint's time. The checkpoint of a shard without records is written so often.
  static let checkpointStepMs = 60_000
  static let firstRetryMs: Int = 100
  static let retryMsMax: Int = 30_000
}

/// Why a trigger cannot start or go on.
struct TriggerError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
