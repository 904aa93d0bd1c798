internal import Bytes
internal import CallAnalysis
internal import Client
internal import Items
internal import OS

/// Passes calls to the user's mocks, or fails them as their service would.
actor MockedCalls {
  private let mocks: Mocks
  private let http: HTTPClient
  private let cluster: Endpoint
  private let ownS3: OwnS3Mock?
  private(set) var objects = StoredObjects()
  /// The writes to S3 since ``beginJournal()``.
  private var journal: [ServiceCall]?
  /// For each message that SQS has handed out, by its receipt handle: the call that makes it visible again.
  private var received: [String: ServiceCall] = [:]
  /// The mocks that the program has called. `before` and `afterwards` do not count.
  private(set) var called: Set<String> = []
  private(set) var startCalls = StartCalls()

  init(_ mocks: Mocks, _ http: HTTPClient, cluster: Endpoint) throws {
    let ownS3 = mocks.mock(for: StoredObjects.service) == nil ? try OwnS3Mock(http) : nil
    self.mocks = ownS3.map { mocks.adding(s3: $0.endpoint) } ?? mocks
    self.ownS3 = ownS3
    self.http = http
    self.cluster = cluster
  }

  /// For a new case. Only Gantry's own mock is emptied.
  func reset() async throws {
    objects = StoredObjects()
    try await ownS3?.empty()
  }

  func stop() async { await ownS3?.stop() }

  func beginJournal() { journal = [] }

  func endJournal() -> [ServiceCall] { journal.take() ?? [] }

  func repeatChanges(of calls: [ServiceCall]) async throws {
    for call in calls { try await sendUncounted(call, from: "") }
  }

  @discardableResult private func sendUncounted(_ call: ServiceCall, from host: String) async throws -> HTTPResponse {
    if call.service == StoredObjects.service, call.kind == .write { journal?.append(call) }
    let answer = try await send(call, from: host)
    if answer.status < 300, let stored = ObjectCall(call) { objects.apply(stored) }
    return answer
  }

  /// The call with an operation such as `sqs:SendMessage`, and with its service in place of a table.
  nonisolated func named(_ sent: WaitingCall) -> WaitingCall {
    guard sent.isForeign else { return sent }
    let call = ServiceCall(sent.request, mocks)
    var named = sent
    named.operation = "\(call.service):\(call.action)"
    named.kind = call.kind
    named.tables = [call.service]
    return named
  }

  nonisolated func isRefused(_ sent: WaitingCall) -> Bool {
    let call = ServiceCall(sent.request, mocks)
    return call.mock == nil && !call.isForCluster
  }

  /// For a call that is neither counted nor made to fail.
  func pass(_ sent: WaitingCall, isOfProgram: Bool = true) async throws -> HTTPResponse {
    let call = ServiceCall(sent.request, mocks)
    if isOfProgram, let mock = call.mock {
      called.insert(mock.name)
      startCalls.add(call)
    }
    return try await sendUncounted(call, from: sent.host)
  }

  func beginRound() { startCalls.beginRound() }

  func endRound() { startCalls.endRound() }

  func isCounted(_ sent: WaitingCall) -> Bool {
    sent.kind != .control && !sent.isExempt && !startCalls.contains(ServiceCall(sent.request, mocks))
  }

  /// The answer is nil if it is lost.
  func perform(_ sent: WaitingCall, _ cue: CallDirector.Cue) async throws -> (attempt: Attempt, answer: HTTPResponse?) {
    var call = ServiceCall(sent.request, mocks)
    if let mock = call.mock { called.insert(mock.name) }
    var attempt = Attempt(call: cue.name, process: cue.process, kind: sent.kind, tables: sent.tables)
    attempt.group = "\(sent.operation) \(call.target.filter { !$0.isNumber })"
    attempt.isRetry = cue.isRetry
    attempt.noteSender(of: sent)
    attempt.expressions = [call.text.printable]
    attempt.mocked = MockedCall(isBatch: call.batch?.entries.count ?? 0 > 1)
    let stored = ObjectCall(call)
    attempt.mocked?.objects = (stored?.names ?? []).map(StoredObjects.item)
    attempt.failure = cue.failure.flatMap { attempt.mocked?.canMeet($0) == true ? $0.recorded : nil }
    let precondition = sent.request.header("if-match") ?? sent.request.header("if-none-match")
    if stored != nil, precondition != nil { attempt.condition = "precondition" }
    let isRefused = attempt.failure == .throttled || attempt.failure == .unknownOutcome && cue.isRetry
    var answer: HTTPResponse
    if isRefused {
      answer = try await refusal(attempt.failure == .throttled ? .throttled(call) : .serverError, of: call)
    } else if attempt.failure == .partialBatch, let batch = call.batch, let last = batch.entries.last {
      var request = sent.request
      request.body = call.parameters.setting([batch.member: .array(batch.entries.dropLast())]).serialized
      call = ServiceCall(request, mocks)
      answer = try await send(call, from: sent.host)
      if answer.status == 200 { answer.body = try ServiceRefusal.adding(last, to: answer.body, of: call) }
    } else {
      answer = try await send(call, from: sent.host)
    }
    // After 307 and 308, the client sends the same request elsewhere.
    if answer.status >= 307 { attempt.error = "status \(answer.status)" }
    if attempt.hasWritten {
      attempt.mocked?.effects = effects(of: call)
      attempt.mocked?.changes = stored.map { objects.apply($0) } ?? []
    }
    attempt.time = Double(EpochTime.nowMs) / 1_000
    if call.service == "sqs", answer.status == 200 { noteMessages(of: call, answer) }
    let isLost = !isRefused && [.lostAnswer, .unknownOutcome, .killed].contains(attempt.failure)
    return (attempt, isLost ? nil : answer)
  }

  /// Ends the visibility time-out of the messages that a run has left, so that the next one gets them again.
  func returnMessages() async throws {
    let calls = received.values
    received = [:]
    for call in calls { _ = try await send(call, from: "") }
  }

  private func noteMessages(of call: ServiceCall, _ answer: HTTPResponse) {
    for entry in call.parameters["Entries"]?.elements ?? [call.parameters] where call.action.hasPrefix("Delete") {
      received[entry["ReceiptHandle"]?.text ?? ""] = nil
    }
    let messages = (try? JSONValue(parsing: answer.body))?["Messages"]?.elements ?? []
    for handle in messages.compactMap({ $0["ReceiptHandle"]?.text }) {
      var request = call.request
      request.headers.removeAll { $0.name.lowercased() == "x-amz-target" }
      request.headers.append(("x-amz-target", "AmazonSQS.ChangeMessageVisibility"))
      let body = JSONValue(fields: [
        "QueueUrl": call.parameters["QueueUrl"], "ReceiptHandle": .text(handle), "VisibilityTimeout": .integer(0),
      ])
      request.body = body.serialized
      received[handle] = ServiceCall(request, mocks)
    }
  }

  private func effects(of call: ServiceCall) -> [Effect] {
    var effects = Effect.all(of: call)
    guard mocks.mayRepeat(call.service, path: call.path) else { return effects }
    for place in effects.indices { effects[place].repetition = .harmless }
    return effects
  }

  /// - Parameter host: the address at which the program has reached Gantry.
  private func send(_ call: ServiceCall, from host: String) async throws -> HTTPResponse {
    if call.isForCluster { return try await http.send(call.request, to: cluster, timeoutMs: 30_000) }
    guard let mock = call.mock else { return try await refusal(.noMock(call), of: call) }
    if let ownS3, mock.endpoint == ownS3.endpoint { try await ownS3.awaitStart() }
    var answer: HTTPResponse
    do {
      answer = try await http.send(call.request, to: mock.endpoint, timeoutMs: 30_000)
    } catch {
      throw CommandError("the mock of \(mock.name) gave no answer; it must run during the whole exploration: \(error)")
    }
    // Otherwise a client that follows the mock's own address would bypass Gantry.
    let direct = "\(mock.endpoint)/"
    let own = "http://\(host)\(mock.isOfAWS ? "" : mock.prefix)/"
    for (place, header) in answer.headers.enumerated() where header.name.lowercased() == "location" {
      let start = [direct, "/"].first { header.value.hasPrefix($0) }
      if let start, !mock.isOfAWS { answer.headers[place].value = own + header.value.dropFirst(start.count) }
    }
    if ["CreateQueue", "GetQueueUrl", "ListQueues"].contains(call.action) {
      answer.body.replace(direct.utf8, with: own.utf8)
    }
    return answer
  }

  private func refusal(_ refusal: ServiceRefusal, of call: ServiceCall) async throws -> HTTPResponse {
    // Only the client can make a response.
    var answer = try await http.get("/", from: cluster, timeoutMs: 30_000)
    refusal.write(into: &answer, for: call)
    return answer
  }
}

/// What an ``Attempt`` did at a mock.
struct MockedCall: Sendable {
  var effects: [Effect] = []
  var isBatch = false
  /// The objects in S3 that it names, and what it has made of them.
  var objects: [ItemName] = []
  var changes: [VersionChange] = []

  func canMeet(_ failure: FailureKind) -> Bool {
    if failure == .partialBatch { return isBatch }
    return failure.hidesEffect || failure.startsSecondCopy || [.throttled, .killed].contains(failure)
  }
}
