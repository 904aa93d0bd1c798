internal import Items
internal import ReportKit

/// One operation of a pattern. It takes each answer, and says what follows.
struct PatternRun: Equatable {
  enum Next: Equatable {
    case step
    case page
    /// What a batch has left unprocessed.
    case remainder
    case done
    case nothingFound
    case failed(WireFailure)
  }

  /// How often in a row a batch may come back without progress.
  private static let stallsMax = 10

  private(set) var call: WireCall
  private var step = 0
  /// The requests so far that hold nothing of an answer. Reports may show their keys.
  private(set) var madeUpCalls: [WireCall]
  private let steps: [AccessPattern.Step]
  private var filler: TemplateFiller
  private var page = 1
  private var stalls = 0

  init(_ steps: [AccessPattern.Step], first: WireCall, _ filler: TemplateFiller) {
    (self.steps, call, madeUpCalls, self.filler) = (steps, first, [first], filler)
    self.filler.answers = steps.map { _ in .null }
  }

  static func == (left: PatternRun, right: PatternRun) -> Bool { left.step == right.step && left.call == right.call }

  /// Whether ``call`` holds nothing of an answer.
  var isAtMadeUpCall: Bool { !steps[step].usesAnswers && page == 1 }

  /// Takes the successful answer to ``call``, which then is the next one.
  mutating func advance(_ body: UnsafeBufferPointer<UInt8>) -> Next {
    let current = steps[step]
    guard current.isUsed || current.operation.isBatch || page < current.pagesMax else { return beginNextStep() }
    let hasStatements = current.operation == .batchExecuteStatement
    guard let answer = try? AnswerReading.tree(body, withItems: current.isUsed || hasStatements) else {
      return .failed(.wrongAnswer)
    }
    if current.isUsed { keep(answer) }
    if hasStatements, let next = afterErrors(in: answer["Responses"]?.elements ?? []) { return next }
    if let rest = answer["UnprocessedItems"] ?? answer["UnprocessedKeys"], !rest.fields.isEmpty {
      return resend(["RequestItems": rest])
    }
    let (key, token) = (answer["LastEvaluatedKey"], answer["NextToken"])
    let isStatement = current.operation == .executeStatement
    guard page < current.pagesMax, isStatement ? token?.text != nil : key?.fields.isEmpty == false else {
      return beginNextStep()
    }
    page += 1
    change(isStatement ? ["NextToken": token] : ["ExclusiveStartKey": key])
    return .page
  }

  private mutating func keep(_ answer: JSONValue) {
    if page > 1 {
      let earlier = filler.answers[step]
      let count = (earlier["Count"]?.integer ?? 0) + (answer["Count"]?.integer ?? 0)
      let items = (answer["Items"]?[0] == nil ? earlier : answer)["Items"]
      filler.answers[step] = answer.setting(["Items": items, "Count": .integer(count)])
      return
    }
    guard var tables = filler.answers[step]["Responses"]?.fields else {
      filler.answers[step] = answer
      return
    }
    for table in answer["Responses"]?.fields ?? [] {
      let earlier = tables.last { $0.name == table.name }?.value.elements ?? []
      tables.removeAll { $0.name == table.name }
      tables.append(JSONValue.Member(name: table.name, value: .array(earlier + (table.value.elements ?? []))))
    }
    filler.answers[step] = .members(["Responses": .object(tables)])
  }

  /// Nil if all statements of a batch succeeded.
  private mutating func afterErrors(in responses: [JSONValue]) -> Next? {
    let codes = responses.compactMap { $0["Error"]?["Code"]?.text }
    guard let code = codes.first(where: { ItemRefusals(code: $0) == nil }) ?? codes.first else { return nil }
    // A later step counts on the places in the answer.
    if codes.allSatisfy(TimePart.throttlingCodes.contains), !steps[step].isUsed {
      let statements = zip(JSONValue(filled: call.body)["Statements"]?.elements ?? [], responses)
      return resend(["Statements": .array(statements.filter { $1["Error"] != nil }.map(\.0))])
    }
    var failure = WireFailure(code.filter(\.isLetter), effect: .unknown, isTransient: false)
    failure.reasons = codes
    return .failed(failure)
  }

  private mutating func resend(_ rest: KeyValuePairs<String, JSONValue?>) -> Next {
    let before = call.body.count
    change(rest)
    stalls = call.body.count < before ? 0 : stalls + 1
    return stalls < Self.stallsMax ? .remainder : .failed(.unprocessed)
  }

  private mutating func change(_ members: KeyValuePairs<String, JSONValue?>) {
    call.body = JSONValue(filled: call.body).setting(members).serialized
  }

  private mutating func beginNextStep() -> Next {
    guard step + 1 < steps.count else { return .done }
    (step, page, stalls) = (step + 1, 1, 0)
    var body: [UInt8] = []
    do {
      try filler.fill(steps[step].request, into: &body)
    } catch {
      guard case .unusable(let path) = error else { return .nothingFound }
      return .failed(WireFailure("no usable {\(path)} in the answer", effect: .none, isTransient: false))
    }
    call = steps[step].call(body)
    call.step = step
    if !steps[step].usesAnswers { madeUpCalls.append(call) }
    return .step
  }
}

extension JSONValue {
  /// A template always gives JSON. Null if answers have nested it beyond the reader's limit.
  init(filled bytes: [UInt8]) { self = (try? JSONValue(parsing: bytes)) ?? .null }
}
