internal import Client
internal import Items
internal import NIOHTTP1

/// A call with its whole request and answer. It lives only until it has become a ``RecordedCall``.
struct SeenCall {
  static let brokenConnection = "broken connection"

  let operation: String
  let region: String
  let headers: HTTPHeaders
  /// Null where the body is malformed.
  let request: JSONValue
  let parts: [CallPart]
  let kind: CallKind
  var fromSeconds: Double
  var toSeconds: Double = 0
  private(set) var answer: JSONValue = .null
  private(set) var status: UInt?
  private(set) var ending: CallEnding = .unknown
  /// The name of the error, or of what happened instead of an answer.
  private(set) var error: String?
  private(set) var isInjected: Bool = false
  private(set) var coordinators: [String] = []
  /// The `error` of each rule that changed the answer.
  private(set) var injected: [String] = []
  /// For so long `slowCallShare` has held it back. That is neither a rule's doing nor a fault's.
  private(set) var chanceDelaySeconds = 0.0
  /// The header `Server-Timing` of the answer.
  private(set) var timing: String?
  let accessKey: String
  /// Which copy of the command sent it, from 1.
  var instance = 1

  /// Nil for a request that is no call of DynamoDB or DynamoDB Streams.
  init?(_ sent: ProxiedRequest, region: String, at seconds: Double) {
    guard let target = sent.head.headers.first(name: "x-amz-target"), target.hasPrefix("DynamoDB"),
      let name = target.split(separator: ".").last.map(String.init), CallPart.isName(name)
    else { return nil }
    operation = name
    self.region = region
    headers = sent.head.headers
    fromSeconds = seconds
    accessKey = sent.scope?.accessKey ?? ""
    request = JSONValue(body: sent.body)
    parts = CallPart.all(name, request)
    kind = CallKind(name, parts)
  }

  /// The sender's own clock, in seconds since 1970.
  var signedSeconds: Int? { headers.first(name: "x-amz-date").flatMap { SigningTime(basic: $0) }?.secondsSince1970 }

  func table(_ name: String) -> UsedTable { UsedTable(name: name, region: region, account: accessKey.hashValue) }

  /// The request with `ReturnConsumedCapacity`; nil where it has that already, or consumes nothing.
  var requestForUnits: JSONValue? {
    guard kind.usesItems, !parts.isEmpty, request["ReturnConsumedCapacity"] ?? .text("NONE") == .text("NONE") else {
      return nil
    }
    let added: JSONValue = .members(["ReturnConsumedCapacity": .text("INDEXES")])
    return .object(request.without(["ReturnConsumedCapacity"]).fields + added.fields)
  }

  mutating func end(_ result: UpstreamResult, coordinators: [String], wasGivenUp: Bool) {
    self.coordinators = coordinators
    switch result {
    case .unsent: (ending, error) = (.deferred, wasGivenUp ? "given up before it was sent" : "no coordinator")
    case .broken: (error, isInjected) = wasGivenUp ? ("no answer in time", false) : (Self.brokenConnection, true)
    case .answered(let received):
      status = received.head.status.code
      answer = JSONValue(body: received.body)
      timing = received.head.headers.first(name: "server-timing")
      let all = received.head.headers[canonicalForm: "x-gantry-injected"]
      let marks = all.filter { !$0.hasSuffix("=slowCallShare") }
      if marks.count < all.count { chanceDelaySeconds = Self.delaySeconds(in: timing ?? "") }
      isInjected = !marks.isEmpty
      injected = marks.map { String($0.prefix { $0 != ";" }) }
      let type: String? = answer["__type"]?.text?.split(separator: "#").last.map(String.init)
      error = status == 200 ? nil : type ?? "status \(received.head.status.code)"
      ending = status == 200 ? .done : received.head.status.code >= 500 ? .unknown : isPassing ? .deferred : .refused
    }
  }

  /// The drill has broken its connection before it reached the cluster.
  mutating func cutOff() {
    ending = .deferred
    error = "cut off"
  }

  private static func delaySeconds(in timing: String) -> Double {
    let entry = timing.split(separator: ",").first { $0.hasPrefix(" delay;dur=") } ?? ""
    return (Double(entry.dropFirst(" delay;dur=".count).prefix { $0 != ";" }) ?? 0) / 1_000
  }

  private static let passingErrors: Set<String> = [
    "ProvisionedThroughputExceededException", "ThrottlingException", "RequestLimitExceeded", "LimitExceededException",
    "TransactionConflictException", "TransactionInProgressException", "ReplicatedWriteConflictException",
    "TransactionConflict", "ThrottlingError", "ProvisionedThroughputExceeded",
  ]

  /// The parts of a batch that the client must send again.
  var unprocessed: [CallPart] {
    guard operation == "BatchExecuteStatement" else {
      return CallPart.batch(answer["UnprocessedItems"] ?? answer["UnprocessedKeys"])
    }
    // Statements that could not be read are missing among the parts.
    guard let responses: [JSONValue] = answer["Responses"]?.elements, responses.count == parts.count else { return [] }
    return zip(parts, responses).filter { Self.passingErrors.contains($1["Error"]?["Code"]?.text ?? "") }.map(\.0)
  }

  var reasons: [String] { answer["CancellationReasons"]?.elements?.compactMap { $0["Code"]?.text } ?? [] }

  var hasFailedCondition: Bool { (reasons + [error ?? ""]).contains { $0.hasPrefix("ConditionalCheckFailed") } }

  private var isPassing: Bool { !Self.passingErrors.isDisjoint(with: reasons + [error ?? ""]) }

  /// Capacity units. An answer with a failed condition names none, so it counts the least that it can cost.
  var units: Double {
    if error == "ConditionalCheckFailedException" { return 1 }
    if reasons.contains("ConditionalCheckFailed") { return 2 * Double(parts.count) }
    guard let consumed = answer["ConsumedCapacity"] else { return 0 }
    return (consumed.elements ?? [consumed]).reduce(0) { $0 + ($1["CapacityUnits"]?.double ?? 0) }
  }

  /// The part of a write's ``units`` that global indexes took. Nil if the answer does not tell them apart.
  var globalIndexUnits: Double? {
    guard let consumed: JSONValue = answer["ConsumedCapacity"] else { return 0 }
    let tables: [JSONValue] = consumed.elements ?? [consumed]
    guard tables.allSatisfy({ $0["Table"] != nil }) else { return nil }
    return tables.flatMap { $0["GlobalSecondaryIndexes"]?.fields ?? [] }
      .reduce(0) { $0 + ($1.value["CapacityUnits"]?.double ?? 0) }
  }

  /// Whether the SDK calls this a retry: `amz-sdk-request: attempt=2; max=3`, or `amz-sdk-retry: 1/25/495` in older ones.
  var isMarkedAsRetry: Bool {
    let fields: [Substring] = (headers.first(name: "amz-sdk-request") ?? "").split { $0 == ";" || $0 == " " }
    if let attempt = fields.first(where: { $0.hasPrefix("attempt=") }) {
      return Int(attempt.dropFirst("attempt=".count)) ?? 1 > 1
    }
    return Int((headers.first(name: "amz-sdk-retry") ?? "").prefix { $0 != "/" }) ?? 0 > 0
  }
}
