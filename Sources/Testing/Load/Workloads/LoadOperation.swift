public import History
internal import ReportKit

/// One request, ready to be sent.
public struct WireCall: Sendable, Equatable {
  /// What the service is asked to do: `PutItem` of the DynamoDB API, or the path of a gRPC method.
  public var method: String
  /// The JSON, or the message of a gRPC method.
  public var body: [UInt8]
  /// What the call does to a key, where a history can tell it.
  public var history: HistoryCall?
  /// Whether `ConditionalCheckFailedException` is an answer like any other: the workload does not know what it will be.
  public var mayFailCondition: Bool
  /// Nil unless the call is a transaction.
  var transaction: TransactionCall?
  /// Refusals that a pattern expects.
  var expected: ItemRefusals = []
  /// Of the pattern's operations, of 1. Further conflicts are errors, although they are expected.
  var conflictShareMax = 1.0
  /// Of its operation, from 0.
  var step = 0
  /// Whether its body asks for the consumed capacity.
  var asksForCapacity = false
  /// Whether a Gantry cluster is to tell where its time went.
  var asksForTiming = false
  /// Whether it holds PartiQL that only reads.
  var isSelect = false

  var isRead: Bool {
    switch method {
    case "GetItem", "Query", "Scan", "BatchGetItem", "TransactGetItems": true
    default: isSelect
    }
  }

  public init(_ method: String, body: [UInt8], history: HistoryCall? = nil, mayFailCondition: Bool = false) {
    self.method = method
    self.body = body
    self.history = history
    self.mayFailCondition = mayFailCondition
  }
}

/// A call as a history tells it: never the value of an item.
public struct HistoryCall: Sendable, Equatable {
  public var key: String
  public var operation: HistoryOperation

  public init(key: String, _ operation: HistoryOperation) {
    self.key = key
    self.operation = operation
  }
}

/// What a client does next: a call, and perhaps a second one that is sent when the first was answered. Its latency
/// spans both.
public struct LoadOperation: Sendable, Equatable {
  /// The place of its name in the workload's ``OperationSource/kinds``.
  public var kind: Int
  public var call: WireCall
  public var then: WireCall?
  /// Makes further calls from the answers.
  var run: PatternRun?

  public init(kind: Int, _ call: WireCall, then: WireCall? = nil) {
    self.kind = kind
    self.call = call
    self.then = then
  }
}
